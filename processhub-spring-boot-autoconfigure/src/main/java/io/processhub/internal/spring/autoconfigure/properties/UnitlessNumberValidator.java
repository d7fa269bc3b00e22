package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;
import java.util.Set;
import java.util.regex.Pattern;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.convert.DataSizeUnit;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.boot.convert.DurationUnit;

/**
 * Validates durations and data sizes that are specified without a unit. Spring Boot reads
 * them as milliseconds and bytes, but a user who writes 60 or 10 usually means seconds or
 * megabytes. A number is accepted only if Spring Boot's interpretation is plausible.
 */
final class UnitlessNumberValidator {

    private static final Pattern NUMBER = Pattern.compile("\\+?\\d{1,18}");

    /**
     * Numbers that probably mean seconds, because they would be a round number of minutes
     * or hours.
     */
    private static final Set<Long> ROUND_SECONDS = Set.of(600L, 900L, 1200L, 1800L, 3600L, 7200L, 14_400L, 86_400L);

    private static final long MIN_BYTES = 1000;

    /**
     * The smallest number that is accepted as milliseconds if the property's default is
     * two seconds or more.
     */
    private static final long MIN_MILLIS_FOR_LONG_DEFAULT = 500;

    private static final long MIN_MILLIS_WITHOUT_DEFAULT = 100;

    private UnitlessNumberValidator() {
    }

    /**
     * Return whether a duration was specified without a unit and is plausible as
     * milliseconds.
     * @throws IllegalArgumentException if it has no unit and is not plausible
     */
    static boolean isTime(String typed, Bindable<?> target) {
        if (!isNumber(typed) || target.getAnnotation(DurationUnit.class) != null) {
            return false;
        }
        if (!canBeMillis(Long.parseLong(typed), defaultDuration(target))) {
            throw new IllegalArgumentException(
                    typed + " without a unit is " + typed + " ms. Add a unit, such as " + typed + "s.");
        }
        return true;
    }

    private static boolean canBeMillis(long number, @Nullable Duration usual) {
        if (usual != null && (usual.isZero() || usual.toHours() >= 1)) {
            // Nothing shows the intended magnitude, or it is far from milliseconds.
            return false;
        }
        if (usual != null && usual.toSeconds() <= 1) {
            return number >= usual.toMillis() / 10;
        }
        return number >= ((usual != null) ? MIN_MILLIS_FOR_LONG_DEFAULT : MIN_MILLIS_WITHOUT_DEFAULT)
                && !ROUND_SECONDS.contains(number) && (number % 60 != 0 || number >= MIN_MILLIS_FOR_LONG_DEFAULT);
    }

    private static @Nullable Duration defaultDuration(Bindable<?> target) {
        DefaultValue value = target.getAnnotation(DefaultValue.class);
        return (value != null) ? DurationStyle.detectAndParse(value.value()[0]) : null;
    }

    /**
     * Return whether a data size was specified without a unit and is plausible as bytes.
     * @throws IllegalArgumentException if it has no unit and is not plausible
     */
    static boolean isSize(String typed, Bindable<?> target) {
        if (!isNumber(typed) || target.getAnnotation(DataSizeUnit.class) != null) {
            return false;
        }
        if (Long.parseLong(typed) < MIN_BYTES) {
            throw new IllegalArgumentException(
                    typed + " without a unit is " + typed + " bytes. Add a unit, such as " + typed + "MB.");
        }
        return true;
    }

    /**
     * Return whether the text is a number without a unit. Zero is excluded, because it
     * means the same in every unit.
     */
    private static boolean isNumber(String typed) {
        return NUMBER.matcher(typed).matches() && Long.parseLong(typed) != 0;
    }

}
