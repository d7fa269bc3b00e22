package io.processhub;

import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

import io.processhub.internal.Values;
import org.jspecify.annotations.Nullable;

/**
 * A call that is stored and executed later, exactly once. Instances are immutable; each
 * method that sets an option returns a modified copy.
 *
 * <h2>Senders and receivers</h2>
 * <p>
 * Messages need a database; embedded H2 suffices for one member. The hub commits a
 * message together with the data of its sender or receiver, so that data must be in the
 * database too. With the {@code database} preset, an entity with a {@link State} meets
 * this condition. So does any child that has neither a state nor an alarm.
 * <p>
 * When you delete an entity, or stop a child that has a {@code State}, the hub deletes
 * the messages that it sent to itself. Messages from other senders are still delivered.
 *
 * <h2>When a message is committed</h2>
 * <ul>
 * <li>During a child's call, it commits with that call. If the call throws, its messages
 * are dropped, except those that it has already committed.</li>
 * <li>In any other Spring transaction, it commits with the innermost transaction.
 * {@code send} throws if that is read-only, or is not a JDBC or JPA transaction on the
 * hub's database.</li>
 * <li>In a listener that runs after a commit or rollback, it commits before {@code send}
 * returns, even during a call.</li>
 * <li>Anywhere else, it also commits before {@code send} returns.</li>
 * </ul>
 * <p>
 * The hub checks a message when you send it, while the sender can still roll back.
 * {@code send} throws before anything is committed in these cases:
 * <ul>
 * <li>The arguments exceed {@code processhub.messages.max-size} (64 KB, and at most 1
 * MB), or cannot be serialized without loss.</li>
 * <li>The receiver's type is unknown or cannot receive messages, or the method returns a
 * future.</li>
 * <li>About {@code processhub.messages.max-backlog} messages are already due for the
 * receiver.</li>
 * <li>One call or transaction of a child sends more than 10,000 messages.</li>
 * </ul>
 *
 * <h2>Changing the receiver's interface</h2>
 * <p>
 * A stored message names its method and the simple names of the parameter types. You can
 * rename or move the interface. Keep a method until its last message has been delivered,
 * and add a new method instead of changing what its arguments mean. To rename a field of
 * an argument, add {@code @JsonAlias("formerName")}. To remove one, name it in
 * {@code @JsonIgnoreProperties}.
 * <p>
 * If no member defines the receiver's type, the hub records that cause and waits for a
 * release that can execute the message. It does the same if the receiver's member lacks
 * the method, or cannot read every field of the arguments. It neither counts attempts nor
 * sends the compensation.
 * <p>
 * A stored message still reaches a Kotlin function after these changes, provided that it
 * is the only function of that name that accepts the arguments:
 * <ul>
 * <li>The function becomes {@code suspend}, or stops being {@code suspend}.</li>
 * <li>A parameter becomes nullable.</li>
 * <li>A parameter is wrapped in a value class, or the return type changes.</li>
 * <li>A parameter with a default value is appended.</li>
 * </ul>
 * <p>
 * These rules do not apply if the earlier signature already had a value class. Its JVM
 * name then contains a hash of the signature, which must not change.
 *
 * <h2>Delivery and backlogs</h2>
 * <p>
 * Delivery begins right after the commit. A poll every second finds delayed messages,
 * retries, and those whose sender crashed. After a lost notification or a takeover, a
 * message can wait one second for every 5,000 that are due in the hub.
 * <p>
 * A member serves between 4 and 256 receivers of a type at once. The number grows while
 * there is spare capacity, and falls while the CPU is busy, a HikariCP pool is 80 % in
 * use, or transactions wait for another pool. A method that has run for 10 s no longer
 * counts. Each type has its own limit, and new messages have another. The receivers in a
 * backlog take turns of up to 0.2 s.
 * <p>
 * Different receivers share queries and commits, unless their methods are
 * {@code @Transactional}. The messages of one receiver commit one by one, because each
 * sees only committed state.
 * <p>
 * Members count a receiver's due messages in the background, so each can exceed
 * {@code processhub.messages.max-backlog} by 1 % and a second's worth. {@code send} runs
 * a query only to confirm a rejection.
 * <p>
 * A new message does not wait for the backlogs of other receivers, unless its own
 * receiver moves to another member while it waits.
 * <p>
 * Under a limit, up to 10,000 receivers take turns, so a new message waits for one
 * message of each. It starts sooner if it has another group or priority.
 * <p>
 * The application's {@code Clock} decides when a delayed message is due. It takes its
 * place in the order of its sender's messages at that time, not when it is sent.
 * <p>
 * If an aspect skips the receiving method or runs it on another thread, the message
 * becomes a dead letter. The compensation is not sent, because a part of the work may be
 * done.
 *
 * <h2>Timeouts and interrupts</h2>
 * <p>
 * A receiver's {@code timeout} is set under {@code processhub.messages.receivers}. Within
 * half a second after the timeout, the hub interrupts the method, and the exception that
 * follows counts as a failed attempt. The next message starts only when the method has
 * really ended. A method that ignores the interrupt is interrupted again after each
 * further timeout, and commits if it returns normally. The time that the receiver's
 * transaction takes to begin does not count toward the {@code timeout}, and its commit
 * gets a whole timeout of its own.
 * <p>
 * {@code CompletableFuture.join()} and {@code synchronized} cannot be interrupted. If the
 * method then begins a JDBC or Hibernate statement, the hub withdraws the interrupt and
 * restarts the timeout, once per attempt. Outside a transaction, this requires HikariCP.
 * Other I/O or a call to a child fails instead, but may still be executed. That attempt
 * is recorded with a {@code MessageTimeoutException}, and the retry calls the partner
 * again. With plain JDBC, call {@code DataSourceUtils.getConnection} after the wait,
 * because the hub cannot observe a {@code Connection} that you already hold.
 * <p>
 * When the hub interrupts a receiver, hook or source, it also cancels the running SQL
 * statement of a transaction on the hub's database. It never cancels a commit, which
 * could then be visible before it is replicated. A statement outside a transaction
 * includes its commit, so it keeps running.
 * <p>
 * If a class other than a JDK proxy wraps a lazy connection, or a transaction listener
 * retains it, the hub cannot see plain JDBC statements. Call
 * {@code DataSourceUtils.applyTransactionTimeout} on them, as {@code JdbcTemplate} does,
 * so that the hub can cancel them.
 *
 * <h2>Reactive transactions</h2>
 * <p>
 * In the reactive transaction of a child's Kotlin {@code suspend} function, a message
 * commits with the call, after that transaction. In any other reactive transaction, such
 * as one of R2DBC, sending fails. To detect this, the hub adds Reactor hooks to
 * applications that can have such transactions. They do not follow work to your own
 * executors or coroutine dispatchers.
 *
 * <h2>Traces</h2>
 * <p>
 * Sending and executing a message share one trace. With W3C or B3 propagation, a delayed
 * message starts a new trace instead, so that a child that polls does not form an endless
 * trace. So does a message that a child sends to itself while it is executing another
 * message from itself.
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
     * Neither undoes an attempt that has begun, but that attempt is the last one. The
     * attempts of the replacement are counted from zero.
     * <p>
     * The effect of a replacement, a cancellation or an operator's discard depends on the
     * status of the message:
     * <ul>
     * <li>A message that waits for its time, its receiver, a limit or a retry is not
     * executed.</li>
     * <li>A running message commits if its method returns, and a replacement is delivered
     * afterward. If the attempt fails, the message is neither retried nor
     * compensated.</li>
     * <li>A delivered message or a dead letter no longer has a name, so a replacement is
     * delivered as a new message.</li>
     * </ul>
     * <p>
     * Keep a transaction short if it replaces or cancels a message. While it is open,
     * other senders of that name wait. A due message of that name cannot begin either,
     * which also delays the receiver's later messages.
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
     * {@linkplain ProcessHubOperations#pauseMessages paused}.
     * <p>
     * Groups take turns wherever their receivers run, and a group that has nothing to
     * send leaves its share to the others. The messages without a group take turns as one
     * more group. The limits per group do not apply to those messages, and work with or
     * without an overall limit.
     * <p>
     * Outside a child, the messages of a servlet request or a thread keep their order
     * only within a group. Otherwise, groups and priorities affect the order only under a
     * limit. Without one, messages can still wait for each other, because the hub paces
     * backlogs.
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
     * messages to the same receiver; those start in its place.
     * <p>
     * A limit's {@code reserved-for-high} reserves some of its {@code max-concurrent}
     * places for {@code HIGH} messages, which may also use all other places.
     * {@code reserved-for-high-per-group} does the same for
     * {@code max-concurrent-per-group}. At least one place must remain unreserved. The
     * rate is not reserved.
     * <p>
     * A {@code HIGH} message still waits for a busy receiver, and for its sender's
     * earlier messages to that receiver, which may then use its place. With reserved
     * places, it can also use connections beyond the share of other messages: up to 2 in
     * a pool of 10.
     * @param priority the priority
     * @return the modified copy
     */
    public HubMessage withPriority(Priority priority) {
        return new HubMessage(this.target, this.delay, this.time, this.name, this.compensation, this.group,
                Objects.requireNonNull(priority, "priority"));
    }

    /**
     * Set the message to send if this one becomes a dead letter, such as a refund. At
     * most one of the two completes. Transactions that the receiver has committed before
     * it postponed the message remain, as does SQL outside a transaction. The
     * compensation has to undo that work. Its receiver finds the cause in the
     * {@code failure()} of {@link ChildContext#message()}.
     * <p>
     * A compensated dead letter cannot be retried, and is deleted
     * {@code processhub.durability.key-retention} after it was due.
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
