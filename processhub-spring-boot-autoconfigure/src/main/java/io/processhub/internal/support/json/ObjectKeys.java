package io.processhub.internal.support.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.InaccessibleObjectException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonCreator;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.deser.KeyDeserializers;
import tools.jackson.databind.deser.jdk.JDKKeyDeserializers;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;
import tools.jackson.databind.ser.std.StdSerializer;

/**
 * Supports records and other objects as map keys. By default, Jackson writes a key's
 * {@code toString()} value and creates the key from that string. If this would not
 * produce an equal key, as for a record that prints {@code Isin[code=x]}, the key is
 * written as JSON inside the string instead.
 */
final class ObjectKeys extends SimpleModule {

    ObjectKeys() {
        super(ObjectKeys.class.getName());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addSerializerModifier(new Writing());
        context.addKeyDeserializers(new Reading());
    }

    private static final class Writing extends ValueSerializerModifier {

        @Override
        public ValueSerializer<?> modifyKeySerializer(SerializationConfig config, JavaType type,
                BeanDescription.Supplier description, ValueSerializer<?> serializer) {
            return (serializer instanceof JDKKeySerializers.Default && isObject(type))
                    ? new ObjectKey(type.getRawClass()) : serializer;
        }

    }

    /**
     * Return whether keys of this type may have to be written as JSON. JDK types and
     * enums do not, because their string form is sufficient.
     */
    private static boolean isObject(JavaType type) {
        return !type.isEnumType() && !type.isContainerType() && !type.isReferenceType() && !type.isPrimitive()
                && !type.getRawClass().getName().startsWith("java.");
    }

    private static final class ObjectKey extends StdSerializer<Object> {

        private final @Nullable Executable ofText;

        ObjectKey(Class<?> type) {
            super(Object.class);
            this.ofText = ofText(type);
        }

        /**
         * Return the constructor or factory method with which Jackson reads a key, if
         * any.
         */
        private static @Nullable Executable ofText(Class<?> type) {
            Stream<Method> factories = Arrays.stream(type.getDeclaredMethods())
                .filter((method) -> Modifier.isStatic(method.getModifiers()) && method.getReturnType() == type
                        && (method.getName().matches("valueOf|fromString")
                                || method.isAnnotationPresent(JsonCreator.class)));
            return Stream.concat(Arrays.stream(type.getDeclaredConstructors()), factories)
                .filter((maker) -> Arrays.equals(maker.getParameterTypes(), new Class<?>[] { String.class }))
                .findFirst()
                .orElse(null);
        }

        @Override
        public void serialize(Object key, JsonGenerator generator, SerializationContext context) {
            String text = key.toString();
            if (text.startsWith("{") || !key.equals(read(text))) {
                JsonNode content = context.valueToTree(key);
                text = content.isObject() ? content.toString() : text;
            }
            generator.writeName(text);
        }

        private @Nullable Object read(String text) {
            try {
                if (this.ofText != null) {
                    this.ofText.setAccessible(true);
                }
                return switch (this.ofText) {
                    case Constructor<?> constructor -> constructor.newInstance(text);
                    case Method factory -> factory.invoke(null, text);
                    case null -> null;
                };
            }
            catch (ReflectiveOperationException | InaccessibleObjectException ex) {
                return null;
            }
        }

    }

    private static final class Reading implements KeyDeserializers {

        @Override
        public @Nullable KeyDeserializer findKeyDeserializer(JavaType type, DeserializationConfig config,
                BeanDescription.Supplier description) {
            boolean saysHow = description.get().findJsonKeyAccessor() != null
                    || description.get().findJsonValueAccessor() != null;
            return (isObject(type) && !saysHow) ? new AnyKey(type) : null;
        }

    }

    private static final class AnyKey extends KeyDeserializer {

        private final JavaType type;

        AnyKey(JavaType type) {
            this.type = type;
        }

        @Override
        public @Nullable Object deserializeKey(String key, DeserializationContext context) {
            if (key.startsWith("{")) {
                try (JsonParser parser = context.tokenStreamFactory().createParser(context, key)) {
                    parser.nextToken();
                    return context.readValue(parser, this.type);
                }
            }
            KeyDeserializer ofText = JDKKeyDeserializers.findStringBasedKeyDeserializer(context, this.type);
            return (ofText != null) ? ofText.deserializeKey(key, context) : context.handleWeirdKey(
                    this.type.getRawClass(), key,
                    "the key's class has no constructor that accepts this string. Add a String constructor, or use "
                            + "@JsonKey");
        }

    }

}
