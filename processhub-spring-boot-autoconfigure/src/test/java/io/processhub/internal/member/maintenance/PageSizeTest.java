package io.processhub.internal.member.maintenance;

import java.time.Duration;
import java.util.List;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("database")
class PageSizeTest {

    private final PageSize pages = new PageSize();

    private int scan(long microsPerRow) {
        int size = this.pages.begin();
        this.pages.completed(size, Duration.ofNanos(1000 * microsPerRow * size));
        return size;
    }

    @Test
    void pagesFollowTheCostOfTheirRows() {
        assertThat(List.of(scan(1), scan(1), scan(1), scan(2000), scan(2000))).containsExactly(250, 1000, 4000, 5000,
                100);
    }

    @Test
    void pageThatFailedIsRepeatedInASmallSize() {
        assertThat(List.of(this.pages.begin(), this.pages.begin())).containsExactly(250, 50);
    }

}
