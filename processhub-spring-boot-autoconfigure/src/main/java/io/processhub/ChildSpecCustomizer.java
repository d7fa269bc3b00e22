package io.processhub;

import java.util.Objects;
import java.util.function.BiFunction;

import org.jspecify.annotations.Nullable;

/**
 * Callback that modifies a child's spec before each start, on the child's own thread. The
 * registry retains the original spec, so a customizer can add values that must not be
 * stored, such as passwords.
 * <p>
 * Beans of this type are called in {@code @Order} order, those with an
 * {@link #argsType()} last. The spec has its arguments as {@link Json}. To receive them
 * as an object, use {@link #forArgs}.
 */
@FunctionalInterface
public interface ChildSpecCustomizer {

    /**
     * Return the spec with which to start the child. Only its arguments and metadata may
     * differ.
     * @throws RuntimeException to fail the start
     */
    ChildSpec customize(ChildSpec spec);

    /**
     * Return the class of the arguments to which this customizer is restricted, or
     * {@code null} (the default) to receive all specs without deserializing their
     * arguments.
     */
    default @Nullable Class<?> argsType() {
        return null;
    }

    /**
     * Create a customizer that replaces arguments of the given class, and leaves other
     * children unchanged.
     * @param argsType the class of the arguments
     * @param function returns the arguments with which to start the child
     */
    static <A> ChildSpecCustomizer forArgs(Class<A> argsType, BiFunction<ChildSpec, A, A> function) {
        return new ChildSpecCustomizer() {

            @Override
            public ChildSpec customize(ChildSpec spec) {
                return spec.args(function.apply(spec, argsType.cast(Objects.requireNonNull(spec.args()))));
            }

            @Override
            public Class<A> argsType() {
                return argsType;
            }

        };
    }

}
