package io.processhub.internal.support.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

import com.fasterxml.jackson.annotation.JsonIgnore;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.impl.SetterlessProperty;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.TypeDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.impl.UnknownSerializer;
import tools.jackson.databind.ser.std.StdSerializer;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects objects that would lose all of their data in a JSON round trip. By default,
 * Jackson silently writes and reads them as empty objects.
 */
final class LossySerializationGuard {

    private static final Map<Class<?>, Class<?>> ATOMICS = Map.of(AtomicLong.class, long.class, AtomicInteger.class,
            int.class, AtomicBoolean.class, boolean.class);

    private LossySerializationGuard() {
    }

    /**
     * Return the fields that could be lost: those that are not static, transient or
     * explicitly ignored.
     */
    private static List<Field> of(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        ReflectionUtils.doWithFields(type, fields::add, (field) -> !Modifier.isStatic(field.getModifiers())
                && !Modifier.isTransient(field.getModifiers()) && !field.isAnnotationPresent(JsonIgnore.class));
        return fields;
    }

    private static List<String> names(Class<?> type) {
        return of(type).stream().map(Field::getName).toList();
    }

    private static String cannotSet(Class<?> type) {
        return type.getName() + " would lose its data: Jackson cannot set its fields " + names(type) + ". "
                + KotlinTypes.advice(type,
                        "Use a record, or a class with setters or a constructor that Jackson knows how to call",
                        KotlinTypes.DATA_CLASS);
    }

    /**
     * Return whether an object has the same field values as a new instance, in which case
     * nothing is lost.
     */
    private static boolean equalsNewInstance(Object value) {
        try {
            Constructor<?> constructor = value.getClass().getDeclaredConstructor();
            constructor.setAccessible(true);
            Object fresh = constructor.newInstance();
            for (Field field : of(value.getClass())) {
                field.setAccessible(true);
                if (!Objects.deepEquals(field.get(value), field.get(fresh))) {
                    return false;
                }
            }
            return true;
        }
        catch (ReflectiveOperationException | InaccessibleObjectException ex) {
            return false;
        }
    }

    /** Guards the serialization of objects that have no getters. */
    static final class Writing extends ValueSerializerModifier {

