package io.processhub.internal.json;

import java.util.Collection;
import java.util.List;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import kotlin.jvm.JvmClassMappingKt;
import kotlin.reflect.KClass;
import kotlin.reflect.KTypeParameter;
import kotlin.reflect.KTypeProjection;
import kotlin.reflect.full.KClasses;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.jsontype.NamedType;
import tools.jackson.databind.jsontype.PolymorphicTypeValidator;
import tools.jackson.databind.jsontype.TypeIdResolver;
import tools.jackson.databind.jsontype.impl.StdTypeResolverBuilder;

import org.springframework.core.ResolvableType;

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

    private static JavaType specialize(DatabindContext context, JavaType base, JavaType subtype) {
        KClass<?> type = JvmClassMappingKt.getKotlinClass(subtype.getRawClass());
        List<KTypeProjection> arguments = KClasses.getAllSupertypes(type)
            .stream()
            .filter((one) -> JvmClassMappingKt.getKotlinClass(base.getRawClass()).equals(one.getClassifier()))
            .flatMap((one) -> one.getArguments().stream())
            .toList();
        return context.getTypeFactory()
            .constructParametricType(subtype.getRawClass(),
                    type.getTypeParameters()
                        .stream()
                        .map((parameter) -> base.containedTypeOrUnknown(indexOf(parameter, arguments)))
                        .toArray(JavaType[]::new));
    }

    private static int indexOf(KTypeParameter parameter, List<KTypeProjection> arguments) {
        return arguments.stream()
            .map((argument) -> argument.getType() != null && parameter.equals(argument.getType().getClassifier()))
            .toList()
            .indexOf(true);
    }

    /** Return whether a generic class omits the type arguments of a supertype. */
    private static boolean extendsRawType(JavaType base, Class<?> type) {
        return type.getTypeParameters().length > 0
                && ResolvableType.forClass(type).as(base.getRawClass()).getType() instanceof Class<?>;
    }

    private record Resolver(TypeIdResolver names, JavaType base) implements TypeIdResolver {

        @Override
        public @Nullable JavaType typeFromId(DatabindContext context, String id) {
            JavaType type = this.names.typeFromId(context, id);
            return (type != null && extendsRawType(this.base, type.getRawClass()))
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
