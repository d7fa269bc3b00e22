package io.processhub.internal.type;

import java.util.List;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.json.ValueJson;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Port to the beans: which child types this member knows, and instances of them. May be
 * used from any thread.
 */
public interface ChildTypes {

    /** Names of the child types, sorted. */
    List<String> names();

    /** How values travel between members that know these types. */
    default ValueJson json() {
        return ValueJson.PLAIN;
    }

    /**
     * Arguments of a spec as JSON, after a check that they fit its type.
     * @throws InvalidArgsException if they do not
     * @throws UnknownTypeException if there is no such type
     */
    Json encode(ChildSpec spec);

    /** Whether arguments that were written before mean the same as those of a spec. */
    default boolean isSame(ChildSpec spec, Json written) {
        return written.equals(spec.args());
    }

    /**
     * The spec that a child starts with. Runs on the child's own thread.
     * @throws RuntimeException if it must not start
     */
    default ChildSpec customize(ChildSpec spec) {
        return spec;
    }

    /** Whether children of a type may have state; true if it is not known here. */
    default boolean hasState(String type) {
        return true;
    }

    /** Whether all children of a type have state; false if it is not known here. */
    default boolean surelyHasState(String type) {
        return false;
    }

    /**
     * Whether children of a type compute for long, and have threads of the machine; false
     * if it is not known here.
     */
    default boolean computes(String type) {
        return false;
    }

    /**
     * Builds a bean for one incarnation of a child, and its arguments. Runs on the
     * child's own thread.
     * @throws Exception whatever kept the bean from being built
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

    /** A bean for one incarnation. */
    interface Instance {

        ChildProcess<@Nullable Object> process();

        @Nullable Object args();

        /** The child begins, and its bean may learn of it what it likes. */
        default void begin(ChildContext<@Nullable Object> child) {
        }

        /**
         * What the bean is, with all that is known of its type parameters, whatever it is
         * wrapped in.
         */
        default ResolvableType type() {
            return ResolvableType.forClass(ClassUtils.getUserClass(AopUtils.getTargetClass(process())));
        }

        /** Prepare the bean's listeners and scheduled methods to run through an inbox. */
        default void attach(ChildInbox inbox) {
        }

        /** The child runs in the active role, for the first time or again. */
        default void activate() {
        }

        /** Calls the destroy callbacks of the bean. */
        void destroy();

    }

    /** The arguments of a spec do not fit its type. */
    final class InvalidArgsException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        public InvalidArgsException(String message) {
            super(message);
        }

    }

    /** No child type has the name of a spec's type. */
    final class UnknownTypeException extends IllegalArgumentException {

        private static final long serialVersionUID = 1L;

        public UnknownTypeException(String message) {
            super(message);
        }

    }

}
