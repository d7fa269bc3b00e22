package io.processhub.internal.support.json;

import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.WritableTypeId;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.DelegatingSerializer;
import tools.jackson.databind.util.TokenBuffer;

import org.springframework.core.KotlinDetector;
import org.springframework.util.ReflectionUtils;

/** Corrects or rejects the Kotlin types that Jackson's Kotlin module would change. */
final class KotlinTypes {

    static final String DATA_CLASS = "Use a data class whose properties are public and in its primary constructor,"
            + " or mark a property @Transient if it need not be stored";

    static final String SEALED_CLASS = "Declare its actual type, or use a sealed class. In place of"
            + " a Flow, a Lazy or a function, use a List or the computed value";

    static final String NULL_CONTENT = "would be read back as null, because a value class is written as its content."
            + " Use a data class";

    static final String UNTYPED_CONTENT = "The content of a value class may have no known type. Use a data class";

    static final String NOTHING = "has no declared type. If one type argument is Nothing, the JVM omits all of them."
            + " Declare actual types for all arguments of the sealed class";

    private KotlinTypes() {
    }

    /**
     * Return whether a part of a value loses its class because the value's sealed type
     * has several arguments, none of which is known. {@code Unit} has nothing to lose.
     */
    static boolean lacksArguments(Type type, Object part) {
        return type instanceof ParameterizedType generic && generic.getRawType() instanceof Class<?> raw
                && raw.isSealed() && raw.getTypeParameters().length > 1 && KotlinDetector.isKotlinType(raw)
                && Stream.of(generic.getActualTypeArguments()).allMatch(Object.class::equals)
                && !part.getClass().getName().equals("kotlin.Unit");
    }

    /** Return the advice in the language of a class. */
    static String advice(Class<?> type, String java, String kotlin) {
        return KotlinDetector.isKotlinType(type) ? kotlin : java;
    }

    /**
     * Return whether a class is an {@code object}, which is read as its only instance.
     */
    static boolean isObject(Class<?> type) {
        return KotlinDetector.isKotlinType(type) && Stream.of(type.getDeclaredFields())
            .anyMatch((field) -> field.getName().equals("INSTANCE") && field.getType() == type
                    && Modifier.isStatic(field.getModifiers()))
        // A companion object can declare such a field in an ordinary class.
                && Stream.of(type.getDeclaredConstructors())
                    .allMatch((one) -> one.getParameterCount() == 0 && Modifier.isPrivate(one.getModifiers()));
    }

    static Field content(Class<?> valueClass) {
        return Stream.of(valueClass.getDeclaredFields())
            .filter((field) -> !Modifier.isStatic(field.getModifiers()))
            .findFirst()
            .orElseThrow();
    }

    /** Return whether the serializer of a value class is not the application's own. */
    static boolean isWrittenAsContent(ValueSerializer<?> serializer) {
        return (serializer instanceof ValueSubtypeSerializer subtype) ? isWrittenAsContent(subtype.getDelegatee())
                : serializer.getClass().getName().startsWith("tools.jackson.");
    }

    static final class Writing extends ValueSerializerModifier {

