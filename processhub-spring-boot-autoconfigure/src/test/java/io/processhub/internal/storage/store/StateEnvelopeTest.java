package io.processhub.internal.storage.store;

import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.UUID;

import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("state")
@Tag("transactions")
@Tag("upgrades")
class StateEnvelopeTest {

    private static final String MAGIC = "0050485354415401";

    /** Applications have stored this format, so these bytes must never change. */
    private static final byte[] GOLDEN = HexFormat.of()
        .parseHex(MAGIC + "00000000000003e8" + "0000000000000005" + "00000002" + "7b7d" + "00000002"
                + "00000000000000000000000000000002" + "0000000000000006" + "0000000005265c01" + "00000001" + "2a"
                + "00000000000000000000000000000003" + "0000000000000007" + "0000000005265c02" + "ffffffff");

    private static final byte[] STATE = { '{', '}' };

    private static final long DAY = StateEnvelope.RETENTION.toMillis();

    private final StateEnvelope envelope = StateEnvelope.decode(null);

    private static UUID key(int number) {
        return new UUID(0, number);
    }

    private void put(int number, long sentAt, long receivedAt, int size) {
        this.envelope.putReceipt(key(number), new Receipt(sentAt, receivedAt, new byte[size]));
    }

    @Test
    void writesTheGoldenBytes() {
        this.envelope.setState(STATE);
        this.envelope.setAlarm(Instant.ofEpochSecond(1));
        put(1, 5, 0, 1);
        this.envelope.putReceipt(key(2), new Receipt(6, DAY + 1, new byte[] { 42 }));
        this.envelope.putReceipt(key(3), new Receipt(7, DAY + 2, null));
        assertThat(this.envelope.encode()).isEqualTo(GOLDEN);
    }

    @Test
    void readsTheGoldenBytes() {
        StateEnvelope read = StateEnvelope.decode(GOLDEN);
        assertThat(read.state()).isEqualTo(STATE);
        assertThat(read.alarm()).isEqualTo(Instant.ofEpochSecond(1)).isEqualTo(StateEnvelope.alarmOf(GOLDEN));
        assertThat(read.receipt(key(2))).usingRecursiveComparison()
            .isEqualTo(new Receipt(6, DAY + 1, new byte[] { 42 }));
        assertThat(read.receipt(key(3))).isEqualTo(new Receipt(7, DAY + 2, null));
        assertThat(read.mayHaveEvicted(5)).isTrue();
        assertThat(read.mayHaveEvicted(6)).isFalse();
        assertThat(read.encode()).isEqualTo(GOLDEN);
    }

    @Test
    void aPlainStateHasTheFormatOfEarlierVersions() {
        for (byte[] state : new byte[][] { STATE, {}, { 0, 'P', 'H' } }) {
            StateEnvelope read = StateEnvelope.decode(state);
            assertThat(read.state()).isEqualTo(state);
            assertThat(read.isEmpty()).isFalse();
            assertThat(StateEnvelope.alarmOf(state)).isNull();
            assertThat(read.encode()).isEqualTo(state).isNotSameAs(state);
        }
    }

    @Test
    void aStateThatBeginsWithTheMagicBytesIsWrapped() {
        this.envelope.setState(GOLDEN);
        byte[] stored = this.envelope.encode();
        assertThat(StateEnvelope.decode(stored).state()).isEqualTo(GOLDEN);
        assertThat(StateEnvelope.alarmOf(stored)).isNull();
    }

    @Test
    void truncatedBytesAreRejected() {
        for (int length = MAGIC.length() / 2; length < GOLDEN.length; length++) {
            byte[] truncated = Arrays.copyOf(GOLDEN, length);
            assertThatExceptionOfType(UncheckedIOException.class).isThrownBy(() -> StateEnvelope.decode(truncated));
        }
        assertThat(StateEnvelope.alarmOf(Arrays.copyOf(GOLDEN, 15))).isNull();
    }

    @Test
    void theOldestReceiptIsEvictedBeyondTheMaximumCount() {
        for (int i = 1; i <= StateEnvelope.MAX_RECEIPTS; i++) {
            put(i, i, 0, 1);
        }
        assertThat(this.envelope.mayHaveEvicted(1)).isFalse();
        put(0, 2000, 0, 1);
        assertThat(this.envelope.receipt(key(1))).isNull();
        assertThat(this.envelope.receipt(key(2))).isNotNull();
    }

    @Test
    void receiptsAreEvictedBeyondTheMaximumSizeExceptForTheNewest() {
        put(1, 1, 0, StateEnvelope.MAX_RECEIPT_BYTES - 1);
        put(2, 2, 0, 1);
        put(2, 2, 0, 1);
        assertThat(this.envelope.receipt(key(1))).isNotNull();
        StateEnvelope read = StateEnvelope.decode(this.envelope.encode());
        read.putReceipt(key(3), new Receipt(3, 0, new byte[1]));
        assertThat(read.receipt(key(1))).isNull();
        assertThat(read.receipt(key(2))).isNotNull();
        read.putReceipt(key(4), new Receipt(4, 0, new byte[StateEnvelope.MAX_RECEIPT_BYTES + 1]));
        assertThat(read.receipt(key(3))).isNull();
        assertThat(read.receipt(key(4))).isNotNull();
    }

    @Test
    void aReceiptIsEvictedAfterTheRetention() {
        put(1, 1, 0, 1);
        put(2, 2, DAY, 1);
        assertThat(this.envelope.receipt(key(1))).isNotNull();
        put(3, 3, DAY + 1, 1);
        assertThat(this.envelope.receipt(key(1))).isNull();
        assertThat(this.envelope.receipt(key(2))).isNotNull();
    }

    @Test
    void theEvictionMarkIsTheLatestSendTimeDespiteClockSkew() {
        put(1, 90, 0, 1);
        put(2, 10, 0, 1);
        put(3, 95, DAY + 1, 1);
        this.envelope.removeReceipt(key(3));
        this.envelope.setState(STATE);
        StateEnvelope read = StateEnvelope.decode(this.envelope.encode());
        assertThat(read.mayHaveEvicted(90)).isTrue();
        assertThat(read.mayHaveEvicted(91)).isFalse();
    }

    @Test
    void anAlarmIsRoundedUp() {
        this.envelope.setAlarm(Instant.ofEpochMilli(7).plusNanos(1));
        assertThat(this.envelope.alarm()).isEqualTo(Instant.ofEpochMilli(8));
        assertThat(this.envelope.isEmpty()).isFalse();
    }

}
