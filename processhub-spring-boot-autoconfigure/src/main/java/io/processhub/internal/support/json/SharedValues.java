package io.processhub.internal.support.json;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.net.URI;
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
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

import io.processhub.internal.ClassCache;
import org.jspecify.annotations.Nullable;

import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Distinguishes values that a caller and a child in the same JVM can share from values
 * that must be copied. Strings, numbers, date and time values, enum constants, and
 * records of these types are immutable and can be shared.
 */
public final class SharedValues {

    private static final Set<Class<?>> SCALARS = Set.of(String.class, BigDecimal.class, BigInteger.class, UUID.class,
            URI.class, Duration.class, Period.class, Instant.class, LocalDate.class, LocalTime.class,
            LocalDateTime.class, OffsetTime.class, OffsetDateTime.class, ZonedDateTime.class, Year.class,
            YearMonth.class, MonthDay.class, ZoneOffset.class);

    private static final ClassValue<Boolean> SHARED = new ClassCache<>((type) -> isShared(type, new HashSet<>()));

    /** The non-primitive fields of each record class, which {@link #sizeOf} adds up. */
    private static final ClassValue<List<Field>> SIZED_FIELDS = new ClassCache<>(
            (type) -> Arrays.stream(type.getDeclaredFields())
                .filter((field) -> !Modifier.isStatic(field.getModifiers()) && !field.getType().isPrimitive()
                        && field.trySetAccessible())
                .toList());

    private static final Set<Class<?>> CONTAINERS = Set.of(List.class, Set.class, Collection.class, Optional.class);

    private static final PerTypeCache<Boolean> LOSSLESS = new PerTypeCache<>(
            (type) -> isLossless(type, new HashSet<>()));

    private static final long SMALL_VALUE_BYTES = 16;

    private SharedValues() {
    }

    static boolean isShared(@Nullable Object value) {
        return value == null || SHARED.get(value.getClass());
    }

    /**
     * Return whether a type consists only of shared values, collections and plain
     * records, so that it needs no {@link LossCheck}.
     */
    static boolean isLossless(Type type) {
        return LOSSLESS.get(ResolvableType.forType(type));
    }

    private static boolean isLossless(ResolvableType type, Set<Class<?>> enclosing) {
        Class<?> raw = type.toClass();
        if (raw.isArray() || CONTAINERS.contains(raw)) {
            return isLossless(raw.isArray() ? type.getComponentType() : type.getGeneric(0), enclosing);
        }
        if (raw == Map.class) {
            return type.getGeneric(0).toClass() == String.class && isLossless(type.getGeneric(1), enclosing);
        }
        return SHARED.get(raw) || raw.isRecord() && !hasCustomSerialization(raw) && enclosing.add(raw)
                && Arrays.stream(raw.getRecordComponents())
                    .allMatch((part) -> isLossless(ResolvableType.forType(part.getGenericType(), type),
                            new HashSet<>(enclosing)));
    }

    /** Estimate the size of a shared value in bytes, without serializing it. */
    public static long sizeOf(@Nullable Object value) {
        if (value instanceof String text) {
            return SMALL_VALUE_BYTES + text.length();
        }
        long size = SMALL_VALUE_BYTES;
        if (value instanceof Record) {
            for (Field field : SIZED_FIELDS.get(value.getClass())) {
                size += sizeOf(ReflectionUtils.getField(field, value));
            }
        }
        return size;
    }

    static boolean areShared(@Nullable Object[] values) {
        for (Object value : values) {
            if (!isShared(value)) {
                return false;
            }
        }
        return true;
    }

    /**
     * Return whether deserializing a shared value as the given type would produce the
     * same value. A child must receive the same object from local and remote callers.
     */
    public static boolean isReadAs(Type type, @Nullable Object value) {
        if (!(type instanceof Class<?> known)) {
            return false;
        }
        return (value == null) ? known == Object.class || SHARED.get(known) && !known.isPrimitive()
                : ClassUtils.resolvePrimitiveIfNecessary(known) == value.getClass();
    }

    /**
     * Return whether values of a type are immutable and can be shared.
     * @param seen the records already visited, which ends the recursion for a record that
     * contains itself
     */
    private static boolean isShared(Class<?> type, Set<Class<?>> seen) {
        if (ClassUtils.isPrimitiveOrWrapper(type) || SCALARS.contains(type) || isEnum(type)) {
            return true;
        }
        if (!type.isRecord() || hasCustomSerialization(type)) {
            return false;
        }
        if (seen.add(type)) {
            for (RecordComponent component : type.getRecordComponents()) {
                if (!isShared(component.getType(), seen)) {
                    return false;
                }
            }
        }
        return true;
    }

    /**
     * Return whether a record's JSON might differ from its components, because the record
     * has annotations or getters. Jackson calls those getters, which may fail, and an
     * annotation may omit data. Such a record is copied even for a local call, so that
     * local and remote calls behave the same.
     */
    private static boolean hasCustomSerialization(Class<?> type) {
        return isAnnotated(type) || DeclaredTypes.interfaces(type).stream().anyMatch(SharedValues::isAnnotated)
                || Arrays.stream(type.getDeclaredMethods())
                    .anyMatch((method) -> method.getParameterCount() == 0
                            && method.getName().matches("(get|is)\\p{Lu}.*"));
    }

    private static boolean isAnnotated(Class<?> type) {
        List<AnnotatedElement> parts = new ArrayList<>(List.of(type));
        parts.addAll(Arrays.asList(type.getDeclaredFields()));
        parts.addAll(Arrays.asList(type.getDeclaredMethods()));
        parts.addAll(Arrays.asList(type.getDeclaredConstructors()));
        return parts.stream().anyMatch((part) -> part.getAnnotations().length > 0);
    }

    /**
     * Return whether the type is an enum, or the subclass that Java generates for an enum
     * constant with a body.
     */
    private static boolean isEnum(Class<?> type) {
        return type.isEnum() || type.getSuperclass() != null && type.getSuperclass().isEnum();
    }

}
