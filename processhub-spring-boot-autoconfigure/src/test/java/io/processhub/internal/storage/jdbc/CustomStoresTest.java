package io.processhub.internal.storage.jdbc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.durability.ChildRecordCodec;
import io.processhub.internal.storage.store.WriteMonitor;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.storage.jdbc.JdbcRegistryContract.row;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

@Tag("database")
class CustomStoresTest {

    private final List<ChildRecord> deleted = new ArrayList<>();

    private final RegistryStore store = CustomStores.adapt(new RegistryStore() {

        @Override
        public List<ChildRecord> load(int bucket) {
            throw new UncheckedIOException(new IOException("no route"));
        }

        @Override
        public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
            if (!written.isEmpty()) {
                throw new UncheckedIOException(new IOException("connection reset"));
            }
            CustomStoresTest.this.deleted.addAll(forgotten);
        }

        @Override
        public Set<ChildKey> stopped(Collection<ChildKey> keys) {
            return Set.of();
        }

    }, Set.of(ChildKey.of("configured")), new WriteMonitor(System::nanoTime));

    @Test
    void tombstoneOfAConfiguredChildIsRetained() {
        this.store.save(7, List.of(), List.of(row("configured", 1, 1, 1, 9), row("other", 1, 1, 1, 9)));
        assertThat(this.deleted).extracting(ChildRecord::key).containsExactly(ChildKey.of("other"));
    }

    @Test
    void failedReadChangedNothingAndFailedWriteHasAnUnknownOutcome() {
        assertThatExceptionOfType(NotStoredException.class).isThrownBy(() -> this.store.load(7))
            .withMessageContaining("no route");
        assertThatIllegalStateException().isThrownBy(() -> this.store.save(7, List.of(row("a", 1, 1, 1, 0)), List.of()))
            .withMessageContaining("connection reset")
            .withNoCause();
    }

    /** Applications have stored this text, so it must remain readable. */
    @Test
    void encodedRecordRemainsReadable() {
        assertThat(ChildRecordCodec.decode("""
                {"key":"a","type":"worker","args":"1","tags":["t"],"metadata":{"m":"n"},"restart":null,
                "shutdown":"PT5S","placement":{"labels":{},"members":[]},
                "epoch":2,"version":3,"startId":4,"removedAt":5,"revision":6}""")).isEqualTo(new ChildRecord(
                ChildSpec.of("a", "worker", new Json("1")).tag("t").metadata("m", "n"), 2, 3, List.of(), 4, 5, 6));
    }

}
