package io.processhub.internal.support.json;

import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonValue;
import io.processhub.internal.ClassCache;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.Annotated;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;

import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;
import org.springframework.util.StringUtils;

/**
 * Adds a type ID to the JSON of sealed types without requiring annotations, which is
 * possible because all their subtypes are known. Types that have any Jackson annotation
 * are not affected.
 */
public final class SealedTypeIntrospector extends NopAnnotationIntrospector {

    static final String PROPERTY = "@type";

    private static final JsonTypeInfo.Value KIND = JsonTypeInfo.Value.construct(JsonTypeInfo.Id.NAME,
            JsonTypeInfo.As.PROPERTY, PROPERTY, null, false, null);

    private static final ClassValue<Optional<Class<?>>> BASES = new ClassCache<>((type) -> isObject(type)
            ? DeclaredTypes.supertypes(type).filter(SealedTypeIntrospector::needsTypeId).findFirst()
            : Optional.empty());

    private static final ClassValue<Boolean> HAS_TYPE_ID = new ClassCache<>(
            (type) -> base(type) != null || AnnotatedElementUtils.hasAnnotation(type, JsonTypeInfo.class));

    /**
     * Return the sealed supertype that supplies the type ID for values of this class, or
     * {@code null} if there is none. It is used when a value has no declared type.
     */
    static @Nullable Class<?> base(Class<?> type) {
        return BASES.get(type).orElse(null);
    }

    /**
     * Return the valid type IDs of a sealed type, or an empty list if this class does not
     * handle the type.
     */
    public static List<String> names(Class<?> type) {
        return needsTypeId(type)
                ? kinds(type).map((kind) -> kind.getName().substring(kind.getPackageName().length() + 1))
                    .distinct()
                    .toList()
                : List.of();
    }

    static String id(Class<?> kind) {
        JsonTypeName chosen = kind.getAnnotation(JsonTypeName.class);
        return (chosen != null) ? chosen.value() : StringUtils.unqualify(kind.getName());
    }

    private static Stream<Class<?>> kinds(Class<?> type) {
        return (type.isSealed() && !type.isEnum())
                ? Arrays.stream(type.getPermittedSubclasses()).flatMap(SealedTypeIntrospector::kinds) : Stream.of(type);
    }

    /**
     * Return whether a constant that is declared as a sealed type needs a type ID,
     * because its JSON text is not a name that identifies its enum.
     */
    static boolean needsTypeId(Class<?> type, Enum<?> constant, String text) {
        return needsTypeId(type) && !(constant.name().equals(text) && ofConstant(type, text) != null);
    }

    /** Return whether a sealed supertype would not find a constant's enum by its text. */
    static boolean isAmbiguous(Enum<?> constant, String text) {
        return DeclaredTypes.interfaces(constant.getDeclaringClass())
            .stream()
            .anyMatch((type) -> needsTypeId(type) && ofConstant(type, text) != constant.getDeclaringClass());
    }

    /**
     * Return the enum among a sealed type's subtypes that has a constant with this name,
     * or else with this JSON text, or {@code null} unless exactly one enum does.
     */
    static @Nullable Class<?> ofConstant(Class<?> type, @Nullable String name) {
        List<Class<?>> named = enums(type, (constant) -> constant.name().equals(name));
        List<Class<?>> found = named.isEmpty() ? enums(type, (constant) -> Objects.equals(text(constant), name))
                : named;
        return (found.size() == 1) ? found.getFirst() : null;
    }

    private static List<Class<?>> enums(Class<?> type, Predicate<Enum<?>> constant) {
        return !needsTypeId(type) ? List.of()
                : kinds(type)
                    .filter((kind) -> kind.isEnum()
                            && Arrays.stream(kind.getEnumConstants()).anyMatch((one) -> constant.test((Enum<?>) one)))
                    .distinct()
                    .toList();
    }

    private static String text(Enum<?> constant) {
        Field field = ReflectionUtils.findField(constant.getDeclaringClass(), constant.name());
        JsonProperty renamed = (field != null) ? field.getAnnotation(JsonProperty.class) : null;
        return (renamed != null) ? renamed.value() : String.valueOf(constant);
    }

    /**
     * Return the subtype for a type ID that was written before the subtype was moved or
     * its enclosing class was renamed, or {@code null} unless exactly one subtype has the
     * same simple name. Names that the application has chosen must match exactly.
     */
    static @Nullable Class<?> ofFormerName(Class<?> type, String id) {
        String simpleName = id.replaceFirst(".*[.$]", "");
        List<Class<?>> found = type.isAnnotationPresent(JsonSubTypes.class) ? List.of() : kinds(type)
            .filter((kind) -> kind.getSimpleName().equals(simpleName) && !kind.isAnnotationPresent(JsonTypeName.class))
            .distinct()
            .toList();
        return (found.size() == 1) ? found.getFirst() : null;
    }

    /** Return whether any element, at any depth, is written with a type ID. */
    static boolean containsTypeIds(Collection<?> values) {
        return values.stream().anyMatch((value) -> switch (value) {
            case null -> false;
            case Collection<?> more -> containsTypeIds(more);
            case Map<?, ?> more -> containsTypeIds(more.values());
            default -> HAS_TYPE_ID.get(value.getClass());
        });
    }

    /** Ignore the type ID when a value is read directly as its concrete type. */
    @Override
    public JsonIgnoreProperties.Value findPropertyIgnoralByName(MapperConfig<?> config, Annotated annotated) {
        return (annotated instanceof AnnotatedClass && base(annotated.getRawType()) != null)
                ? JsonIgnoreProperties.Value.forIgnoredProperties(PROPERTY) : JsonIgnoreProperties.Value.empty();
    }

    @Override
    public JsonTypeInfo.@Nullable Value findPolymorphicTypeInfo(MapperConfig<?> config, Annotated annotated) {
        return (annotated instanceof AnnotatedClass && needsTypeId(annotated.getRawType())) ? KIND : null;
    }

    @Override
    public @Nullable Object findTypeResolverBuilder(MapperConfig<?> config, Annotated annotated) {
        Class<?> type = annotated.getRawType();
        return (annotated instanceof AnnotatedClass && type.getTypeParameters().length > 0 && needsTypeId(type))
                ? new GenericSubtypes() : null;
    }

    static boolean needsTypeId(Class<?> type) {
        return type.isSealed() && Modifier.isAbstract(type.getModifiers()) && !type.isEnum()
                && !type.getName().startsWith("java.")
                && Stream
                    .concat(Stream.of(type),
                            Stream.concat(Arrays.stream(type.getDeclaredMethods()),
                                    Arrays.stream(type.getDeclaredFields())))
                    .flatMap((part) -> Arrays.stream(part.getAnnotations()))
                    .noneMatch(SealedTypeIntrospector::isOfJackson);
    }

    private static boolean isOfJackson(Annotation annotation) {
        String name = annotation.annotationType().getName();
        return name.startsWith("com.fasterxml.jackson.") || name.startsWith("tools.jackson.");
    }

    /** Return whether the type is written as a JSON object, which can hold a type ID. */
    private static boolean isObject(Class<?> type) {
        return !Enum.class.isAssignableFrom(type) && !Collection.class.isAssignableFrom(type)
                && !Map.class.isAssignableFrom(type)
                && Stream.concat(Arrays.stream(type.getDeclaredMethods()), Arrays.stream(type.getDeclaredFields()))
                    .noneMatch((AnnotatedElement part) -> part.isAnnotationPresent(JsonValue.class));
    }

}
