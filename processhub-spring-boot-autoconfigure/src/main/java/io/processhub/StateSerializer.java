package io.processhub;

import java.lang.reflect.Type;

/**
 * Converts the state of children to and from bytes. The bytes may be read on another
 * member, and by a later version of the application.
 * <p>
 * A bean of this type replaces the built-in JSON serializer. All members must use the
 * same serializer, and it must be thread-safe.
 * <p>
 * A custom serializer must handle versions and unknown fields itself. The hub checks only
 * that it can read the bytes back. Arguments, messages and replies are always JSON.
 * <p>
 * See {@code docs/reference/serialization.md} for the built-in format and the types that
 * it supports.
 *
 * @see Handover
 */
public interface StateSerializer {

    /**
     * Prepare to write or read states of the given type for the first time on this
     * member. This method is called while the children are still running, so that
     * one-time initialization does not delay a handover. The default implementation does
     * nothing.
     * @param type the state type of a child's {@link Handover}
     * @throws Exception if the type is not supported; the hub ignores the exception
     */
    default void prepare(Type type) throws Exception {
        // An implementation without caches has nothing to prepare.
    }

    /**
     * Serialize a state.
     * @param state the state to serialize
     * @return the bytes, which must not be modified afterwards
     * @throws Exception if the state cannot be serialized
     */
    byte[] serialize(Object state) throws Exception;

    /**
     * Serialize a state whose declared type is known. The default implementation ignores
     * the type and delegates to {@link #serialize(Object)}.
     * @param state the state to serialize
     * @param type the state type of the child's {@link Handover}
     * @return the bytes, which must not be modified afterwards
     * @throws Exception if the state cannot be serialized
     */
    default byte[] serialize(Object state, Type type) throws Exception {
        return serialize(state);
    }

    /**
     * Deserialize a state.
     * @param bytes the serialized state
     * @param type the state type of the child's {@link Handover}
     * @return the state, never {@code null}
     * @throws Exception if the bytes cannot be read as that type
     */
    Object deserialize(byte[] bytes, Type type) throws Exception;

}
