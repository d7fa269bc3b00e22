package io.processhub.internal.state;

import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.UUID;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.internal.state.KeyFilter.Listing;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

class KeyFilterTest {

    private final Random random = new Random(1);

    private final KeyFilter filter = new KeyFilter();

    private List<UUID> keys(int count) {
        return Stream.generate(() -> new UUID(this.random.nextLong(), this.random.nextLong())).limit(count).toList();
    }

    @Test
    void onlyKeysThatWereNeitherListedNorWrittenAreNew() {
        List<UUID> all = keys(3000);
        all.subList(0, 500).forEach((key) -> this.filter.add(List.of(key)));
        assertThat(this.filter.lacks(keys(1))).isFalse();
        this.filter.listed(new Listing(1600, 0), all.subList(400, 1900));
        this.filter.add(all.subList(1900, 3000));
        assertThat(all).noneMatch((key) -> this.filter.lacks(List.of(keys(1).getFirst(), key)));
        assertThat(keys(1000)).allMatch((key) -> this.filter.lacks(List.of(key)));
        assertThat(this.filter.bytes()).isEqualTo(12_000);
    }

    @Test
    void truncatedListingProvesNothingAndIsRepeatedWithAHigherLimit() {
        Stream<Listing> listings = IntStream.range(0, 2000)
            .boxed()
            .flatMap((_) -> Stream.ofNullable(this.filter.lookedUp(true)));
        assertThat(listings.map(Listing::limit)).containsExactly(200, 1600, 12_800, 12_800);
        this.filter.listed(new Listing(200, 0), keys(200));
        assertThat(this.filter.lacks(keys(1))).isFalse();
    }

    @Test
    void listingOfAnotherRowOrFromBeforeAnInvalidationProvesNothing() {
        List<UUID> inFlight = keys(1);
        this.filter.add(inFlight);
        Listing earlier = new Listing(200, 0);
        this.filter.listed(earlier, List.of());
        this.filter.invalidate();
        this.filter.listed(earlier, List.of());
        assertThat(this.filter.lookedUp(true)).isNull();
        assertThat(this.filter.lookedUp(false)).isNull();
        Listing next = Objects.requireNonNull(this.filter.lookedUp(true));
        this.filter.listed(next, null);
        assertThat(this.filter.lacks(keys(1))).isFalse();

        this.filter.listed(next, List.of());
        assertThat(this.filter.lacks(keys(1))).isTrue();
        assertThat(this.filter.lacks(inFlight)).isFalse();
    }

    @Test
    void tooManyKeysFreeTheMemory() {
        this.filter.listed(new Listing(12_800, 0), keys(12_000));
        this.filter.add(keys(1000));
        assertThat(this.filter.lacks(keys(1))).isFalse();
        assertThat(this.filter.bytes()).isZero();
    }

}