        @Override
        public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            return (serializer instanceof UnknownSerializer && !of(description.getBeanClass()).isEmpty())
                    ? new RejectingSerializer(description.getBeanClass()) : serializer;
        }

    }

    /** Guards the deserialization of objects that can be created but not populated. */
    static final class Reading extends ValueDeserializerModifier {

        /**
         * Configure how properties that have only a getter are read. If such a property
         * is a collection or an atomic variable that is stored in a field, the existing
         * object is filled. All other such properties are computed values and are
         * ignored.
         */
        @Override
        public BeanDeserializerBuilder updateBuilder(DeserializationConfig config, BeanDescription.Supplier description,
                BeanDeserializerBuilder builder) {
            Class<?> type = description.getBeanClass();
            List<SettableBeanProperty> all = new ArrayList<>();
            builder.getProperties().forEachRemaining(all::add);
            boolean alone = all.stream().allMatch(SetterlessProperty.class::isInstance);
            for (SettableBeanProperty property : all) {
                if (property instanceof SetterlessProperty) {
                    builder.removeProperty(property.getFullName());
                    if (!type.isRecord() && names(type).contains(property.getName())) {
                        builder.addOrReplaceProperty(new GetterOnlyProperty(property,
                                backingField(config, description.getType(), property), alone), true);
                    }
                    else {
                        builder.addIgnorable(property.getName());
                    }
                }
            }
            for (BeanPropertyDefinition property : description.get().findProperties()) {
                Field field = ReflectionUtils.findField(type, property.getInternalName());
                if (field != null && property.hasGetter() && !builder.hasProperty(property.getFullName())
                        && isAtomic(field.getType(), property.getGetter().getRawType()) && of(type).contains(field)
                        && field.trySetAccessible()) {
                    builder
                        .addProperty(
                                new GetterOnlyProperty(
                                        new SetterlessProperty(property, config.constructType(field.getType()), null,
                                                description.getClassAnnotations(), property.getGetter()),
                                        field, false));
                }
            }
            return builder;
        }

        private static boolean isAtomic(Class<?> field, Class<?> getter) {
            Class<?> value = ATOMICS.get(field);
            return value != null && (getter == field || ClassUtils.isAssignable(value, getter));
        }

        /** Return the field behind a getter, if it holds the same type of elements. */
        private static @Nullable Field backingField(DeserializationConfig config, JavaType type,
                SettableBeanProperty property) {
            Field field = ReflectionUtils.findField(type.getRawClass(), property.getName());
            if (field == null || !field.trySetAccessible()) {
                return null;
            }
            JavaType held = config.getTypeFactory()
                .resolveMemberType(field.getGenericType(), type.findSuperType(field.getDeclaringClass()).getBindings());
            return (Objects.equals(held.getContentType(), property.getType().getContentType())
                    && Objects.equals(held.getKeyType(), property.getType().getKeyType())) ? field : null;
        }

        @Override
        public ValueDeserializer<?> modifyDeserializer(DeserializationConfig config,
                BeanDescription.Supplier description, ValueDeserializer<?> deserializer) {
            Class<?> type = description.getBeanClass();
            return (deserializer instanceof BeanDeserializerBase bean && bean.getPropertyCount() == 0
                    && bean.getValueInstantiator().canCreateUsingDefault()
                    && description.get().findAnySetterAccessor() == null && !of(type).isEmpty()
                    && !KotlinTypes.isObject(type)) ? new EmptyOnlyDeserializer(type, bean) : deserializer;
        }

    }

    static final class RejectingSerializer extends StdSerializer<Object> {

        private final Class<?> type;

        RejectingSerializer(Class<?> type) {
            super(Object.class);
            this.type = type;
        }

        @Override
        public void serialize(Object value, JsonGenerator generator, SerializationContext context) {
            if (equalsNewInstance(value)) {
                generator.writeStartObject(value);
                generator.writeEndObject();
                return;
            }
            context.reportBadDefinition(this.type,
                    this.type.getName() + " would lose its data: Jackson cannot read its fields " + names(this.type)
                            + ". "
                            + KotlinTypes.advice(this.type, "Use a record, or a class with getters",
                                    this.type.getName().startsWith("kotlin") ? KotlinTypes.SEALED_CLASS
                                            : KotlinTypes.DATA_CLASS));
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator generator, SerializationContext context,
                TypeSerializer types) {
            serialize(value, generator, context);
        }

    }

    /** A getter-only collection or atomic variable, which may have default content. */
    private static final class GetterOnlyProperty extends SettableBeanProperty.Delegating {

        /**
         * Whether all properties of the object are getter-only. If so, a collection that
         * cannot be filled is reported as an error, because no setter can restore its
         * data.
         */
        private final boolean alone;

        /** The field to fill if the getter returns a copy or an unmodifiable view. */
        private final @Nullable Field field;

        GetterOnlyProperty(SettableBeanProperty property, @Nullable Field field, boolean alone) {
            super(property);
            this.field = field;
            this.alone = alone;
        }

        @Override
        protected SettableBeanProperty withDelegate(SettableBeanProperty property) {
            return new GetterOnlyProperty(property, this.field, this.alone);
        }

        @Override
        public void deserializeAndSet(JsonParser parser, DeserializationContext context, Object owner) {
            set(context, owner, deserialize(parser, context));
        }

        @Override
        public void set(DeserializationContext context, Object owner, @Nullable Object content) {
            Object there = getMember().getValue(owner);
            boolean isCopy = there != getMember().getValue(owner);
            boolean filled = content == null || (!isCopy && isFilled(there, content))
                    || (this.field != null && isFilled(ReflectionUtils.getField(this.field, owner), content));
            if (!filled && this.alone) {
                context.reportBadDefinition(getType(), cannotSet(owner.getClass()));
            }
        }

        @Override
        public Object deserializeSetAndReturn(JsonParser parser, DeserializationContext context, Object owner) {
            deserializeAndSet(parser, context, owner);
            return owner;
        }

        @SuppressWarnings("unchecked")
        private static boolean isFilled(@Nullable Object there, Object content) {
            try {
                switch (there) {
                    case Map<?, ?> map -> {
                        map.clear();
                        ((Map<Object, Object>) map).putAll((Map<Object, Object>) content);
                    }
                    case Collection<?> all -> {
                        all.clear();
                        ((Collection<Object>) all).addAll((Collection<Object>) content);
                    }
                    case AtomicLong number -> number.set(((AtomicLong) content).get());
                    case AtomicInteger number -> number.set(((AtomicInteger) content).get());
                    case AtomicBoolean flag -> flag.set(((AtomicBoolean) content).get());
                    case null, default -> {
                        return false;
                    }
                }
                return true;
            }
            catch (UnsupportedOperationException ex) {
                return false;
            }
        }

    }

    /**
     * Rejects a JSON object that has properties. Scalars are allowed, because the class
     * may be created from a single value.
     */
    private static final class EmptyOnlyDeserializer extends ValueDeserializer<Object> {

        private final Class<?> type;

        private final BeanDeserializerBase bean;

        EmptyOnlyDeserializer(Class<?> type, BeanDeserializerBase bean) {
            this.type = type;
            this.bean = bean;
        }

        @Override
        public void resolve(DeserializationContext context) {
            this.bean.resolve(context);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            return (this.bean.createContextual(context, property) instanceof BeanDeserializerBase contextual)
                    ? new EmptyOnlyDeserializer(this.type, contextual) : this;
        }

        @Override
        public @Nullable Object deserialize(JsonParser parser, DeserializationContext context) {
            boolean something = parser.isExpectedStartObjectToken() && parser.nextToken() == JsonToken.PROPERTY_NAME;
            return something ? context.reportBadDefinition(this.type, cannotSet(this.type))
                    : this.bean.deserialize(parser, context);
        }

        @Override
        public @Nullable Object deserializeWithType(JsonParser parser, DeserializationContext context,
                TypeDeserializer types) {
            return this.bean.deserializeWithType(parser, context, types);
        }

    }

}
