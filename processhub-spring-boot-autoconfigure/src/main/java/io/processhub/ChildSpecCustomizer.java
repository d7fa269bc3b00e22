package io.processhub;

/**
 * Callback that modifies a child's spec before each start, on the member that starts the
 * child. The registry retains the original spec, so a customizer can add values that must
 * not be stored, such as passwords.
 * <p>
 * Beans of this type are called in {@code @Order} order on the child's own thread. Each
 * receives the result of the previous one.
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

}
