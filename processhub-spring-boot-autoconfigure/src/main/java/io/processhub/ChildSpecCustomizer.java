package io.processhub;

import java.util.Objects;
import java.util.function.BiFunction;

import org.jspecify.annotations.Nullable;

/**
 * Callback that modifies a child's spec before each start, on the member that starts the
 * child. The registry retains the original spec, so a customizer can add values that must
 * not be stored, such as passwords.
 * <p>
 * The spec has its arguments as {@link Json}. To receive them as an object, create the
 * customizer with {@link #forArgs}.
 * <p>
 * Beans of this type are called in {@code @Order} order on the child's own thread, those
 * with an {@link #argsType()} after all others. Each receives the result of the previous
 * one.
 */
@FunctionalInterface
public interface ChildSpecCustomizer {

    /**
     * Return the spec with which to start the child.
     * @param spec the spec to customize
     * @return a spec with the same ID and type, possibly with different arguments or
     * metadata
     * @throws RuntimeException if the child must not start with this spec; the start then
     * counts as failed
     */
    ChildSpec customize(ChildSpec spec);

    /**
     * Return the class of the arguments to which this customizer is restricted. The hub
     * then calls it only with specs whose {@link ChildSpec#args()} are an instance of
     * that class.
     * @return the class, or {@code null} (the default) to receive all specs without
     * deserializing their arguments
     */
    default @Nullable Class<?> argsType() {
        return null;
    }

    /**
     * Create a customizer that replaces arguments of a class, and leaves other children
     * unchanged.
     * @param <A> the type of the arguments
     * @param argsType the class of the arguments
     * @param function receives the spec and its arguments, and returns the arguments with
     * which to start the child
     * @return the customizer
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
