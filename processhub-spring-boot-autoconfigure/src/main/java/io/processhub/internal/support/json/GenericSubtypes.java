package io.processhub.internal.support.json;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KClassifier;
import kotlin.reflect.KType;
import kotlin.reflect.KTypeParameter;
import kotlin.reflect.full.KClasses;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.jsontype.impl.StdTypeResolverBuilder;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.DelegatingSerializer;
import tools.jackson.databind.type.TypeFactory;

import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * Gives the subtypes of a generic sealed type their type arguments, so that their content
 * is written as it is read. Jackson ignores the arguments when it writes a root value,
 * and cannot derive them for a Kotlin subtype such as {@code Left<L> : Either<L,
 * Nothing>}, whose JVM signature has none.
 */
final class GenericSubtypes extends StdTypeResolverBuilder {

    /** The writer attribute that makes it ignore the type arguments. */
    static final String ERASE = GenericSubtypes.class.getName() + ".erase";

    /**
     * The writer attribute with an {@link AtomicBoolean}, which is set if the writer has
     * used any type arguments.
     */
    static final String USED = GenericSubtypes.class.getName() + ".used";

    @Override
    protected TypeIdResolver idResolver(DatabindContext context, JavaType base, PolymorphicTypeValidator validator,
            Collection<NamedType> subtypes, boolean writing, boolean reading) {
        return new Resolver(super.idResolver(context, base, validator, subtypes, writing, reading), base);
    }

    /** Return the serializer that writes the properties of a class. */
    static ValueSerializer<?> unwrap(ValueSerializer<?> serializer) {
        return (serializer instanceof SubtypeSerializer subtype) ? subtype.getDelegatee() : serializer;
    }

    /**
     * Return whether a subtype has a type parameter that no declaration of its sealed
     * type determines, as {@code Failed<E> : Outcome<Nothing>} has.
     */
    static boolean hasOwnParameter(Class<?> type) {
        Class<?> base = SealedTypeIntrospector.base(type);
        return base != null && base.getTypeParameters().length > 0 && needsKotlinMetadata(base, type)
                && Kotlin.hasOwnParameter(type);
    }

    private static boolean needsKotlinMetadata(Class<?> base, Class<?> type) {
        return type.getTypeParameters().length > 0 && KotlinDetector.isKotlinReflectPresent()
                && KotlinDetector.isKotlinType(type)
                && ResolvableType.forClass(type).as(base).getType() instanceof Class<?>;
    }

    static final class Writing extends ValueSerializerModifier {

        @Override
        public ValueSerializer<?> modifySerializer(SerializationConfig config, BeanDescription.Supplier description,
                ValueSerializer<?> serializer) {
            Class<?> type = description.getBeanClass();
            return (serializer instanceof BeanSerializerBase && type.getTypeParameters().length > 0
                    && SealedTypeIntrospector.base(type) != null)
                            ? new SubtypeSerializer(serializer, description.getType()) : serializer;
        }

    }

    private static final class SubtypeSerializer extends DelegatingSerializer {

        private final JavaType type;

        SubtypeSerializer(ValueSerializer<?> properties, JavaType type) {
            super(properties);
            this.type = type;
        }

        @Override
        protected ValueSerializer<Object> newDelegatingInstance(ValueSerializer<?> properties) {
            return new SubtypeSerializer(properties, this.type);
        }

        /** The superclass fails if the format changes nothing. */
        @Override
        public @Nullable ValueSerializer<?> withFormatOverrides(SerializationConfig config, JsonFormat.Value format) {
            ValueSerializer<?> formatted = this._delegatee.withFormatOverrides(config, format);
            return (formatted != null) ? newDelegatingInstance(formatted) : null;
        }

        @Override
        public void serializeWithType(Object value, JsonGenerator generator, SerializationContext context,
                TypeSerializer types) {
            JavaType actual = (types.getTypeIdResolver() instanceof Resolver resolver)
                    ? resolver.specialize(context.getTypeFactory(), this.type) : this.type;
            ValueSerializer<Object> serializer = this._delegatee;
            if (!actual.equals(this.type) && context.getAttribute(ERASE) == null
                    && context.findPrimaryPropertySerializer(actual, null) instanceof SubtypeSerializer other) {
                serializer = other._delegatee;
                if (context.getAttribute(USED) instanceof AtomicBoolean used) {
                    used.set(true);
                }
            }
            serializer.serializeWithType(value, generator, context, types);
        }

    }

