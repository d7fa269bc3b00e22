package io.processhub.internal.support.json;

import java.io.ByteArrayOutputStream;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonFormat;
import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.exc.StreamConstraintsException;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.DatabindException;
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
 * The JSON codec for arguments, state, messages and replies. It has its own mapper, so
 * the application's JSON configuration does not affect communication between members. A
 * value is either written so that it can be read back unchanged, or rejected.
 * {@link SharedValues} determines which values skip serialization within a JVM.
 */
public final class ValueJson {

    /** The default maximum size of a value that is sent to another member: 10 MB. */
    public static final int DEFAULT_MAX_SIZE = 10 << 20;

    private static final int MAX_SIZE_LIMIT = 1 << 30;

    private static final long MAX_BYTES_PER_CHAR = 3;

    /**
     * Ends an array of arguments whose receiver must not ignore any property. Surplus
     * elements are never read.
     */
    private static final String WHOLE = ",\"@whole\"]";

    private static final String OBJECTS = ValueJson.class.getName() + ".objects";

    /**
     * The maximum length of a number in JSON. The limit is generous because members trust
     * each other.
     */
    private static final int MAX_NUMBER_LENGTH = 1_000_000;

    /**
     * Jackson's Kotlin module, if it is on the classpath. Data classes cannot be read
     * without it.
     */
    private static final List<JacksonModule> KOTLIN = kotlin();

    /** The codec for the hub's own types. It has none of the application's modules. */
    public static final ValueJson PLAIN = new ValueJson(List.of());

    private final JsonMapper mapper;

    /**
     * Writes stored values, and reads all that the hub has written; see
     * {@link StoredProperties}.
     */
    private final JsonMapper stored;

    private final LossCheck check;

    private final boolean plain;

    private final int maxSize;

    private ValueJson(ValueJson other, int maxSize) {
        this.mapper = other.mapper;
        this.stored = other.stored;
        this.check = other.check;
        this.plain = other.plain;
        this.maxSize = maxSize;
    }

    private ValueJson(List<JacksonModule> modules) {
        this.mapper = builder(modules).build();
        this.stored = StoredProperties.configure(builder(modules), this.mapper).build();
        this.check = new LossCheck(this.mapper, this.stored);
        this.plain = modules.isEmpty();
        this.maxSize = DEFAULT_MAX_SIZE;
    }

