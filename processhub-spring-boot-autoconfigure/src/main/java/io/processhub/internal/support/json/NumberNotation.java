package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

/**
 * The notation of a number without a declared type. Plain digits stand for the smallest
 * type that holds them exactly. If that is not the class of a big number, the number is
 * marked with an exponent that leaves its value and scale unchanged: {@code 19.99e0} and
 * {@code 20e0} are a {@link BigDecimal}, and {@code 20e+0} is a {@link BigInteger}. Every
 * JSON parser still reads the same value.
 */
final class NumberNotation {

    private static final Pattern DECIMAL = Pattern.compile("[-.\\d]+e0\\d*");

    private static final Pattern INTEGER = Pattern.compile("-?\\d+e\\+0");

    private NumberNotation() {
    }

    static String write(Number number) {
        return switch (number) {
            case BigInteger integer when integer.bitLength() < Long.SIZE -> integer + "e+0";
            case BigDecimal decimal when decimal.scale() == 0 || isDouble(decimal) -> (decimal.scale() >= 0)
                    ? decimal.toPlainString() + "e0" : decimal.unscaledValue() + "e0" + -decimal.scale();
            default -> number.toString();
        };
    }

    /** Return the number for a text that is marked, and otherwise {@code null}. */
    static @Nullable Number readMarked(String text) {
        if (text.indexOf('e') < 0) {
            return null;
        }
        if (INTEGER.matcher(text).matches()) {
            return new BigDecimal(text).toBigInteger();
        }
        return DECIMAL.matcher(text).matches() ? new BigDecimal(text) : null;
    }

    /** Trailing zeros count as data, so 1.50 is not a {@code double}. */
    @SuppressWarnings("BigDecimalEquals")
    static boolean isDouble(BigDecimal exact) {
        double rounded = exact.doubleValue();
        return Double.isFinite(rounded) && BigDecimal.valueOf(rounded).equals(exact);
    }

    /**
     * A number that is only copied from one JSON text to another, and must neither gain
     * nor lose a mark.
     */
    static final class Literal extends BigDecimal {

        private final String text;

        Literal(String text) {
            super(text);
            this.text = text;
        }

        @Override
        public String toString() {
            return this.text;
        }

    }

}
