package io.processhub.internal.hazelcast.wire;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;

import com.hazelcast.nio.serialization.HazelcastSerializationException;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Placement;
import io.processhub.Role;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

@Tag("cluster")
@Tag("upgrades")
class WireFormatTest {

    private record Count(long value) {
    }

    private record Text(String value) {
    }

    @Test
    @Tag("scaled")
    void everyTypeSurvivesRoundTrip() {
        Seeds.run(5, (seed) -> {
            WireSamples samples = new WireSamples(seed);
            for (int i = 0; i < LongRun.size(10, 50); i++) {
                for (Class<?> kind : WireSamples.kinds()) {
                    Object value = samples.of(kind);
                    Object back = WireSamples.read(kind, WireSamples.bytes(value));
                    assertThat(WireSamples.tree(back)).isEqualTo(WireSamples.tree(value));
                }
            }
        });
    }

    @Test
    void recordWithAMissingFieldIsRejected() {
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.value(Text.class, new byte[] { 1 }))
            .withMessageContaining("unexpected end of data");
    }

    @Test
    void dataOfAnotherProtocolIsRejected() throws IOException {
        ByteArrayOutputStream written = new ByteArrayOutputStream();
        Wire.write(new DataOutputStream(written), new Text("a"));
        byte[] bytes = written.toByteArray();
        bytes[0]++;
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.read(new DataInputStream(new ByteArrayInputStream(bytes)), Text.class))
            .withMessageContaining("another ProcessHub protocol");
    }

    @Test
    void unknownKindIsRejectedWithItsNumber() {
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.value(RegistryCommand.class, new byte[] { (byte) 199, 1 }))
            .withMessageContaining("RegistryCommand has no type 199");
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.value(Message.class,
                    Wire.bytes(RegistryCommand.class, RegistryCommand.read(ChildSpec.of("a", "type", null).key()))))
            .withMessageContaining("Message has no type");
    }

    @Test
    void sizeLargerThanRemainingInputIsRejected() {
        byte[] list = { 1, -1, -1, -1, -1, -1, -1, -1, -1, 127, 0, 0 };
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.value(Message.Records.class, list))
            .withMessageContaining("but 2 bytes remain");
        assertThatExceptionOfType(HazelcastSerializationException.class)
            .isThrownBy(() -> Wire.value(Message.Records.class, new byte[] { 1, 120, 0 }))
            .withMessageContaining("size 119, but 1 bytes remain");
    }

    @ParameterizedTest
    @ValueSource(longs = { 0, 1, -1, 63, 64, -64, -65, 127, 128, 1L << 32, 1L << 54, 1L << 55, -1L << 55, 1L << 56,
            Long.MAX_VALUE, Long.MIN_VALUE })
    void numbersSurviveRoundTrip(long number) {
        assertThat(Wire.value(Count.class, Wire.bytes(Count.class, new Count(number))).value()).isEqualTo(number);
    }

    @ParameterizedTest
    @ValueSource(ints = { 0, 60, 61, 62, 63, 64, 1000, 50_000 })
    void textMayHaveAnyLength(int length) {
        Text text = new Text("ä😀".repeat(length) + "x".repeat(length % 2));
        assertThat(Wire.value(Text.class, Wire.bytes(Text.class, text))).isEqualTo(text);
    }

    @Test
    void deserializedRecordsShareMemberIdsAndDefaultValues() {
        ChildRecord row = new RegistryCommand.Create(ChildSpec.of("a", "type", null), 1, new MemberId("m"), Role.ACTIVE,
                1, false)
            .apply(null);
        byte[] bytes = Wire.bytes(ChildRecord.class, row);
        ChildRecord one = Wire.value(ChildRecord.class, bytes);
        ChildRecord other = Wire.value(ChildRecord.class, bytes);
        assertThat(one.claims().getFirst().member()).isSameAs(other.claims().getFirst().member());
        assertThat(one.spec().type()).isSameAs(other.spec().type());
        assertThat(one.spec().tags()).isSameAs(other.spec().tags());
        assertThat(one.spec().metadata()).isSameAs(other.spec().metadata());
        assertThat(one.spec().placement()).isSameAs(other.spec().placement());
        assertThat(one.spec().shutdown()).isSameAs(other.spec().shutdown());
    }

    @Test
    void valuesCloseToDefaultsSurviveRoundTrip() {
        ChildSpec spec = new ChildSpec(ChildKey.of("a"), "type", new Json("null "), Set.of(), Map.of(), null,
                ChildSpec.DEFAULT_SHUTDOWN.plusNanos(1), new Placement(Map.of(), List.of("m")));
        assertThat(Wire.value(ChildSpec.class, Wire.bytes(ChildSpec.class, spec))).isEqualTo(spec);
    }

    @Test
    void argumentsMustBeJson() {
        assertThatIllegalArgumentException()
            .isThrownBy(() -> Wire.bytes(ChildSpec.class, ChildSpec.of("a", "type", 42)))
            .withMessageContaining("args: java.lang.Integer");
    }

}
