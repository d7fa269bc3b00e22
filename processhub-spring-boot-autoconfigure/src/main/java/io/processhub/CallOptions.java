package io.processhub;

import java.time.Duration;
import java.util.Objects;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * Options for the calls of a
 * {@linkplain ProcessHubOperations#client(Class, String, CallOptions) client} or
 * {@linkplain ProcessHubOperations#entity(Class, String, CallOptions) entity} proxy.
 * Instances are immutable; each {@code with} method returns a modified copy.
 */
public final class CallOptions {

    /** The maximum length of an idempotency key, in characters. */
    public static final int MAX_KEY_LENGTH = 512;

    private static final CallOptions DEFAULTS = new CallOptions(null, null, null);

    private final @Nullable Duration timeout;

    private final @Nullable String idempotencyKey;

    private final @Nullable String entityType;

    private CallOptions(@Nullable Duration timeout, @Nullable String idempotencyKey, @Nullable String entityType) {
        this.timeout = timeout;
        this.idempotencyKey = idempotencyKey;
        this.entityType = entityType;
    }

    /**
     * Return the default options.
     * @return options with nothing set
     */
    public static CallOptions defaults() {
        return DEFAULTS;
    }

    /**
     * Return the default options with an idempotency key.
     * @param key the key
     * @return the options
     * @throws IllegalArgumentException if the key is blank or too long
     * @see #withIdempotencyKey(String)
     */
    public static CallOptions idempotent(String key) {
        return DEFAULTS.withIdempotencyKey(key);
    }

    /**
     * Set the timeout of each call, including its retries. It overrides
     * {@link CallTimeout}.
     * @param timeout the timeout
     * @return the modified copy
     * @throws IllegalArgumentException if the timeout is not positive
     */
    public CallOptions withTimeout(Duration timeout) {
        Values.requirePositive("timeout", timeout);
        return new CallOptions(timeout, this.idempotencyKey, this.entityType);
    }

    /**
     * Set the key that identifies one logical request. The hub retries such a call
     * through crashes and moves until it times out. If the same method of the same child
     * is called again with this key, the caller receives the first reply or business
     * exception, and the method is not executed again. Other arguments cause an
     * {@link IdempotencyConflictException}.
     * <p>
     * The child needs a {@link State}, with which the reply is stored. See
     * {@code docs/reference/calls.md} for how keys are compared and retained.
     * @param key the key, at most {@value #MAX_KEY_LENGTH} characters
     * @return the modified copy
     * @throws IllegalArgumentException if the key is blank or too long
     */
    public CallOptions withIdempotencyKey(String key) {
        if (key == null || key.isBlank() || key.length() > MAX_KEY_LENGTH) {
            throw new IllegalArgumentException("idempotency key: "
                    + ((key == null) ? "null" : key.isBlank() ? "blank" : key.length() + " characters")
                    + " (expected: 1 to " + MAX_KEY_LENGTH + " characters)");
        }
        Values.requireWellFormed("idempotency key", key);
        return new CallOptions(this.timeout, key, this.entityType);
    }

    /**
     * Name the entity type to call. This is needed only if several entity types implement
     * the interface, or if this member does not have the entity's class.
     * @param type the value of the type's {@link HubProcess} annotation
     * @return the modified copy
     */
    public CallOptions withEntityType(String type) {
        return new CallOptions(this.timeout, this.idempotencyKey, type);
    }

    /**
     * Return the timeout of each call.
     * @return the timeout, or {@code null} to use {@link CallTimeout} or its default
     */
    public @Nullable Duration timeout() {
        return this.timeout;
    }

    /**
     * Return the idempotency key.
     * @return the key, or {@code null} if calls are not retried
     */
    public @Nullable String idempotencyKey() {
        return this.idempotencyKey;
    }

    /**
     * Return the entity type to call.
     * @return the type, or {@code null} to derive it from the interface
     */
    public @Nullable String entityType() {
        return this.entityType;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof CallOptions that && Objects.equals(this.timeout, that.timeout)
                && Objects.equals(this.idempotencyKey, that.idempotencyKey)
                && Objects.equals(this.entityType, that.entityType);
    }

    @Override
    public int hashCode() {
        return Objects.hash(this.timeout, this.idempotencyKey, this.entityType);
    }

    @Override
    public String toString() {
        return "CallOptions[timeout=" + this.timeout + ", idempotencyKey=" + this.idempotencyKey + ", entityType="
                + this.entityType + "]";
    }

}
