package io.processhub.internal.json;

import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.StringJoiner;

import com.fasterxml.jackson.annotation.JsonFormat;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.ObjectReader;
import tools.jackson.databind.ObjectWriter;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.JsonNodeFeature;
import tools.jackson.databind.cfg.MutableConfigOverride;
import tools.jackson.databind.deser.DeserializationProblemHandler;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.util.RawValue;

import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * How a value travels, whether it is an argument, a state, a message or a reply: as JSON,
 * by a mapper of its own. How the application writes JSON says nothing about how members
 * of a cluster talk to each other. What is written can be read as the same value, or is
 * refused; what is shared within a JVM instead is the business of {@link SharedValues}.
 */
public final class ValueJson {

    /** Most bytes of what is sent, unless said otherwise: 10 MB. */
    public static final int DEFAULT_MAX_SIZE = 10 << 20;

    private static final int LARGEST = 1 << 30;

    private static final long MOST_BYTES_PER_CHAR = 3;

    private static final String OBJECTS = ValueJson.class.getName() + ".objects";

    /** Members trust each other: a number of any length that they have may travel. */
    private static final int LONGEST_NUMBER = 1_000_000;

    /**
     * Jackson's module for Kotlin, if the application has it: data classes cannot be read
     * without it.
     */
    private static final List<JacksonModule> KOTLIN = kotlin();

    /** Without modules of an application. */
    public static final ValueJson PLAIN = new ValueJson(List.of());

    private final JsonMapper mapper;

    private final boolean plain;

    private final int maxSize;

    private ValueJson(JsonMapper mapper, boolean plain, int maxSize) {
        this.mapper = mapper;
        this.plain = plain;
        this.maxSize = maxSize;
    }

    private ValueJson(List<JacksonModule> modules) {
        this(mapper(modules), modules.isEmpty(), DEFAULT_MAX_SIZE);
    }

