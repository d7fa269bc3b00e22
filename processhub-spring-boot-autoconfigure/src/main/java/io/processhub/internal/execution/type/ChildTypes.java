package io.processhub.internal.execution.type;

import java.lang.reflect.Type;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.support.json.ValueJson;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Provides the child types that this member knows, and creates their beans. The hub
 * accesses the application's beans through this interface. Implementations are
 * thread-safe.
 */
public interface ChildTypes {

    /** Return the sorted names of the child types. */
    List<String> names();

    /** Return the definition of a type, or null if this member does not know it. */
    default @Nullable ChildType definition(String type) {
        return null;
    }

    /** Return the codec for the values that these types exchange between members. */
    default ValueJson json() {
        return ValueJson.PLAIN;
    }

    /**
     * Validate the arguments of a spec against its type, and serialize them.
     * @throws InvalidArgsException if the arguments do not match the type
     * @throws UnknownTypeException if the type does not exist
     */
    Json encode(ChildSpec spec);

    /** Return whether previously serialized arguments are equivalent to the spec's. */
    default boolean isSame(ChildSpec spec, Json written) {
        return written.equals(spec.args());
    }

    /**
     * Apply the application's customizations to a spec before the child starts. Runs on
     * the child's own thread.
     * @throws RuntimeException if the child must not start
     */
    default ChildSpec customize(ChildSpec spec) {
        return spec;
    }

    /**
     * Return whether children of a type might have state; {@code true} if this member
     * does not know the type.
     */
    default boolean hasState(String type) {
        ChildType known = definition(type);
        return known == null || known.mayHaveState();
    }

    /**
     * Return whether all children of a type have state; {@code false} if this member does
     * not know the type.
     */
    default boolean surelyHasState(String type) {
        ChildType known = definition(type);
        return known != null && known.hasState();
    }

    /**
     * Return whether children of a type are CPU-bound and therefore run on platform
     * threads; {@code false} if this member does not know the type.
     */
    default boolean isCpuBound(String type) {
        ChildType known = definition(type);
        return known != null && known.annotation().computes();
    }

    /** Return the idle timeout of an entity type, or null for any other type. */
    default @Nullable Duration idleTimeout(String type) {
        ChildType known = definition(type);
        return (known != null) ? known.idleTimeout() : null;
    }

    /**
     * Return whether a type has listeners, scheduled methods or lifecycle callbacks, so
     * that its active entities must continue after a move.
     */
    default boolean worksUncalled(String type) {
        ChildType known = definition(type);
        return known != null && known.worksUncalled();
    }

    /** Return whether a type is known to implement {@link AlarmListener}. */
    default boolean hasAlarms(String type) {
        ChildType known = definition(type);
        return known != null && known.hasAlarms();
    }

    /**
     * Return whether children of a type may be saved in the durable store. Returns {@code
     * false} only if the type is known to have opted out.
     */
    default boolean isDurable(String type) {
        ChildType known = definition(type);
        return known == null || known.annotation().durable();
    }

    /**
     * Return the value type of a type's {@link io.processhub.State}, or null if it is not
     * known to have one.
     */
    default @Nullable Type stateType(String type) {
        ChildType known = definition(type);
        return (known != null) ? known.stateType() : null;
    }

    /**
     * Return the declared type of a child type's beans, or null if this member does not
     * know it.
     */
    default @Nullable ResolvableType beanType(String type) {
        ChildType known = definition(type);
        return (known != null) ? known.declared() : null;
    }

    /** Return the heartbeat timeout of a type, or null if it has none. */
    default @Nullable Duration heartbeatTimeout(String type) {
        ChildType known = definition(type);
        return (known != null) ? known.heartbeatTimeout() : null;
    }

    /** Return the retention of an entity type, or null if it has none. */
    default @Nullable Duration retention(String type) {
        ChildType known = definition(type);
        return (known != null) ? known.retention() : null;
    }

    /** Return whether a call may begin before the previous one has been committed. */
    default boolean isPipelined(String type) {
        ChildType known = definition(type);
        return known != null && known.annotation().pipelined();
    }

    /** Return the time between two starts for each type that has a start limit. */
    default Map<String, Duration> startIntervals() {
        Map<String, Duration> intervals = new HashMap<>();
        for (String name : names()) {
            ChildType known = definition(name);
            if (known != null && known.startInterval() != null) {
                intervals.put(name, known.startInterval());
            }
        }
        return intervals;
    }

    /** Return the entity types that implement an interface. */
    default List<String> entityTypes(Class<?> api) {
        return List.of();
    }

    /**
     * Create the bean and deserialize the arguments for one start of a child. Runs on the
     * child's own thread.
     * @throws Exception if the bean cannot be created
     */
    Instance create(ChildSpec spec) throws Exception;

    /**
     * Deliver the application's events to a child of this type.
     * @return the action that ends the subscription
     */
    default Runnable subscribe(String type, ChildInbox inbox) {
        return () -> {
        };
    }

    /** The bean that was created for one start of a child. */
    interface Instance {

        /**
         * Return the bean as a {@link ChildProcess}. Call this method only if
         * {@link #hasRun()} returns {@code true}.
         */
        @SuppressWarnings("unchecked")
        default ChildProcess<@Nullable Object> process() {
            return (ChildProcess<@Nullable Object>) bean();
        }

        Object bean();

        default boolean hasRun() {
            return bean() instanceof ChildProcess;
        }

        @Nullable Object args();

        /** Return the state that was injected into the bean, if it has one. */
        default @Nullable InjectedState state() {
            return null;
        }

        /**
         * Connect the {@link ChildContext} that was injected into the bean to the child,
         * which is now starting.
         */
        default void begin(ChildContext<@Nullable Object> child) {
        }

        /** Return the type of the bean behind any proxy, with all known generics. */
        default ResolvableType type() {
            return ResolvableType.forClass(ClassUtils.getUserClass(AopUtils.getTargetClass(bean())));
        }

        /**
         * Prepare the bean's event listeners and scheduled methods, so that they are
         * queued in order with the child's calls.
         */
        default void attach(ChildInbox inbox) {
        }

        /** Notify the instance that the child has become active, initially or again. */
        default void activate() {
        }

        /** Invoke the bean's destroy callbacks. */
        void destroy();

    }

    /** Thrown when the arguments of a spec do not match its type. */
    final class InvalidArgsException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        public InvalidArgsException(String message) {
            super(message);
        }

    }

    /** Thrown when a spec names a child type that does not exist. */
    final class UnknownTypeException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        public UnknownTypeException(String message) {
            super(message);
        }

    }

}
