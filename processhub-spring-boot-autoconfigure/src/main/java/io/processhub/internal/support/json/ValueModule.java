package io.processhub.internal.support.json;

import java.io.File;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.FileSystems;
import java.nio.file.Path;
import java.sql.Timestamp;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.LinkedHashSet;
import java.util.Set;

import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.jdk.JDKFromStringDeserializer;
import tools.jackson.databind.deser.std.FromStringDeserializer;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.StdSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.format.datetime.standard.DurationFormatterUtils;
import org.springframework.util.unit.DataSize;

/** Overrides Jackson's defaults where they would not preserve a value. */
final class ValueModule extends SimpleModule {

    ValueModule() {
        // Use a unique name: Jackson registers only one of two modules with the same
        // name, and an application may give its modules any name.
        super(ValueModule.class.getName());
        addAbstractTypeMapping(Set.class, LinkedHashSet.class);
        addDeserializer(Duration.class, new AnyDuration());
        addDeserializer(Number.class, new UntypedNumbers());
        addSerializer(new ToStringSerializer(DataSize.class));
        addDeserializer(DataSize.class, new AnySize());
        addSerializer(Timestamp.class, new ExactTimestamp());
        addDeserializer(Timestamp.class, new AnyTimestamp());
        addSerializer(File.class, new ToStringSerializer(File.class));
        addSerializer(Path.class, new ExactPath());
        addSerializer(InetSocketAddress.class, new ExactSocketAddress());
        addDeserializer(InetSocketAddress.class, new AnySocketAddress());
        setSerializerModifier(new LossySerializationGuard.Writing());
        setDeserializerModifier(new LossySerializationGuard.Reading());
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.addTypeModifier(new TypeBounds());
        context.addSerializerModifier(new GenericSubtypes.Writing());
        context.addSerializerModifier(new UntypedNumbers.Writing());
        context.addDeserializerModifier(new UntypedNumbers.Reading());
        context.addSerializerModifier(new KotlinTypes.Writing());
        context.addDeserializerModifier(new KotlinTypes.Reading());
        context.appendAnnotationIntrospector(new AmbiguousConstants());
        context.appendAnnotationIntrospector(new SealedTypeIntrospector());
    }

    /** Reads durations in the formats that {@code application.yml} accepts. */
    private static final class AnyDuration extends ValueDeserializer<Duration> {

        @Override
        public @Nullable Duration deserialize(JsonParser parser, DeserializationContext context) {
            String text = parser.getValueAsString("");
            try {
                return DurationFormatterUtils.detectAndParse(text);
            }
            catch (IllegalArgumentException ex) {
                return (Duration) context.handleWeirdStringValue(Duration.class, text, "not a duration");
            }
        }

    }

    /** Reads data sizes in the formats that {@code application.yml} accepts. */
    private static final class AnySize extends FromStringDeserializer<DataSize> {

        AnySize() {
            super(DataSize.class);
        }

        @Override
        protected DataSize _deserialize(String text, DeserializationContext context) {
            return DataSize.parse(text);
        }

    }

    /** Preserves nanoseconds. By default, Jackson writes only milliseconds. */
    private static final class ExactTimestamp extends StdSerializer<Timestamp> {

        ExactTimestamp() {
            super(Timestamp.class);
        }

        @Override
        public void serialize(Timestamp value, JsonGenerator generator, SerializationContext context) {
            generator.writeString(value.toInstant().toString());
        }

    }

    /**
     * Preserves relative paths. By default, Jackson writes the absolute path on this
     * member, which may be wrong on another member.
     */
    private static final class ExactPath extends StdSerializer<Path> {

        ExactPath() {
            super(Path.class);
        }

        @Override
        public void serialize(Path value, JsonGenerator generator, SerializationContext context) {
            String text = value.toString();
            boolean isText = !value.isAbsolute() && value.getFileSystem() == FileSystems.getDefault()
                    && !text.contains(":");
            generator.writeString(isText ? text : value.toUri().toString());
        }

        @Override
        public void serializeWithType(Path value, JsonGenerator generator, SerializationContext context,
                TypeSerializer types) {
            serialize(value, generator, context);
        }

    }

    /**
     * Writes a socket address with its IP address instead of its host name, in the same
     * way as an {@link InetAddress}.
     */
    private static final class ExactSocketAddress extends StdSerializer<InetSocketAddress> {

        ExactSocketAddress() {
            super(InetSocketAddress.class);
        }

        @Override
        public void serialize(InetSocketAddress value, JsonGenerator generator, SerializationContext context) {
            String host = value.isUnresolved() ? value.getHostString() : value.getAddress().getHostAddress();
            generator.writeString((host.contains(":") ? "[" + host + "]" : host) + ":" + value.getPort());
        }

    }

    /**
     * Reads a socket address and resolves it if its host is an IP address. Jackson leaves
     * every socket address unresolved, so it could not be used to connect.
     */
    private static final class AnySocketAddress extends ValueDeserializer<InetSocketAddress> {

        private final ValueDeserializer<?> ofJackson = JDKFromStringDeserializer
            .findDeserializer(InetSocketAddress.class);

        @Override
        public @Nullable InetSocketAddress deserialize(JsonParser parser, DeserializationContext context) {
            InetSocketAddress address = (InetSocketAddress) this.ofJackson.deserialize(parser, context);
            if (address == null) {
                return null;
            }
            String host = address.getHostString().replaceAll("[\\[\\]]", "");
            try {
                return new InetSocketAddress(InetAddress.ofLiteral(host), address.getPort());
            }
            catch (IllegalArgumentException ex) {
                return address;
            }
        }

    }

    private static final class AnyTimestamp extends ValueDeserializer<Timestamp> {

        @Override
        public Timestamp deserialize(JsonParser parser, DeserializationContext context) {
            String text = parser.getValueAsString("");
            try {
                return Timestamp.from(Instant.parse(text));
            }
            catch (DateTimeParseException ex) {
                return Timestamp.from(context.parseDate(text).toInstant());
            }
        }

    }

}
