package io.processhub.internal.execution.type;

import java.lang.reflect.Executable;
import java.lang.reflect.Method;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.UnaryOperator;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.Handover;
import io.processhub.State;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.json.StateVersions;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.core.ResolvableType;
import org.springframework.util.ReflectionUtils;

/**
 * The {@link State} that a bean receives. It delegates to the stored state once that has
 * been loaded.
 */
public final class InjectedState implements State<Object> {

    private final ChildKey key;

    private final Type type;

    private volatile @Nullable State<Object> loaded;

    public InjectedState(ChildKey key, Type type) {
        this.key = key;
        this.type = type;
    }

    /**
     * Return the value type of the state that a bean declares, or {@code null} if it
     * declares none.
     * @param factory the bean method, if there is one
     * @throws HubStartException if the declaration is invalid
     */
    public static @Nullable Type declaredBy(ResolvableType bean, @Nullable Method factory) {
        List<ResolvableType> declared = new ArrayList<>();
        Class<?> type = bean.toClass();
        for (Executable creator : (factory != null) ? new Executable[] { factory } : type.getDeclaredConstructors()) {
            List<ResolvableType> own = Arrays.stream(creator.getGenericParameterTypes())
                .map((parameter) -> ResolvableType.forType(parameter, bean))
                .filter((parameter) -> parameter.toClass() == State.class)
                .toList();
            if (own.size() > declared.size()) {
                declared.clear();
                declared.addAll(own);
            }
        }
        ReflectionUtils.doWithFields(type, (field) -> declared.add(ResolvableType.forField(field, bean)),
                (field) -> field.getType() == State.class && field.isAnnotationPresent(Autowired.class));
        if (declared.isEmpty()) {
            return null;
        }
        if (declared.size() > 1 || declared.getFirst().getGeneric(0).toClass() == Object.class) {
            throw new HubStartException(
                    type.getName() + " declares " + declared + ", but a child has one State of a specific type.",
                    "Declare one State<T>, where T is a record with all of the child's data.");
        }
        if (Handover.class.isAssignableFrom(type)) {
            throw new HubStartException(type.getName() + " has a State and also implements Handover.",
                    "Remove Handover. The State continues from the stored state.");
        }
        Type value = DeclaredTypes.of(declared.getFirst().getGeneric(0));
        // Report an invalid version or migration at startup.
        StateVersions.of(value);
        return value;
    }

    public Type type() {
        return this.type;
    }

    public void bind(State<Object> state) {
        this.loaded = state;
    }

    private State<Object> loaded() {
        State<Object> state = this.loaded;
        if (state == null) {
            throw new ChildStateException(this.key,
                    "is available only after the bean has been created, and never to a standby or under active-active replication. Use it in a call, in run or in onActivate, while role() is ACTIVE.",
                    null);
        }
        return state;
    }

    @Override
    public boolean isPresent() {
        return loaded().isPresent();
    }

    @Override
    public Object get() {
        return loaded().get();
    }

    @Override
    public Object orElse(Object initial) {
        return loaded().orElse(initial);
    }

    @Override
    public void set(Object value) {
        loaded().set(value);
    }

    @Override
    public Object update(Object initial, UnaryOperator<Object> change) {
        return loaded().update(initial, change);
    }

    @Override
    public void clear() {
        loaded().clear();
    }

}
