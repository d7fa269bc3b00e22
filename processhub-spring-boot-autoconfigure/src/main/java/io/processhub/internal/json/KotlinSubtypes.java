package io.processhub.internal.json;

import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KClassifier;
import kotlin.reflect.KType;
import kotlin.reflect.KTypeParameter;
import kotlin.reflect.full.KClasses;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.impl.StdTypeResolverBuilder;

/**
 * Derives the type arguments of a generic sealed type's subtypes from Kotlin's metadata.
 * For a subtype such as {@code Left<L> : Either<L, Nothing>}, the JVM's signature has
 * none. Must be used only if kotlin-reflect is on the class path.
 */
final class KotlinSubtypes extends StdTypeResolverBuilder {

    @Override
    protected TypeIdResolver idResolver(DatabindContext context, JavaType base, PolymorphicTypeValidator validator,
            Collection<NamedType> subtypes, boolean writing, boolean reading) {
        return new Resolver(super.idResolver(context, base, validator, subtypes, writing, reading), base);
    }

    /**
     * Return the subtype unchanged if an argument is unknown, so that Jackson rejects it.
     */
    private static JavaType specialize(DatabindContext context, JavaType base, JavaType subtype) {
        KClass<?> type = JvmClassMappingKt.getKotlinClass(subtype.getRawClass());
        Map<KClassifier, JavaType> arguments = new HashMap<>();
        KClasses.getAllSupertypes(type)
            .stream()
            .filter((one) -> JvmClassMappingKt.getKotlinClass(base.getRawClass()).equals(one.getClassifier()))
            .forEach((one) -> bind(one, base, arguments));
        return !arguments.keySet().containsAll(type.getTypeParameters()) ? subtype
                : context.getTypeFactory()
                    .constructParametricType(subtype.getRawClass(),
                            type.getTypeParameters().stream().map(arguments::get).toArray(JavaType[]::new));
    }

    private static void bind(@Nullable KType declared, @Nullable JavaType actual,
            Map<KClassifier, JavaType> arguments) {
        if (declared == null || actual == null) {
            return;
        }
        if (declared.getClassifier() instanceof KTypeParameter parameter) {
            arguments.put(parameter, actual);
        }
        // Kotlin's variance allows a declaration of a supertype, with other parameters.
        if (declared.getArguments().size() == actual.containedTypeCount()) {
            for (int i = 0; i < actual.containedTypeCount(); i++) {
                bind(declared.getArguments().get(i).getType(), actual.containedType(i), arguments);
            }
        }
    }

    private record Resolver(TypeIdResolver names, JavaType base) implements TypeIdResolver {

        @Override
        public @Nullable JavaType typeFromId(DatabindContext context, String id) {
            JavaType type = this.names.typeFromId(context, id);
            return (type != null && KotlinTypes.extendsRawType(this.base.getRawClass(), type.getRawClass()))
                    ? specialize(context, this.base, type) : type;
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

}
