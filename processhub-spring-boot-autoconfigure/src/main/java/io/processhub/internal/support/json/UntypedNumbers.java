package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.NumberSerializer;

import org.springframework.util.ClassUtils;

/**
 * Reads and writes numbers without a declared type, such as the values of a map of
 * objects, in the {@link NumberNotation}.
 */
final class UntypedNumbers extends ValueDeserializer<Number> {

    /**
     * Prepare a writer for a value whose numbers belong to no property, so that their
     * serializer cannot see how they are declared.
     */
    static ObjectWriter configure(ObjectWriter writer, @Nullable Object value, JavaType declared) {
        return (isUntyped(declared) && containsBig(value)) ? writer.withAttribute(UntypedNumbers.class, true) : writer;
    }

    private static boolean isUntyped(JavaType type) {
        if (type.isContainerType() || type.isReferenceType()) {
            return isUntyped(type.getContentType());
        }
        return type.hasRawClass(Map.Entry.class) ? isUntyped(type.containedTypeOrUnknown(1))
                : type.isTypeOrSuperTypeOf(Number.class);
    }

    private static boolean containsBig(@Nullable Object value) {
        return switch (value) {
            case Collection<?> all -> all.stream().anyMatch(UntypedNumbers::containsBig);
            case Object[] all -> containsBig(Arrays.asList(all));
            case Map<?, ?> map -> containsBig(map.values());
            case Map.Entry<?, ?> entry -> containsBig(entry.getValue());
            case Optional<?> optional -> containsBig(optional.orElse(null));
            case null, default -> isBig(value);
        };
    }

    static boolean isBig(@Nullable Object value) {
        return value instanceof BigDecimal || value instanceof BigInteger;
    }

    @Override
    public @Nullable Number deserialize(JsonParser parser, DeserializationContext context) {
        if (parser.hasToken(JsonToken.VALUE_NUMBER_INT)) {
            return parser.getNumberValue();
        }
        if (!parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)) {
            return (Number) context.handleUnexpectedToken(context.constructType(Number.class), parser);
        }
        Number marked = NumberNotation.readMarked(parser.getString());
        if (marked != null) {
            return marked;
        }
        BigDecimal exact = parser.getDecimalValue();
        return NumberNotation.isDouble(exact) ? (Number) exact.doubleValue() : exact;
    }

    /** Marks the big numbers that have no declared type. */
    static final class Writing extends ValueSerializerModifier {

        private static final Set<Class<?>> TYPES = Set.of(Number.class, BigDecimal.class, BigInteger.class);

        @Override
        public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            Class<?> type = description.getBeanClass();
            return (serializer instanceof NumberSerializer && TYPES.contains(type))
                    ? new MarkingSerializer(type.asSubclass(Number.class), false) : serializer;
        }

    }

    /**
     * Hides the mark from a reader that declares a type for which an exponent matters.
     * That reader is the other side of {@code ask}, or another release.
     */
    static final class Reading extends ValueDeserializerModifier {

        private static final Set<Class<?>> TYPES = Set.of(Byte.class, Short.class, Integer.class, Long.class,
                BigInteger.class, String.class);

        @Override
        public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
                BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
            return TYPES.contains(ClassUtils.resolvePrimitiveIfNecessary(description.getBeanClass()))
                    ? new UnmarkingDeserializer(deserializer) : deserializer;
        }

    }

    private static final class MarkingSerializer extends NumberSerializer {

        private final Class<? extends Number> type;

        private final boolean inUntypedProperty;

        MarkingSerializer(Class<? extends Number> type, boolean inUntypedProperty) {
            super(type);
            this.type = type;
            this.inUntypedProperty = inUntypedProperty;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            ValueSerializer<?> formatted = super.createContextual(context, property);
            if (formatted != this || property == null) {
                return formatted;
            }
            return isUntyped(property.getType()) ? new MarkingSerializer(this.type, true)
                    : new NumberSerializer(this.type);
        }

        @Override
        public void serialize(Number value, JsonGenerator generator, SerializationContext context) {
            if (isBig(value) && (this.inUntypedProperty || context.getAttribute(UntypedNumbers.class) != null)) {
                generator.writeNumber(NumberNotation.write(value));
            }
            else {
                super.serialize(value, generator, context);
            }
        }

    }

    private static final class UnmarkingDeserializer extends DelegatingDeserializer {

        UnmarkingDeserializer(ValueDeserializer<?> delegate) {
            super(delegate);
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> delegate) {
            return new UnmarkingDeserializer(delegate);
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Number marked = parser.hasToken(JsonToken.VALUE_NUMBER_FLOAT)
                    ? NumberNotation.readMarked(parser.getString()) : null;
            if (marked == null) {
                return super.deserialize(parser, context);
            }
            try (JsonParser plain = context.createParser(marked.toString())) {
                plain.nextToken();
                return super.deserialize(plain, context);
            }
        }

    }

}
