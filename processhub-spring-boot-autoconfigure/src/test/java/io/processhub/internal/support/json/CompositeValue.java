package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.MonthDay;
import java.time.OffsetDateTime;
import java.time.OffsetTime;
import java.time.Period;
import java.time.Year;
import java.time.YearMonth;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.Currency;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.UUID;

import io.processhub.support.Money;

/** Combines many {@link ValueSamples} and a value that needs a Jackson module. */
record CompositeValue(String text, char character, long whole, float fraction, double tiny, BigDecimal exact,
        BigDecimal trailingZero, BigInteger longInteger, Duration duration, Period period, Instant instant,
        LocalDate date, LocalTime time, LocalDateTime dateTime, OffsetTime offsetTime, OffsetDateTime offsetDateTime,
        ZonedDateTime secondHour, Year year, YearMonth yearMonth, MonthDay monthDay, DayOfWeek day, ZoneId zone,
        UUID id, URI address, Locale locale, Currency currency, Optional<String> optional,
        Optional<SampleTypes.Limit> absent, OptionalLong optionalLong, Set<UUID> set,
        List<Map<String, List<BigDecimal>>> nested, Map<LocalDate, SampleTypes.Limit> byDate,
        SortedMap<Integer, String> sorted, Map<String, Object> anything, SampleTypes.Unit ambiguous,
        SampleTypes.Pair<SampleTypes.Limit, List<SampleTypes.Unit>> generic, SampleTypes.Tree recursive,
        List<SampleTypes.Step> steps, List<SampleTypes.Shape> shapes, SampleTypes.Isin wrapped,
        SampleTypes.Customer customer, SampleTypes.Settings settings, Money money) {

    static CompositeValue full() {
        return new CompositeValue(ValueSamples.TEXT, ValueSamples.CHARACTER, ValueSamples.LONG, ValueSamples.FLOAT,
                ValueSamples.DOUBLE, ValueSamples.EXACT, ValueSamples.TRAILING_ZERO, ValueSamples.LONG_INTEGER,
                ValueSamples.DURATION, ValueSamples.PERIOD, ValueSamples.INSTANT, ValueSamples.DATE, ValueSamples.TIME,
                ValueSamples.DATE_TIME, ValueSamples.OFFSET_TIME, ValueSamples.OFFSET_DATE_TIME,
                ValueSamples.SECOND_HOUR, ValueSamples.YEAR, ValueSamples.YEAR_MONTH, ValueSamples.MONTH_DAY,
                ValueSamples.DAY, ValueSamples.ZONE, ValueSamples.ID, ValueSamples.ADDRESS, ValueSamples.LOCALE,
                ValueSamples.CURRENCY, ValueSamples.OPTIONAL, ValueSamples.ABSENT, ValueSamples.OPTIONAL_LONG,
                ValueSamples.SET, ValueSamples.NESTED, ValueSamples.BY_DATE, ValueSamples.SORTED, ValueSamples.ANYTHING,
                ValueSamples.AMBIGUOUS, ValueSamples.GENERIC, ValueSamples.RECURSIVE, ValueSamples.SEVERAL_KINDS,
                ValueSamples.SHAPES, ValueSamples.WRAPPED, ValueSamples.IMMUTABLE_CLASS,
                ValueSamples.GETTERS_AND_SETTERS, new Money("0.10"));
    }

}