    private static final class Resolver implements TypeIdResolver {

        private final TypeIdResolver names;

        private final JavaType base;

        private final Map<Class<?>, JavaType> subtypes = new ConcurrentHashMap<>();

        Resolver(TypeIdResolver names, JavaType base) {
            this.names = names;
            this.base = base;
        }

        JavaType specialize(TypeFactory factory, JavaType subtype) {
            return this.subtypes.computeIfAbsent(subtype.getRawClass(), (type) -> {
                try {
                    return this.base.hasGenericTypes() && needsKotlinMetadata(this.base.getRawClass(), type)
                            ? Kotlin.specialize(factory, this.base, type)
                            : TypeBounds.apply(factory.constructSpecializedType(this.base, type, true));
                }
                catch (IllegalArgumentException ex) {
                    // The declared arguments do not fit, which the receiver reports.
                    return subtype;
                }
            });
        }

        @Override
        public @Nullable JavaType typeFromId(DatabindContext context, String id) {
            JavaType type = this.names.typeFromId(context, id);
            return (type != null && (TypeBounds.isBounded(type.getRawClass())
                    || needsKotlinMetadata(this.base.getRawClass(), type.getRawClass())))
                            ? specialize(context.getTypeFactory(), type) : type;
        }

        @Override
        public void init(JavaType type) {
            this.names.init(type);
        }

        @Override
        public String idFromValue(DatabindContext context, Object value) {
            return this.names.idFromValue(context, value);
        }

        @Override
        public String idFromValueAndType(DatabindContext context, Object value, Class<?> type) {
            return this.names.idFromValueAndType(context, value, type);
        }

        @Override
        public String idFromBaseType(DatabindContext context) {
            return this.names.idFromBaseType(context);
        }

        @Override
        public String getDescForKnownTypeIds() {
            return this.names.getDescForKnownTypeIds();
        }

        @Override
        public JsonTypeInfo.Id getMechanism() {
            return this.names.getMechanism();
        }

    }

    /** Inner class that avoids a hard dependency on kotlin-reflect. */
    private static final class Kotlin {

        static boolean hasOwnParameter(Class<?> subtype) {
            KClass<?> type = JvmClassMappingKt.getKotlinClass(subtype);
            return !type.getSupertypes()
                .stream()
                .flatMap(Kotlin::classifiers)
                .toList()
                .containsAll(type.getTypeParameters());
        }

        private static Stream<KClassifier> classifiers(@Nullable KType type) {
            return (type == null) ? Stream.empty() : Stream.concat(Stream.ofNullable(type.getClassifier()),
                    type.getArguments().stream().flatMap((argument) -> classifiers(argument.getType())));
        }

        static JavaType specialize(TypeFactory factory, JavaType base, Class<?> subtype) {
            KClass<?> type = JvmClassMappingKt.getKotlinClass(subtype);
            Map<KClassifier, JavaType> arguments = new HashMap<>();
            KClasses.getAllSupertypes(type)
                .stream()
                .filter((one) -> JvmClassMappingKt.getKotlinClass(base.getRawClass()).equals(one.getClassifier()))
                .forEach((one) -> bind(one, base, arguments));
            return factory.constructParametricType(subtype,
                    type.getTypeParameters()
                        .stream()
                        .map((parameter) -> arguments.getOrDefault(parameter, TypeFactory.unknownType()))
                        .toArray(JavaType[]::new));
        }

        private static void bind(@Nullable KType declared, @Nullable JavaType actual,
                Map<KClassifier, JavaType> arguments) {
            if (declared == null || actual == null) {
                return;
            }
            if (declared.getClassifier() instanceof KTypeParameter parameter) {
                arguments.put(parameter, actual);
            }
            // Kotlin's variance allows a declaration of a supertype, with other
            // parameters.
            if (declared.getArguments().size() == actual.containedTypeCount()) {
                for (int i = 0; i < actual.containedTypeCount(); i++) {
                    bind(declared.getArguments().get(i).getType(), actual.containedType(i), arguments);
                }
            }
        }

    }

}
