package io.processhub.internal.cluster.records;

import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.stream.IntStream;

import com.sun.management.ThreadMXBean;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.core.registry.RegistryView;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
class SortedRecordsTest {

    private final RegistryView view = new RegistryView();

    private final SortedRecords sorted = new SortedRecords(this.view);

    @Test
    void theOrderOfTheRecordsFollowsAdditionsAndEvictions() {
        this.view.apply(row("d", 1));
        this.view.apply(row("b", 1));
        assertThat(keys(this.sorted.after("").toList())).containsExactly("b", "d");

        this.view.apply(row("c", 1));
        this.view.mirror(ChildKey.of("a"), row("a", 1));
        this.view.apply(stopped("b"));
        assertThat(keys(this.sorted.after("").toList())).containsExactly("a", "b", "c", "d");
        assertThat(keys(this.sorted.after("b").toList())).containsExactly("c", "d");
        assertThat(keys(this.sorted.after("cc").toList())).containsExactly("d");
        assertThat(this.sorted.after("d")).isEmpty();

        this.view.mirror(ChildKey.of("b"), null);
        assertThat(keys(this.sorted.after("a").toList())).containsExactly("c", "d");
        ChildRecord restarted = row("b", 2);
        this.view.apply(restarted);
        assertThat(this.sorted.after("a")).hasSize(3).startsWith(restarted);
    }

    @Test
    void aPageAfterAnAdditionDoesNotCopyTheRegistry() {
        int records = 20_000;
        IntStream.range(0, records).forEach((i) -> this.view.apply(row("child-" + i, 1)));
        assertThat(this.sorted.after("").limit(10)).hasSize(10);
        this.view.apply(row("a", 1));
        ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);

        long before = threads.getCurrentThreadAllocatedBytes();
        List<ChildRecord> page = this.sorted.after("").limit(10).toList();
        long allocated = threads.getCurrentThreadAllocatedBytes() - before;

        assertThat(keys(page)).hasSize(10).startsWith("a", "child-0");
        assertThat(allocated).as("less than one reference per record").isLessThan(4L * records);
    }

    private static ChildRecord row(String key, long epoch) {
        return new ChildRecord(ChildSpec.of(key, "worker", Json.NULL), epoch, 1, List.of(), 7, 0);
    }

    private static ChildRecord stopped(String key) {
        return new ChildRecord(ChildSpec.of(key, "worker", Json.NULL), 1, 2, List.of(), 7, 99);
    }

    private static List<String> keys(List<ChildRecord> rows) {
        return rows.stream().map((row) -> row.key().value()).toList();
    }

}
