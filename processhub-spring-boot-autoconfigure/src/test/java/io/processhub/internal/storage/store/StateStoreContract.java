package io.processhub.internal.storage.store;

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateStore.Stamp;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/** Contract tests for every {@link StateStore}. */
@Tag("state")
@NullUnmarked
public abstract class StateStoreContract {

    private static final ChildKey KEY = ChildKey.of("EUR/USD");

    private static final StateClaim CLAIM = new StateClaim(KEY, 7, 100);

    private static final StateClaim LATER = new StateClaim(KEY, 7, 101);

    private static final StateClaim NEW_START = new StateClaim(KEY, 8, 102);

    private List<? extends StateStore> stores = List.of();

    /** Create an empty store for one test, and return each node's handle to it. */
    protected abstract List<? extends StateStore> newStore() throws Exception;

    protected static <T> T await(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(30, TimeUnit.SECONDS);
    }

    @BeforeEach
    void makeStore() throws Exception {
        this.stores = newStore();
    }

    private StateStore first() {
        return this.stores.getFirst();
    }

    private StateStore last() {
        return this.stores.getLast();
    }

    private static byte[] bytes(int... values) {
        byte[] bytes = new byte[values.length];
        for (int i = 0; i < values.length; i++) {
            bytes[i] = (byte) values[i];
        }
        return bytes;
    }

    @Test
    void firstOpenReturnsEmptyState() throws Exception {
        StateCopy opened = await(first().open(CLAIM));
        assertThat(opened.epoch()).isEqualTo(100);
        assertThat(opened.startId()).isEqualTo(7);
        assertThat(opened.version()).isZero();
        assertThat(opened.bytes()).isNull();
    }

    @Test
    void newerClaimReadsLastSavedStateFromAnyNode() throws Exception {
        await(first().open(CLAIM));
        assertThat(await(first().save(CLAIM, 1, bytes(1, 2)))).isEqualTo(new Stamp(100, 1));
        assertThat(await(first().save(CLAIM, 2, bytes(3)))).isEqualTo(new Stamp(100, 2));
        StateCopy opened = await(last().open(LATER));
        assertThat(opened.epoch()).isEqualTo(101);
        assertThat(opened.version()).isEqualTo(2);
        assertThat(opened.bytes()).containsExactly(3);
    }

    @Test
    void theSameClaimMayOpenAgain() throws Exception {
        await(first().open(CLAIM));
        await(first().save(CLAIM, 1, bytes(1)));
        assertThat(await(last().open(CLAIM)).bytes()).containsExactly(1);
    }

    @Test
    void olderClaimIsFencedOnceNewerClaimOpens() throws Exception {
        await(first().open(CLAIM));
        await(first().save(CLAIM, 1, bytes(1)));
        await(last().open(LATER));
        assertThat(await(first().save(CLAIM, 2, bytes(2)))).isEqualTo(new Stamp(101, 1));
        assertThat(await(first().open(CLAIM)).epoch()).isEqualTo(101);
        assertThat(await(last().open(LATER)).bytes()).containsExactly(1);
    }

    @Test
    void newerClaimFencesOlderOneEvenWithoutSaving() throws Exception {
        await(last().open(LATER));
        assertThat(await(first().save(CLAIM, 9, bytes(9)))).isEqualTo(new Stamp(101, 0));
        assertThat(await(last().open(LATER)).bytes()).isNull();
    }

    @Test
    void lateWriteDoesNotReplaceNewerVersion() throws Exception {
        await(first().open(CLAIM));
        await(first().save(CLAIM, 2, bytes(2)));
        assertThat(await(first().save(CLAIM, 1, bytes(1)))).isEqualTo(new Stamp(100, 2));
        assertThat(await(first().open(CLAIM)).bytes()).containsExactly(2);
    }

    @Test
    void newStartDoesNotInheritState() throws Exception {
        await(first().open(CLAIM));
        await(first().save(CLAIM, 1, bytes(1)));
        StateCopy opened = await(last().open(NEW_START));
        assertThat(opened.startId()).isEqualTo(8);
        assertThat(opened.version()).isZero();
        assertThat(opened.bytes()).isNull();
        assertThat(await(first().save(CLAIM, 2, bytes(2)))).isEqualTo(new Stamp(102, 0));
    }

    @Test
    void stateCanBeSavedWithoutOpening() throws Exception {
        assertThat(await(first().save(CLAIM, 5, bytes(5)))).isEqualTo(new Stamp(100, 5));
        assertThat(await(last().open(LATER)).bytes()).containsExactly(5);
    }

    @Test
    void deletedStateIsNotReturned() throws Exception {
        await(first().save(CLAIM, 1, bytes(1)));
        await(last().delete(KEY, 100));
        assertThat(await(first().open(LATER)).bytes()).isNull();
    }

    @Test
    void stateOfNewerClaimIsNotDeleted() throws Exception {
        await(first().save(CLAIM, 1, bytes(1)));
        await(first().open(LATER));
        await(last().delete(KEY, 100));
        assertThat(await(first().open(LATER)).bytes()).containsExactly(1);
    }

    @Test
    void megabyteStateSurvivesRoundTrip() throws Exception {
        byte[] large = new byte[1 << 20];
        for (int i = 0; i < large.length; i++) {
            large[i] = (byte) (i * 31);
        }
        await(first().save(CLAIM, 1, large));
        assertThat(await(last().open(LATER)).bytes()).isEqualTo(large);
    }

}
