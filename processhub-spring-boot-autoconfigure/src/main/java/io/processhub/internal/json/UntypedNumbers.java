package io.processhub.internal.json;

import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.stream.IntStream;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ValueDeserializer;

/**
 * Reads numbers without a declared type, such as the values of a map of objects, into a
 * type that represents them exactly. Their digits decide that type, so the application
 * must not write its own big numbers there.
 */
public final class UntypedNumbers extends ValueDeserializer<Number> {

    public static final String PROBLEM = "is a BigDecimal or BigInteger that is declared as Object or Number,"
            + " so its digits would decide its class. Declare its actual type";

    /** The {@link JsonTrailer#TYPE} of a value whose type only its reader knows. */
    private static final byte[] MARK = { 0 };

    /** Return whether an argument or a reply has a big number without a declared type. */
    public static boolean losesClass(@Nullable Object value, Type declared) {
        return (declared == Object.class || declared == Number.class) && containsBig(value);
    }

    public static boolean losesClass(@Nullable Object[] values, Type[] declared) {
        return IntStream.range(0, declared.length).anyMatch((i) -> losesClass(values[i], declared[i]));
    }

    /** Mark JSON whose reader has to declare the type of its numbers. */
    static String mark(String json) {
        return JsonTrailer.TYPE.append(json, MARK);
    }

    static boolean isMarked(String json) {
        return Arrays.equals(JsonTrailer.TYPE.read(json), MARK);
    }

    /** Reject marked JSON unless a type declares the class of its numbers. */
    static void requireDeclared(String json, JavaType type) {
        if (type.isContainerType()) {
            requireDeclared(json, type.getContentType());
        }
        else if ((type.isJavaLangObject() || type.hasRawClass(Number.class)) && isMarked(json)) {
            throw DatabindException.from((JsonParser) null, "the value " + PROBLEM);
        }
    }

    private static boolean containsBig(@Nullable Object value) {
        return switch (value) {
            case Collection<?> all -> all.stream().anyMatch(UntypedNumbers::containsBig);
            case Map<?, ?> map -> containsBig(map.values());
            case null, default -> isBig(value);
        };
    }

    static boolean isBig(@Nullable Object value) {
        return (value instanceof BigDecimal || value instanceof BigInteger) && !(value instanceof Parsed);
    }

    /** Trailing zeros count as data, so 1.50 is not read as a {@code double}. */
    @Override
    @SuppressWarnings("BigDecimalEquals")
    public @Nullable Number deserialize(JsonParser parser, DeserializationContext context) {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return (parser.getNumberValue() instanceof BigInteger big) ? new ParsedInteger(big)
                    : parser.getNumberValue();
        }
        if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            return (Number) context.handleUnexpectedToken(context.constructType(Number.class), parser);
        }
        BigDecimal exact = parser.getDecimalValue();
        double rounded = exact.doubleValue();
        return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).equals(exact) ? (Number) rounded
                : new ParsedDecimal(exact);
    }

    /**
     * A big number that was read without a type. It reveals such a place to the
     * {@link ValueComparison}, and keeps stored JSON that has one writable.
     */
    interface Parsed {

    }

    private static final class ParsedDecimal extends BigDecimal implements Parsed {

        ParsedDecimal(BigDecimal value) {
            super(value.unscaledValue(), value.scale());
        }

    }

    private static final class ParsedInteger extends BigInteger implements Parsed {

        ParsedInteger(BigInteger value) {
            super(value.toByteArray());
        }

    }

}