    private static JsonMapper mapper(List<JacksonModule> modules) {
        return JsonMapper
            .builder(JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(LONGEST_NUMBER)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
                .build())
            .addModule(new ObjectKeys())
            .addModules(KOTLIN)
            .addHandler(new Unreadable())
            .addModule(new ValueModule())
            .addModules(modules)
            .withConfigOverride(InetAddress.class, ValueJson::asNumbers)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES)
            .build();
    }

    /**
     * How values of an application travel. What was learned of their types is shared by
     * all that have no modules.
     * @param modules those of the application, which win over all others
     */
    public static ValueJson of(Collection<JacksonModule> modules) {
        return modules.isEmpty() ? PLAIN : new ValueJson(List.copyOf(modules));
    }

    /**
     * The same with another limit for what is sent.
     * @param maxSize in bytes, 1 to 1 GB
     */
    public ValueJson withMaxSize(int maxSize) {
        if (maxSize < 1 || maxSize > LARGEST) {
            throw new IllegalArgumentException("max-message-size: " + maxSize + "B (expected: 1B to 1GB)");
        }
        return new ValueJson(this.mapper, this.plain, maxSize);
    }

    /**
     * JSON that is to be sent to other members.
     * @throws JacksonException if it is too large for that
     */
    public String sendable(String json) {
        boolean isSmall = json.length() * MOST_BYTES_PER_CHAR <= this.maxSize;
        int size = isSmall ? 0 : json.getBytes(StandardCharsets.UTF_8).length;
        if (size > this.maxSize) {
            throw new StreamConstraintsException(
                    size + " bytes (expected: at most " + this.maxSize + ", which is processhub.max-message-size)");
        }
        return json;
    }

    /** Jackson writes the name of a host, and does not look one up. */
    private static void asNumbers(MutableConfigOverride address) {
        address.setFormat(JsonFormat.Value.forShape(JsonFormat.Shape.NUMBER));
    }

    private static List<JacksonModule> kotlin() {
        return ServiceLoader.load(JacksonModule.class, ValueJson.class.getClassLoader())
            .stream()
            .filter((module) -> module.type().getName().startsWith("tools.jackson.module.kotlin."))
            .map(ServiceLoader.Provider::get)
            .toList();
    }

    /**
     * Whether values of one JVM may be shared instead. Only the application knows what
     * its own modules do to them.
     */
    public boolean areShared(@Nullable Object... values) {
        return this.plain ? SharedValues.areShared(values) : Arrays.stream(values).allMatch(Objects::isNull);
    }

    /**
     * Writes a value that is declared as a type.
     * @throws JacksonException if it cannot be JSON
     */
    public String write(@Nullable Object value, Type declared) {
        return writer(value, declared).writeValueAsString(content(value, declared));
    }

    /** The same as bytes. */
    byte[] bytes(@Nullable Object value, Type declared) {
        return writer(value, declared).writeValueAsBytes(content(value, declared));
    }

    /**
     * What is in a collection says of which kind it is, as it does alone. Jackson forgets
     * that if it is not declared what the collection has.
     */
    private @Nullable Object content(@Nullable Object value, Type declared) {
        if (declared instanceof Class<?> && value instanceof Collection<?> all && SealedKinds.areIn(all)) {
            return all.stream().map(this::alone).toList();
        }
        if (declared instanceof Class<?> && value instanceof Map<?, ?> map && SealedKinds.areIn(map.values())) {
            Map<Object, RawValue> content = new LinkedHashMap<>();
            map.forEach((key, one) -> content.put(key, alone(one)));
            return content;
        }
        return value;
    }

    private RawValue alone(@Nullable Object value) {
        return new RawValue(write(value, Object.class));
    }

    private ObjectWriter writer(@Nullable Object value, Type declared) {
        if (!(declared instanceof Class<?>)) {
            return this.mapper.writerFor(type(declared));
        }
        Class<?> base = (value == null || declared == value.getClass()) ? null : SealedKinds.base(value.getClass());
        return (base != null) ? this.mapper.writerFor(base) : this.mapper.writer();
    }

    /**
     * Writes values as an array, each as it would be written alone.
     * @throws JacksonException if one cannot be JSON
     */
    public String writeAll(@Nullable Object[] values, Type[] declared) {
        StringJoiner array = new StringJoiner(",", "[", "]");
        for (int i = 0; i < values.length; i++) {
            array.add(write(values[i], declared[i]));
        }
        return array.toString();
    }

    /**
     * Reads a value, perhaps of another version of its type: what the type lacks is
     * ignored, and what the JSON lacks is null, zero, or what the type makes of that.
     * @throws JacksonException if it does not fit the type
     */
    public @Nullable Object read(String json, Type type) {
        boolean isNull = this.plain && type == Object.class && json.equals("null");
        return (isNull || isNothing(type)) ? null : this.mapper.readValue(json, type(type));
    }

    /** The same from bytes. */
    public @Nullable Object read(byte[] json, Type type) {
        return isNothing(type) ? null : this.mapper.readValue(json, type(type));
    }

    /**
     * Reads what somebody has written by hand: nothing may be misspelt, and no number
     * missing.
     * @param objects whether objects were written instead, such as those in a map
     * @throws JacksonException if it does not fit the type
     */
    public @Nullable Object readStrictly(String json, Type type, boolean objects) {
        ObjectReader reader = this.mapper.readerFor(type(type)).withAttribute(OBJECTS, objects ? true : null);
        return reader
            .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .readValue(json);
    }

    /**
     * Reads the values of an array, each as one type.
     * @throws JacksonException if one does not fit its type
     */
    public @Nullable Object[] readAll(String json, Type[] types) {
        @Nullable Object[] values = new @Nullable Object[types.length];
        try (JsonParser parser = this.mapper.createParser(json)) {
            boolean more = parser.nextToken() == JsonToken.START_ARRAY;
            for (int i = 0; i < types.length; i++) {
                more = more && parser.nextToken() != JsonToken.END_ARRAY;
                values[i] = more ? element(types[i]).readValue(parser) : read("null", types[i]);
            }
        }
        return values;
    }

    /** More may come after it. */
    private ObjectReader element(Type type) {
        return this.mapper.readerFor(type(type)).without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);
    }

    /**
     * Text as a tree, which tells what is wrong with it.
     * @throws JacksonException if it is no JSON
     */
    public JsonNode tree(String json) {
        return this.mapper.readTree(json);
    }

    /** Looks at a type before there are values of it, which takes long the first time. */
    void prepare(Type type) {
        this.mapper.readerFor(type(type)).readTree(this.mapper.writerFor(type(type)).writeValueAsBytes(null));
    }

    private static boolean isNothing(Type type) {
        return type == void.class || type == Void.class;
    }

    private JavaType type(Type type) {
        return this.mapper.constructType(type);
    }

    /** Knows more than Jackson of what it cannot read. */
    private static final class Unreadable extends DeserializationProblemHandler {

        /** A constant is text, which has no room for its kind. */
        @Override
        public @Nullable JavaType handleMissingTypeId(DeserializationContext context, JavaType type,
                TypeIdResolver kinds, String message) {
            Class<?> kind = SealedKinds.ofConstant(type.getRawClass(), context.getParser().getValueAsString());
            return (kind != null) ? context.constructType(kind) : null;
        }

        /**
         * What an object computes is written with it, and nobody has misspelt it: other
         * than in JSON that somebody has written.
         */
        @Override
        public boolean handleUnknownProperty(DeserializationContext context, JsonParser parser,
                @Nullable ValueDeserializer<?> deserializer, Object owner, String name) {
            Class<?> type = (owner instanceof Class<?> known) ? known : owner.getClass();
            String capitalized = StringUtils.capitalize(name);
            boolean isComputed = context.getAttribute(OBJECTS) != null
                    && (ClassUtils.hasMethod(type, "get" + capitalized)
                            || ClassUtils.hasMethod(type, "is" + capitalized));
            if (isComputed) {
                parser.skipChildren();
            }
            return isComputed;
        }

        @Override
        public Object handleMissingInstantiator(DeserializationContext context, Class<?> type,
                @Nullable ValueInstantiator instantiator, JsonParser parser, String message) {
            if (KOTLIN.isEmpty() && KotlinDetector.isKotlinType(type)) {
                return context.reportBadDefinition(type,
                        type.getName() + " is a class of Kotlin's, and Jackson does not know these"
                                + " (expected: tools.jackson.module:jackson-module-kotlin on the class path)");
            }
            return (instantiator == null || !instantiator.canInstantiate())
                    ? context.reportBadDefinition(type, type.getName() + needs(type)) : NOT_HANDLED;
        }

        private static String needs(Class<?> type) {
            if (ClassUtils.isInnerClass(type)) {
                return " cannot be made without the object around it (expected: a static class)";
            }
            return Modifier.isAbstract(type.getModifiers())
                    ? " does not say of which class its values are (expected: a sealed interface, a class,"
                            + " or @JsonTypeInfo and @JsonSubTypes)"
                    : " cannot be made from JSON (expected: a record, or a class with a constructor without parameters,"
                            + " @JsonCreator, or @JsonDeserialize(builder = …), which Lombok's @Jacksonized adds)";
        }

    }

}
