package io.processhub.internal.support.json;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.TypeVariable;
import java.lang.reflect.WildcardType;
import java.util.List;
import java.util.stream.Stream;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.type.TypeBindings;
import tools.jackson.databind.type.TypeFactory;
import tools.jackson.databind.type.TypeModifier;

import org.springframework.core.annotation.AnnotatedElementUtils;

/**
 * Replaces the wildcard in {@code Reply<?>} with the bound of its type parameter. Jackson
 * and {@link DeclaredTypes} both resolve it to {@code Object}.
 */
final class TypeBounds extends TypeModifier {

    @Override
    public JavaType modifyType(JavaType type, Type declared, TypeBindings context, TypeFactory factory) {
        boolean open = declared instanceof ParameterizedType generic && Stream.of(generic.getActualTypeArguments())
            .anyMatch((argument) -> argument instanceof WildcardType || argument == Object.class);
        return open ? apply(type) : type;
    }

    static boolean isBounded(Class<?> type) {
        return Stream.of(type.getTypeParameters()).anyMatch((parameter) -> parameter.getBounds()[0] != Object.class);
    }

    /** Return a type with bounds in place of the arguments that are unknown. */
    static JavaType apply(JavaType type) {
        // It has no modifiers, so a bound that refers to its own class causes no
        // recursion.
        // The cache of a shared factory would retain the application's classes.
        TypeFactory types = TypeFactory.createDefaultInstance();
        TypeVariable<?>[] parameters = type.getRawClass().getTypeParameters();
        List<JavaType> declared = type.getBindings().getTypeParameters();
        JavaType[] arguments = declared.toArray(JavaType[]::new);
        for (int i = 0; i < Math.min(arguments.length, parameters.length); i++) {
            if (arguments[i].equals(TypeFactory.unknownType())) {
                JavaType bound = types.constructType(parameters[i].getBounds()[0]);
                arguments[i] = isReadable(bound) ? bound : arguments[i];
            }
        }
        return declared.equals(List.of(arguments)) ? type
                : types.constructParametricType(type.getRawClass(), arguments);
    }

    /** A string can be read as an {@code Object}, but not as a {@code Comparable}. */
    private static boolean isReadable(JavaType bound) {
        return bound.isContainerType() ? isReadable(bound.getContentType())
                : bound.isConcrete() || bound.getRawClass().isSealed()
                        || AnnotatedElementUtils.hasAnnotation(bound.getRawClass(), JsonTypeInfo.class);
    }

}
