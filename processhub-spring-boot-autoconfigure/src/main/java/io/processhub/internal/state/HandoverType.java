package io.processhub.internal.state;

import java.lang.reflect.Type;
import java.util.Arrays;

import io.processhub.Handover;
import io.processhub.internal.json.DeclaredTypes;
import io.processhub.internal.json.PerType;

import org.springframework.core.ResolvableType;

/**
 * What the class of a bean says about its {@link Handover}.
 *
 * @param state type of its states
 * @param consents whether it wants to be asked before it moves
 * @param merges whether it says how to unite two states
 */
public record HandoverType(Type state, boolean consents, boolean merges) {

    private static final PerType<HandoverType> KNOWN = new PerType<>(HandoverType::look);

    /** Of a bean that is declared as a type. */
    public static HandoverType of(ResolvableType type) {
        return KNOWN.get(type);
    }

    private static HandoverType look(ResolvableType type) {
        return new HandoverType(DeclaredTypes.of(type.as(Handover.class).getGeneric(0)),
                declares(type.toClass(), "readyToMove", 0), declares(type.toClass(), "merge", 2));
    }

    private static boolean declares(Class<?> type, String name, int parameters) {
        return Arrays.stream(type.getMethods())
            .anyMatch((method) -> method.getName().equals(name) && method.getParameterCount() == parameters
                    && method.getDeclaringClass() != Handover.class);
    }

}
