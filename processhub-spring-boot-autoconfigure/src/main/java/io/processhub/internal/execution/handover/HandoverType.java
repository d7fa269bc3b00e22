package io.processhub.internal.execution.handover;

import java.lang.reflect.Type;
import java.util.Arrays;

import io.processhub.Handover;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.json.PerTypeCache;

import org.springframework.core.ResolvableType;

/**
 * Describes how a bean class implements {@link Handover}.
 *
 * @param state the type of the state
 * @param checksReadiness whether the class overrides {@link Handover#readyToMove()}
 * @param merges whether the class overrides {@link Handover#merge}
 */
public record HandoverType(Type state, boolean checksReadiness, boolean merges) {

    private static final PerTypeCache<HandoverType> CACHE = new PerTypeCache<>(HandoverType::introspect);

    /** Return the cached description of the given bean type. */
    public static HandoverType of(ResolvableType type) {
        return CACHE.get(type);
    }

    private static HandoverType introspect(ResolvableType type) {
        return new HandoverType(DeclaredTypes.of(type.as(Handover.class).getGeneric(0)),
                declares(type.toClass(), "readyToMove", 0), declares(type.toClass(), "merge", 2));
    }

    private static boolean declares(Class<?> type, String name, int parameters) {
        return Arrays.stream(type.getMethods())
            .anyMatch((method) -> method.getName().equals(name) && method.getParameterCount() == parameters
                    && method.getDeclaringClass() != Handover.class);
    }

}