    private static JsonMapper.Builder builder(List<JacksonModule> modules) {
        return JsonMapper
            .builder(JsonFactory.builder()
                .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNumberLength(MAX_NUMBER_LENGTH)
                    .maxStringLength(Integer.MAX_VALUE)
                    .maxNameLength(Integer.MAX_VALUE)
                    .build())
                .build())
            .addModule(new ObjectKeys())
            .addModules(KOTLIN)
            .addHandler(new ProblemHandler())
            .addModule(new ValueModule())
            .addModules(modules)
            .withConfigOverride(InetAddress.class, ValueJson::asNumbers)
            .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
            .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
            .enable(MapperFeature.USE_GETTERS_AS_SETTERS)
            .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
            .enable(JsonNodeFeature.USE_BIG_DECIMAL_FOR_FLOATS)
            .disable(JsonNodeFeature.STRIP_TRAILING_BIGDECIMAL_ZEROES);
    }

    /**
     * Return a new codec for an application. A shared one would retain the application's
     * classes in its caches after a restart by DevTools.
     * @param modules the application's modules, which take precedence over all others
     */
    public static ValueJson of(Collection<JacksonModule> modules) {
        return new ValueJson(List.copyOf(modules));
    }

    /**
     * Return a copy of this codec with a different size limit.
     * @param maxSize the limit in bytes, from 1 byte to 1 GB
     */
    public ValueJson withMaxSize(int maxSize) {
        Values.check(maxSize >= 1 && maxSize <= MAX_SIZE_LIMIT, "max-message-size", maxSize + "B", "1B to 1GB");
        return new ValueJson(this, maxSize);
    }

    /**
     * Check that JSON is small enough to be sent to other members, and return it.
     * @throws JacksonException if it is too large
     */
    public String sendable(String json) {
        boolean isSmall = json.length() * MAX_BYTES_PER_CHAR <= this.maxSize;
        int size = isSmall ? 0 : json.getBytes(StandardCharsets.UTF_8).length;
        if (size > this.maxSize) {
            throw new StreamConstraintsException("the JSON is too large: " + size + " bytes (expected: at most "
                    + this.maxSize + ", which is processhub.max-message-size)");
        }
        return json;
    }

    /**
     * Write an {@link InetAddress} as its IP address. By default, Jackson writes the host
     * name, but does not resolve that name when reading.
     */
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
     * Return whether the values can be shared within a JVM instead of being serialized.
     * If the application has its own Jackson modules, only {@code null} is shared,
     * because a module may transform any value.
     */
    public boolean areShared(@Nullable Object... values) {
        return this.plain ? SharedValues.areShared(values) : Arrays.stream(values).allMatch(Objects::isNull);
    }

    /**
     * Return the type as which a reply is written. An enum constant is written as plain
     * text, because the caller may ask for its enum or for a string, unless that text
     * would be read as another constant.
     */
    public Type replyType(@Nullable Object value, Type declared) {
        if (!(value instanceof Enum && declared instanceof Class<?> type && type.isInterface())) {
            return declared;
        }
        try {
            return value.equals(read(text(this.mapper, value, Object.class), declared)) ? Object.class : declared;
        }
        catch (JacksonException ex) {
            return Object.class;
        }
    }

    /**
     * Serialize a reply, which the caller may read as another type.
     * @throws JacksonException if it cannot be serialized, or would lose data
     */
    public String writeReply(@Nullable Object value, Type declared) {
        String json = write(value, declared);
        return (value instanceof Enum<?> constant) ? appendEnumType(json, constant, tree(json)) : json;
    }

    /**
     * Deserialize the result of {@link #writeReply}.
     * @throws JacksonException if the JSON does not match the type
     */
    public @Nullable Object readReply(String json, Type type) {
        String id = enumType(json, type);
        return read((id != null) ? "[" + id + "," + json + "]" : json, type);
    }

    /**
     * A reader that declares a sealed type needs the type ID, but one that declares the
     * enum, a string or an object needs the plain text.
     */
    private static String appendEnumType(String json, Enum<?> constant, JsonNode written) {
        if (written.isContainer() || !SealedTypeIntrospector.isAmbiguous(constant, written.asString(""))) {
            return json;
        }
        return JsonTrailer.TYPE.append(json,
                SealedTypeIntrospector.id(constant.getDeclaringClass()).getBytes(StandardCharsets.UTF_8));
    }

    /** Return the appended type ID as JSON, if there is one and the type needs it. */
    private @Nullable String enumType(String json, Type type) {
        byte[] id = JsonTrailer.TYPE.read(json);
        return (id.length > 0 && id[0] != 0 && SealedTypeIntrospector.needsTypeId(type(type).getRawClass()))
                ? this.mapper.writeValueAsString(new String(id, StandardCharsets.UTF_8)) : null;
    }

    /**
     * Serialize a value of the given declared type.
     * @throws JacksonException if it cannot be serialized, or would lose data
     */
    public String write(@Nullable Object value, Type declared) {
        return checked(this.mapper, value, declared, text(this.mapper, value, declared));
    }

    private String checked(JsonMapper format, @Nullable Object value, Type declared, String json) {
        ValueComparison.Difference loss = (value != null) ? findLoss(format, value, declared, () -> json) : null;
        if (loss != null) {
            throw DatabindException.from((JsonParser) null, "value" + loss.path() + " " + loss.problem());
        }
        return json;
    }

    private ValueComparison.@Nullable Difference findLoss(JsonMapper format, Object value, Type declared,
            Supplier<String> json) {
        // Only the receiver knows the type of an Object, so check what its own class
        // would read.
        Type type = (declared == Object.class && !ValueLayout.isOfJdk(value.getClass())) ? value.getClass() : declared;
        if (isVoid(type) || this.plain && (SharedValues.isShared(value) || SharedValues.isLossless(type))) {
            return null;
        }
        try {
            return this.check.findLoss(value, json.get(), (current) -> text(format, current, declared),
                    (text) -> this.stored.readValue(text, type(type)),
                    new ValueComparison.Call(declared != Object.class,
                            (part) -> (part == value) ? null : KotlinTypes.lacksArguments(declared, part)
                                    ? new ValueComparison.Difference("", KotlinTypes.NOTHING)
                                    : findLoss(format, part, Object.class, () -> text(format, part, Object.class))));
        }
        catch (JacksonException ex) {
            // The receiver may declare another type, and reports JSON that it cannot
            // read.
            return null;
        }
    }

    /** Return whether Jackson can write a value at all, even if only in part. */
    public boolean isWritable(@Nullable Object value, Type declared) {
        try {
            text(this.mapper, value, declared);
            return true;
        }
        catch (JacksonException ex) {
            return false;
        }
    }

    private String text(JsonMapper format, @Nullable Object value, Type declared) {
        return writer(format, value, declared).writeValueAsString(content(value, declared));
    }

    /** Serialize a state, without the check against loss. */
    byte[] bytes(@Nullable Object value, Type declared) {
        return writer(this.stored, value, declared).writeValueAsBytes(content(value, declared));
    }

    /** Serialize a state through a decorator of the generator. */
    byte[] bytes(Object value, Type declared, UnaryOperator<JsonGenerator> decorator) {
        ObjectWriter writer = writer(this.stored, value, declared);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (JsonGenerator generator = decorator.apply(writer.createGenerator(out))) {
            writer.writeValue(generator, content(value, declared));
        }
        return out.toByteArray();
    }

    /**
     * Serialize the elements of a raw collection or map individually, so that they retain
     * their type IDs. Jackson omits them if the element type is not declared.
     */
    private @Nullable Object content(@Nullable Object value, Type declared) {
        if (declared instanceof Class<?> && value instanceof Collection<?> all
                && SealedTypeIntrospector.containsTypeIds(all)) {
            return all.stream().map(this::writeElement).toList();
        }
        if (declared instanceof Class<?> && value instanceof Map<?, ?> map
                && SealedTypeIntrospector.containsTypeIds(map.values())) {
            Map<Object, RawValue> content = new LinkedHashMap<>();
            map.forEach((key, one) -> content.put(key, writeElement(one)));
            return content;
        }
        return value;
    }

    private RawValue writeElement(@Nullable Object value) {
        return new RawValue(text(this.mapper, value, Object.class));
    }

    private ObjectWriter writer(JsonMapper format, @Nullable Object value, Type declared) {
        return UntypedNumbers.configure(typedWriter(format, value, declared), value, type(declared));
    }

    private ObjectWriter typedWriter(JsonMapper format, @Nullable Object value, Type declared) {
        if (!(declared instanceof Class<?>)) {
            return format.writerFor(type(declared));
        }
        if (value instanceof Enum<?> constant && declared instanceof Class<?> type && type.isInterface()
                && SealedTypeIntrospector.needsTypeId(type, constant, format.valueToTree(constant).asString(""))) {
            return format.writerFor(type);
        }
        Class<?> base = (value == null || declared == value.getClass()) ? null
                : SealedTypeIntrospector.base(value.getClass());
        return (base != null) ? format.writerFor(base) : format.writer();
    }

    /**
     * Serialize values as a JSON array, with the same checks as {@link #write}.
     * @throws JacksonException if a value cannot be serialized
     */
    public String writeAll(@Nullable Object[] values, Type[] declared) {
        String json = writeAll(values, declared, this::writeArgument);
        return (values.length == 1 && declared[0] == Object.class && values[0] instanceof Enum<?> constant)
                ? appendEnumType(json, constant, tree(json).path(0)) : json;
    }

    /**
     * An idempotency key is bound to the JSON of its arguments. Earlier versions wrote
     * some generic subtypes without their type arguments, so that form takes precedence
     * wherever it arrives as the same value.
     */
    private String writeArgument(@Nullable Object value, Type declared) {
        ObjectWriter writer = writer(this.mapper, value, declared);
        Object content = content(value, declared);
        AtomicBoolean specialized = new AtomicBoolean();
        String json = checked(this.mapper, value, declared,
                writer.withAttribute(GenericSubtypes.USED, specialized).writeValueAsString(content));
        if (!specialized.get()) {
            return json;
        }
        try {
            String erased = writer.withAttribute(GenericSubtypes.ERASE, true).writeValueAsString(content);
            return (erased.equals(json) || arrival(erased, declared).equals(arrival(json, declared))) ? erased : json;
        }
        catch (OutOfMemoryError ex) {
            // A retry must choose the same form.
            throw ex;
        }
        catch (RuntimeException | Error ex) {
            // Without its type ID, the content may be read as a defaultImpl that throws.
            return json;
        }
    }

    /** Describe the value that JSON is read as, whatever the order of its sets. */
    private String arrival(String json, Type declared) {
        return CanonicalArguments.canonical(tree(text(this.mapper, read(json, declared), declared)), true);
    }

    /** Serialize the arguments of a stored message, which omit computed values. */
    public String writeAllStored(@Nullable Object[] values, Type[] declared) {
        return writeAll(values, declared,
                (value, type) -> checked(this.stored, value, type, text(this.stored, value, type)));
    }

    private static String writeAll(@Nullable Object[] values, Type[] declared,
            BiFunction<@Nullable Object, Type, String> writer) {
        boolean whole = values.length == 1 && declared[0] == Object.class && containsSubclass(values[0]);
        StringJoiner array = new StringJoiner(",", "[", whole ? WHOLE : "]");
        for (int i = 0; i < values.length; i++) {
            array.add(writer.apply(values[i], declared[i]));
        }
        return array.toString();
    }

    /**
     * The receiver of {@code tell} or {@code ask} may declare a superclass, which the
     * sender cannot know.
     */
    private static boolean containsSubclass(@Nullable Object value) {
        return switch (value) {
            case null -> false;
            case Collection<?> all -> all.stream().anyMatch(ValueJson::containsSubclass);
            case Map<?, ?> map -> containsSubclass(map.values());
            default -> !ValueLayout.isOfJdk(value.getClass()) && !ValueLayout.isOfJdk(value.getClass().getSuperclass());
        };
    }

    /**
     * Deserialize a value, which may have been written from another version of its type.
     * An unknown property is ignored, and a missing one is {@code null} or zero. An
     * object that has both is rejected, because a field may have been renamed.
     * @throws JacksonException if the JSON does not match the type
     */
    public @Nullable Object read(String json, Type type) {
        boolean isNull = this.plain && type == Object.class && json.equals("null");
        return (isNull || isVoid(type)) ? null
                : this.check.read((reader) -> reader.readValue(json), type(type), () -> tree(json), (_, _) -> false);
    }

    /** Deserialize a value, ignoring unknown properties even if they seem renamed. */
    public @Nullable Object readLeniently(String json, Type type) {
        return this.stored.readValue(json, type(type));
    }

    /** Deserialize a value from bytes, ignoring unknown properties. */
    public @Nullable Object read(byte[] json, Type type) {
        return isVoid(type) ? null : this.stored.readValue(json, type(type));
    }

    /**
     * Deserialize a value, and report the properties that its classes do not have.
     * @param exact whether to reject a fraction for an integer type, instead of
     * truncating it
     * @param nulls receives the names of the unknown properties that are null
     */
    @Nullable Object read(byte[] json, Type type, boolean exact, BiConsumer<Class<?>, String> unknown, Set<String> nulls) {
        return this.check.read((reader) -> (exact ? reader.without(DeserializationFeature.ACCEPT_FLOAT_AS_INT) : reader)
            .readValue(json), type(type), () -> this.mapper.readTree(json), unknown, nulls);
    }

    /** Return whether a property may be part of a type's own data. */
    boolean mayWrite(Class<?> type, String property) {
        return type == Object.class || Map.class.isAssignableFrom(type) || JsonNode.class.isAssignableFrom(type)
                || this.check.writes(type, property) || Arrays.stream(type.getDeclaredMethods())
                    .anyMatch((method) -> method.isAnnotationPresent(JsonAnyGetter.class));
    }

    DeserializationContext deserializationContext() {
        return this.stored._deserializationContext();
    }

    LossCheck check() {
        return this.check;
    }

    /**
     * Deserialize user-written input, rejecting unknown properties and missing
     * primitives.
     * @param objects whether the JSON was generated from objects, such as the values of a
     * map, and may therefore contain computed properties
     * @throws JacksonException if the JSON does not match the type
     */
    public @Nullable Object readStrictly(String json, Type type, boolean objects) {
        ObjectReader reader = this.mapper.readerFor(type(type)).withAttribute(OBJECTS, objects ? true : null);
        return reader
            .with(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES, DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
            .readValue(json);
    }

    /**
     * Deserialize the elements of a JSON array, each to its corresponding type.
     * @param waits decides whether to reject an added property, given its class and name,
     * unless that class ignores unknown ones. If it is {@code null}, none is rejected.
     * @throws JacksonException if an element does not match its type
     */
    public @Nullable Object[] readAll(String json, Type[] types, @Nullable BiPredicate<Class<?>, String> waits) {
        String id = (types.length == 1) ? enumType(json, types[0]) : null;
        if (id != null) {
            return readAll("[[" + id + "," + tree(json).path(0) + "]]", types, waits);
        }
        @Nullable Object[] values = new @Nullable Object[types.length];
        try (JsonParser parser = this.mapper.createParser(json)) {
            boolean more = parser.nextToken() == JsonToken.START_ARRAY;
            for (int i = 0; i < types.length; i++) {
                int index = i;
                JavaType type = type(types[i]);
                BiPredicate<Class<?>, String> required = (owner, name) -> json.endsWith(WHOLE) || waits != null
                        && !this.check.isIgnored(tree(json).path(index), type, owner, name) && waits.test(owner, name);
                more = more && parser.nextToken() != JsonToken.END_ARRAY;
                values[i] = more ? this.check.read((reader) -> reader
                    .without(DeserializationFeature.FAIL_ON_TRAILING_TOKENS, DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                    .readValue(parser), type, () -> tree(json).path(index), required) : read("null", types[i]);
            }
        }
        return values;
    }

    /**
     * Parse JSON into a tree, for use in error messages.
     * @throws JacksonException if the text is not valid JSON
     */
    public JsonNode tree(String json) {
        return this.mapper.readTree(json);
    }

    /** Parse JSON into a tree that is written with the same values. */
    JsonNode exactTree(byte[] json) {
        try (JsonParser parser = new JsonParserDelegate(this.mapper.createParser(json)) {

            // Makes Jackson use a double, because a BigDecimal has no negative zero.
            @Override
            public boolean isNaN() {
                return getString().equals("-0.0");
            }

            @Override
            public BigDecimal getDecimalValue() {
                return new NumberNotation.Literal(getString());
            }

        }) {
            return this.mapper.readTree(parser);
        }
    }

    /** Introspect a type in advance, because its first use is slow. */
    void prepare(Type type) {
        this.stored.readerFor(type(type)).readTree(this.stored.writerFor(type(type)).writeValueAsBytes(null));
    }

    private static boolean isVoid(Type type) {
        return type == void.class || type == Void.class;
    }

    private JavaType type(Type type) {
        return this.mapper.constructType(type);
    }

    /** Recovers from some deserialization problems, and explains others more clearly. */
    private static final class ProblemHandler extends DeserializationProblemHandler {

        /**
         * Determine the subtype of a sealed type if the value is an enum constant. A
         * constant is written as a plain string, so it has no type ID.
         */
        @Override
        public @Nullable JavaType handleMissingTypeId(DeserializationContext context, JavaType type,
                TypeIdResolver kinds, String message) {
            Class<?> kind = SealedTypeIntrospector.ofConstant(type.getRawClass(),
                    context.getParser().getValueAsString());
            return (kind != null) ? context.constructType(kind) : null;
        }

        @Override
        public @Nullable JavaType handleUnknownTypeId(DeserializationContext context, JavaType type, String id,
                TypeIdResolver kinds, String message) {
            Class<?> kind = SealedTypeIntrospector.ofFormerName(type.getRawClass(), id);
            return (kind != null) ? context.constructSpecializedType(type, kind) : null;
        }

        /**
         * Skip a computed property in JSON that was generated from an object. Unlike an
         * unknown property in user-written JSON, it is not a spelling mistake.
         */
        @Override
        public boolean handleUnknownProperty(DeserializationContext context, JsonParser parser,
                @Nullable ValueDeserializer<?> deserializer, Object owner, String name) {
            Class<?> type = (owner instanceof Class<?> known) ? known : owner.getClass();
            if (context.getAttribute(LossCheck.class) instanceof LossCheck.Unread unread) {
                if (parser.hasToken(JsonToken.VALUE_NULL)) {
                    unread.nulls().add(name);
                }
                else {
                    unread.properties().add(Map.entry(type, name));
                }
            }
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
                        type.getName() + " is a Kotlin class, which Jackson cannot read without its Kotlin module"
                                + ". Add tools.jackson.module:jackson-module-kotlin to the class path");
            }
            return (instantiator == null || !instantiator.canInstantiate())
                    ? context.reportBadDefinition(type, type.getName() + needs(type)) : NOT_HANDLED;
        }

        private static String needs(Class<?> type) {
            if (KotlinDetector.isKotlinType(type)) {
                return Modifier.isAbstract(type.getModifiers())
                        ? " is abstract and has no type information. " + KotlinTypes.SEALED_CLASS
                        : " cannot be created from JSON. " + KotlinTypes.DATA_CLASS;
            }
            if (ClassUtils.isInnerClass(type)) {
                return " cannot be created without an enclosing instance. Make the class static";
            }
            return Modifier.isAbstract(type.getModifiers())
                    ? " is abstract and has no type information. Use a sealed interface or a concrete class,"
                            + " or add @JsonTypeInfo and @JsonSubTypes"
                    : " cannot be created from JSON. Use a record, or add a no-argument constructor, @JsonCreator"
                            + " or @JsonDeserialize(builder = …). For a Lombok builder, add @Jacksonized";
        }

    }

}
