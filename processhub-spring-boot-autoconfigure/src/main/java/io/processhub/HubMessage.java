package io.processhub;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * A call that is stored in the database and executed later, exactly once. Instances are
 * immutable; each method that sets an option returns a modified copy.
 *
 * <pre>
 * hub.send(HubMessage.toEntity(OrderApi.class, id, OrderApi::expire)
 *     .named("deadline")
 *     .after(Duration.ofMinutes(30)));
 * </pre>
 * <p>
 * A message exists only if the call or transaction that sends it commits. Messages from
 * one sender to one receiver keep their order. If the receiver throws an undeclared
 * exception, the hub retries the message. After a declared exception or the last attempt,
 * the message becomes a dead letter, and the hub sends its {@link #onFailure onFailure}
 * message, if any. Effects outside the hub's database can happen more than once.
 * <p>
 * Keep a receiver's method until its last message has been delivered. See
 * {@code docs/reference/messages.md} for the exact rules.
 *
 * @see ProcessHubOperations#send(HubMessage)
 */
public final class HubMessage {

    private static final int MAX_NAME_LENGTH = 512;

    private final Target<?> target;

    private final Duration delay;

    private final @Nullable Instant time;

    private final @Nullable String name;

    private final @Nullable HubMessage compensation;

    private final @Nullable String group;

    private final Priority priority;

    private HubMessage(Target<?> target, Duration delay, @Nullable Instant time, @Nullable String name,
            @Nullable HubMessage compensation, @Nullable String group, Priority priority) {
        this.target = target;
        this.delay = delay;
        this.time = time;
        this.name = name;
        this.compensation = compensation;
        this.group = group;
        this.priority = priority;
    }

    /**
     * Decides which messages start first while others wait for a limit. If all three have
     * a backlog, they share the starts in the ratio 9 : 3 : 1.
     */
    public enum Priority {

        /** For work that a user waits for. */
        HIGH,

        /** The default. */
        NORMAL,

        /** For bulk work. */
        LOW

    }

    /**
     * Names the method and the arguments of a message.
     *
     * @param <T> an interface that the receiver implements
     */
    @FunctionalInterface
    public interface Call<T> {

        /**
         * Invoke exactly one method. The hub records the invocation while the message is
         * sent.
         * @param receiver a recorder, whose methods return {@code null} or zero
         * @throws Exception never; declared so that any method can be invoked
         */
        void invoke(T receiver) throws Exception;

    }

    /**
     * The receiver of a message, and the call to it.
     *
     * @param <T> an interface that the receiver implements
     * @param api that interface
     * @param id the ID of the receiver
     * @param entity whether the ID is an entity ID rather than a child ID
     * @param call invokes the method
     */
    public record Target<T>(Class<T> api, String id, boolean entity, Call<T> call) {
    }

    /**
     * Create a message to an entity.
     * @param <T> the type of the interface
     * @param api an interface that exactly one entity type of this member implements
     * @param id the ID of the entity
     * @param call invokes the method
     * @return the message
     */
    public static <T> HubMessage toEntity(Class<T> api, String id, Call<T> call) {
        return new HubMessage(new Target<>(api, id, true, call), Duration.ZERO, null, null, null, null,
                Priority.NORMAL);
    }

    /**
     * Create a message to a child.
     * @param <T> the type of the interface
     * @param api an interface that the child implements
     * @param id the ID of the child; {@code "@entity/<type>/<id>"} addresses an entity of
     * a named type
     * @param call invokes the method
     * @return the message
     */
    public static <T> HubMessage toChild(Class<T> api, String id, Call<T> call) {
        return new HubMessage(new Target<>(api, id, false, call), Duration.ZERO, null, null, null, null,
                Priority.NORMAL);
    }

    /**
     * Delay the message.
     * @param delay the time from sending until the message is due
     * @return the modified copy
     */
    public HubMessage after(Duration delay) {
        return new HubMessage(this.target, delay, null, this.name, this.compensation, this.group, this.priority);
    }

    /**
     * Delay the message until a time.
     * @param time when the message is due; a time in the past is due at once
     * @return the modified copy
     */
    public HubMessage at(Instant time) {
        return new HubMessage(this.target, Duration.ZERO, Objects.requireNonNull(time, "time"), this.name,
                this.compensation, this.group, this.priority);
    }

    /**
     * Name the message. It replaces the receiver's pending message of that name, and can
     * be {@linkplain ProcessHubOperations#cancelMessage(Class, String, String) canceled}.
     * Neither undoes an attempt that has begun, but that attempt is the last one.
     * @param name the name, at most 512 characters
     * @return the modified copy
     * @throws IllegalArgumentException if the name is blank or too long
     */
    public HubMessage named(String name) {
        requireName("message name", name);
        return new HubMessage(this.target, this.delay, this.time, name, this.compensation, this.group, this.priority);
    }

    static void requireName(String what, String name) {
        Values.check(!name.isBlank() && name.length() <= MAX_NAME_LENGTH, what,
                name.isBlank() ? "blank" : name.length() + " characters", "1 to " + MAX_NAME_LENGTH + " characters");
        Values.requireWellFormed(what, name);
    }

    /**
     * Put the message in a group, such as its tenant. Under a limit, groups take turns,
     * and each can have a limit of its own. A group can also be
     * {@linkplain ProcessHubOperations#pauseMessages paused}. Messages that are sent
     * outside a child keep their order only within a group.
     * @param group the group, at most 512 characters
     * @return the modified copy
     * @throws IllegalArgumentException if the group is blank or too long
     */
    public HubMessage inGroup(String group) {
        requireName("message group", group);
        return new HubMessage(this.target, this.delay, this.time, this.name, this.compensation, group, this.priority);
    }

    /**
     * Set the priority under a limit. A message never overtakes its sender's earlier
     * messages to the same receiver.
     * @param priority the priority
     * @return the modified copy
     */
    public HubMessage withPriority(Priority priority) {
        return new HubMessage(this.target, this.delay, this.time, this.name, this.compensation, this.group,
                Objects.requireNonNull(priority, "priority"));
    }

    /**
     * Set the message to send if this one becomes a dead letter, such as a refund. At
     * most one of the two completes, but the compensation has to undo any work that the
     * failed method has already committed. Its receiver finds the cause in
     * {@link ReceivedMessage#failure()}.
     * @param compensation a message without options; it gets this message's group and
     * priority
     * @return the modified copy
     * @throws IllegalArgumentException if the compensation has such an option
     */
    public HubMessage onFailure(HubMessage compensation) {
        if (!compensation.delay.isZero() || compensation.time != null || compensation.name != null
                || compensation.compensation != null) {
            throw new IllegalArgumentException(
                    "An onFailure message cannot have a delay, a name or its own onFailure message");
        }
        if (compensation.group != null || compensation.priority != Priority.NORMAL) {
            throw new IllegalArgumentException(
                    "An onFailure message cannot have its own group or priority. It gets those of the failed message.");
        }
        return new HubMessage(this.target, this.delay, this.time, this.name, compensation, this.group, this.priority);
    }

    /**
     * Return the receiver and the call.
     * @return the target
     */
    public Target<?> target() {
        return this.target;
    }

    /**
     * Return when the message is due.
     * @param sentAt when it is sent
     * @return the time
     */
    public Instant dueAt(Instant sentAt) {
        return (this.time != null) ? this.time : sentAt.plus(this.delay);
    }

    /**
     * Return the name.
     * @return the name, or {@code null} if the message has none
     */
    public @Nullable String name() {
        return this.name;
    }

    /**
     * Return the message that is sent if this one fails.
     * @return the message, or {@code null} if there is none
     */
    public @Nullable HubMessage compensation() {
        return this.compensation;
    }

    /**
     * Return the group.
     * @return the group, or {@code null} if the message has none
     */
    public @Nullable String group() {
        return this.group;
    }

    /**
     * Return the priority.
     * @return the priority
     */
    public Priority priority() {
        return this.priority;
    }

    /**
     * Compare two messages. Their calls are equal only if they are the same object, so a
     * test of a message with a lambda has to capture it.
     */
    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HubMessage that && components().equals(that.components());
    }

    @Override
    public int hashCode() {
        return components().hashCode();
    }

    private List<?> components() {
        return Arrays.asList(this.target, this.delay, this.time, this.name, this.compensation, this.group,
                this.priority);
    }

}
