package io.processhub.internal.support.json;

import java.lang.reflect.Type;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.state.StateCodec;
import kotlin.Unit;
import kotlin.sequences.Sequence;
import kotlin.sequences.SequencesKt;
import kotlin.text.Regex;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/**
 * Sends each Kotlin type, alone and nested, as a state, an argument, a reply and a
 * message. It must arrive equal, or be rejected with advice for Kotlin.
 */
@Tag("kotlin")
@Tag("state")
@Tag("calls")
class KotlinTypesTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    private static final ChildKey KEY = ChildKey.of("a");

    /** The types that may be rejected. All others must arrive. */
    private static final String UNSUPPORTED = ".*(Result|Outcome|Function0|Lazy|Hidden|Object|Wrapper).*";

    private final SoftAssertions softly = new SoftAssertions();

    @Test
    void valueArrivesEqualOrIsRejectedWithAdvice() {
        assertThat(KotlinTypeSamplesKt.getSamples()).isNotEmpty();
        KotlinTypeSamplesKt.getSamples().stream().flatMap(KotlinTypesTest::nestings).forEach(this::check);
        this.softly.assertAll();
    }

    /** This is how the JVM declares {@code Either<Nothing, Mail>}. */
    @Test
    void valueThatNothingLeavesUntypedIsRejected() {
        Type type = DeclaredTypes.of(ResolvableType.forClass(Either.class));
        assertThat(JSON.read(JSON.write(new Either.Right<>("a"), type), type)).isEqualTo(new Either.Right<>("a"));
        assertThat(JSON.read(JSON.write(new Either.Right<>(Unit.INSTANCE), type), type))
            .isInstanceOf(Either.Right.class);
        assertThatThrownBy(() -> JSON.write(new Either.Right<>(KotlinValues.DATA_CLASS), type))
            .hasMessageContaining("Nothing");
    }

    @Test
    void valueOfSubtypesOwnParameterIsRejected() {
        Type type = ResolvableType.forClassWithGenerics(Either.class, String.class, Long.class).getType();
        assertThatThrownBy(() -> JSON.write(new Either.Failed<>(KotlinValues.DATA_CLASS), type))
            .hasMessageContaining("Declare its actual type");
    }

    @Test
    void valueClassWithUntypedContentIsRejectedOnlyIfThatWouldChange() {
        StateCodec states = new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1000);
        Object texts = KotlinTypeSamplesKt.getWrappedTexts();
        assertThat(states.read(KEY, "{\"wrapper\":[\"a\"]}".getBytes(StandardCharsets.UTF_8), Wrapping.class))
            .isEqualTo(texts);
        assertArrivesUndeclared(texts, Wrapping.class);
        for (Object mail : List.of(KotlinTypeSamplesKt.getWrappedMail(), KotlinTypeSamplesKt.getBoxedMail())) {
            assertThatThrownBy(() -> JSON.write(mail, mail.getClass())).hasMessageContaining("Use a data class");
            assertThatThrownBy(() -> states.write(KEY, mail, mail.getClass())).hasMessageContaining("Use a data class");
        }
        assertThatThrownBy(() -> JSON.write(KotlinTypeSamplesKt.getWrappedMail(), Object.class))
            .hasMessageContaining("Use a data class");
    }

    @Test
    void undeclaredValueArrivesAsTheReceiverDeclaresIt() {
        assertArrivesUndeclared(new Either.Blocked<>(new Door.Open(1)), generic(Either.class, Door.class, Long.class));
        assertArrivesUndeclared(new Either.Failed<>(KotlinValues.DATA_CLASS),
                generic(Either.Failed.class, KotlinValues.DATA_CLASS.getClass()));
        for (Contact contact : KotlinTypeSamplesKt.getContacts()) {
            assertArrivesUndeclared(contact, contact.getClass());
            assertArrivesUndeclared(contact, Contact.class);
            assertArrivesUndeclared(List.of(contact), generic(List.class, contact.getClass()));
            assertArrivesUndeclared(List.of(contact), generic(List.class, Contact.class));
            assertThat(JSON.read(JSON.write(contact, contact.getClass()), contact.getClass())).isEqualTo(contact);
        }
    }

    /** The sender of {@code tell} does not know the receiver's declaration. */
    private static void assertArrivesUndeclared(Object value, Type received) {
        String json = JSON.writeAll(new Object[] { value }, new Type[] { Object.class });
        assertThat(JSON.readAll(json, new Type[] { received }, null)).containsExactly(value);
    }

    private static Type generic(Class<?> type, Class<?>... arguments) {
        return ResolvableType.forClassWithGenerics(type, arguments).getType();
    }

    private static Stream<Sample> nestings(Sample sample) {
        ResolvableType type = ResolvableType.forType(sample.getType());
        Object value = sample.getValue();
        return Stream.of(sample,
                new Sample(ResolvableType.forClassWithGenerics(Box.class, type).getType(), new Box<>(value)),
                new Sample(ResolvableType.forClassWithGenerics(Either.class, ResolvableType.forClass(Long.class), type)
                    .getType(), new Either.Right<>(value)),
                new Sample(ResolvableType.forClassWithGenerics(List.class, type).getType(),
                        Arrays.asList(new Object[] { value })),
                new Sample(ResolvableType.forClassWithGenerics(Map.class, ResolvableType.forClass(String.class), type)
                    .getType(), (value != null) ? Map.of("a", value) : Map.of()));
    }

    private void check(Sample sample) {
        Type type = DeclaredTypes.of(ResolvableType.forType(sample.getType()));
        Type[] types = { type };
        Object[] values = { sample.getValue() };
        if (values[0] != null) {
            check(sample, "state", () -> new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 10_000).read(KEY,
                    new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 10_000).write(KEY, values[0], type),
                    type));
        }
        // As in Java, the receiver gets a map for an object that is declared as Any.
        if (!type.getTypeName().contains("java.lang.Object")) {
            check(sample, "argument", () -> JSON.readAll(JSON.writeAll(values, types), types, null)[0]);
            check(sample, "reply", () -> JSON.read(JSON.write(values[0], type), type));
            check(sample, "message", () -> JSON.readAll(JSON.writeAllStored(values, types), types, (_, _) -> true)[0]);
        }
    }

    private void check(Sample sample, String use, Supplier<Object> transfer) {
        String name = sample.getType().getTypeName();
        try {
            Object copy = transfer.get();
            if (!Objects.equals(comparable(copy), comparable(sample.getValue()))) {
                this.softly.fail("%s as %s: %s arrived as %s", name, use, sample.getValue(), copy);
            }
        }
        catch (RuntimeException ex) {
            String message = String.valueOf(ex.getMessage());
            if (!name.matches(UNSUPPORTED) || !message.matches("(?s).*(data class|sealed class|a List).*")
                    || message.matches("(?s).*(Lombok|Use a record|NullPointer).*")) {
                this.softly.fail("%s as %s: %s", name, use, message.replace('\n', ' '));
            }
        }
    }

    /** Replace the values that do not override {@code equals}. */
    private static Object comparable(Object value) {
        return switch (value) {
            case null -> "null";
            case Box<?> box -> new Box<>(comparable(box.getContent()));
            case Either.Right<?> right -> new Either.Right<>(comparable(right.getValue()));
            case List<?> list -> list.stream().map(KotlinTypesTest::comparable).toList();
            case Map<?, ?> map ->
                map.entrySet().stream().map((one) -> Map.entry(one.getKey(), comparable(one.getValue()))).toList();
            case Sequence<?> sequence -> SequencesKt.toList(sequence);
            case byte[] bytes -> Arrays.toString(bytes);
            case Object[] array -> Arrays.asList(array);
            case Regex regex -> List.of(regex.getPattern(), regex.getOptions());
            default -> value;
        };
    }

}