        @Override
        public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            Class<?> type = description.getBeanClass();
            if (type.getName().equals("kotlin.Result")) {
                return new Rejecting(type, " would be read back as a success. Use a sealed class for the outcomes");
            }
            if (KotlinDetector.isInlineClass(type) && SealedTypeIntrospector.base(type) != null) {
                return new ValueSubtypeSerializer(serializer);
            }
            return (isObject(type)
                    && description.get().findProperties().stream().anyMatch(BeanPropertyDefinition::hasSetter))
                            ? new Rejecting(type,
                                    " is an object with a var, which all children would share. Use a data class")
                            : serializer;
        }

    }

    static final class Reading extends ValueDeserializerModifier {

        @Override
        public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
                BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
            Class<?> type = description.getBeanClass();
            if (!KotlinDetector.isInlineClass(type)) {
                return deserializer;
            }
            ValueDeserializer<?> content = ofContent(config, description.getType(), deserializer);
            return (SealedTypeIntrospector.base(type) != null && content.handledType() != null)
                    ? new ValueSubtypeDeserializer(content, type) : content;
        }

        private static ValueDeserializer<?> ofContent(DeserializationConfig config, JavaType declared,
                ValueDeserializer<?> deserializer) {
            Class<?> type = declared.getRawClass();
            // An application's own deserializer takes precedence.
            if (!deserializer.getClass().getName().startsWith("tools.jackson.") || Stream.of(type.getDeclaredMethods())
                .anyMatch((one) -> one.isAnnotationPresent(JsonCreator.class))) {
                return deserializer;
            }
            Field content = content(type);
            return (content.getGenericType() instanceof Class<?> && !type.getName().equals("kotlin.time.Duration"))
                    ? deserializer : new ValueClassDeserializer(content, config.getTypeFactory()
                        .resolveMemberType(content.getGenericType(), declared.getBindings()));
        }

    }

    /**
     * Writes a value class of a sealed type as an array of its type ID and its content,
     * which has no place for a property.
     */
    private static final class ValueSubtypeSerializer extends DelegatingSerializer {

        ValueSubtypeSerializer(ValueSerializer<?> content) {
            super(content);
        }

        @Override
        protected ValueSerializer<Object> newDelegatingInstance(ValueSerializer<?> content) {
            return new ValueSubtypeSerializer(content);
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator generator, SerializationContext context,
                TypeSerializer types) {
            WritableTypeId id = types.writeTypePrefix(generator, context, types.typeId(value, JsonToken.VALUE_STRING));
            serialize(value, generator, context);
            types.writeTypeSuffix(generator, context, id);
        }

    }

    /**
     * Skips the type ID if a value class of a sealed type is read as its own class. A
     * sender without a declared type always writes one.
     */
    private static final class ValueSubtypeDeserializer extends DelegatingDeserializer {

        private final Class<?> type;

        ValueSubtypeDeserializer(ValueDeserializer<?> content, Class<?> type) {
            super(content);
            this.type = type;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> content) {
            return new ValueSubtypeDeserializer(content, this.type);
        }

        /** A property has a declared type, and the Kotlin module needs its own class. */
        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            ValueDeserializer<?> contextual = super.createContextual(context, property);
            return (property != null) ? contextual.getDelegatee() : contextual;
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            if (!parser.isExpectedStartArrayToken()) {
                return super.deserialize(parser, context);
            }
            TokenBuffer array = context.bufferAsCopyOfValue(parser);
            Class<?> content = content(this.type).getType();
            try (JsonParser typed = array.asParserOnFirstToken(context);
                    JsonParser plain = array.asParserOnFirstToken(context)) {
                boolean hasId = SealedTypeIntrospector.id(this.type).equals(typed.nextStringValue())
                        && typed.nextToken() != JsonToken.END_ARRAY
                        // A list of strings may begin with the same text.
                        && (typed.isExpectedStartArrayToken()
                                || !(content.isArray() || Collection.class.isAssignableFrom(content)));
                return super.deserialize(hasId ? typed : plain, context);
            }
        }

    }

    private static final class Rejecting extends ValueSerializer<Object> {

        private final Class<?> type;

        private final String problem;

        Rejecting(Class<?> type, String problem) {
            this.type = type;
            this.problem = problem;
        }

        @Override
        public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
            context.reportBadDefinition(this.type, this.type.getName() + this.problem);
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator generator, SerializationContext context,
                TypeSerializer types) {
            serialize(value, generator, context);
        }

    }

    /**
     * Reads a value class from its content. The Kotlin module ignores the type arguments
     * of the content, and cannot read a duration.
     */
    private static final class ValueClassDeserializer extends ValueDeserializer<Object> {

        private final JavaType content;

        private final Method constructor;

        private final Method box;

        ValueClassDeserializer(Field field, JavaType content) {
            this.content = content;
            this.constructor = method("constructor-impl", field);
            this.box = method("box-impl", field);
        }

        @Override
        public Class<?> handledType() {
            return this.box.getDeclaringClass();
        }

        private static Method method(String name, Field field) {
            Method method = Objects
                .requireNonNull(ReflectionUtils.findMethod(field.getDeclaringClass(), name, field.getType()));
            ReflectionUtils.makeAccessible(method);
            return method;
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            Object value = context.readValue(parser, this.content);
            return ReflectionUtils.invokeMethod(this.box, null,
                    ReflectionUtils.invokeMethod(this.constructor, null, value));
        }

    }

}
