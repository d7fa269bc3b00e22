package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.core.annotation.AliasFor;

/**
 * Declares an entity type: a {@link HubProcess} whose instances are activated by their
 * first call and passivated when they are idle. The class implements an interface that
 * declares its calls, and has no {@code run} method.
 * <p>
 * This annotation is equivalent to {@link HubProcess} with an {@code idleTimeout}. An
 * entity keeps its data in a {@link State}, or in its own fields with {@link Handover}
 * and {@link ChildContext#save save}.
 *
 * <h2>Activation</h2>
 * <p>
 * At the first call, one member creates the bean, loads its state, and then calls
 * {@link ChildLifecycle#onActivate}. Simultaneous calls from several members share one
 * instance. If the activation fails, the waiting calls fail with {@code CHILD_STOPPED}
 * and the cause, without being executed. The next call tries again.
 *
 * <h2>Passivation</h2>
 * <p>
 * To passivate an entity, the hub calls {@link ChildLifecycle#onDeactivate} and destroys
 * the bean. Stopping the entity as a child only passivates it. A call that arrives during
 * passivation activates the entity again. {@code processhub.max-active-entities} is
 * checked one to ten times per second, so a burst can exceed it briefly. The entity's
 * epoch increases with every activation, but not with an ordinary restart of an active
 * entity.
 * <p>
 * Before the hub passivates a {@code Handover}, it stores the result of
 * {@code exportState} if that has changed since the activation or the last save. The
 * unsaved changes of a {@code Handover} survive a planned move, but not a crash or a lost
 * quorum. A call that only reads never changes the stored state.
 *
 * <h2>Ranges</h2>
 * <p>
 * The IDs of a type are divided into ranges, which move as a whole, even if you move a
 * single entity manually. Logs name a range as
 * {@code @entity//<hash of the type>/<number>}.
 * <p>
 * An entity that defers its move, or does not end, keeps the range on its member. The
 * range's other entities remain available there, even if that member has lost its quorum
 * in the meantime. A cordoned member keeps a range until all entities in it are
 * passivated. Until then, it also activates entities in that range.
 * <p>
 * Only the default distribution strategy uses ranges. Under any other, an active entity
 * continues after a move like any other child.
 *
 * <h2>Entities that work without being called</h2>
 * <p>
 * After a range has moved, its new member activates an entity again if the entity's type
 * has any of the following:
 * <ul>
 * <li>Event listeners or scheduled methods.</li>
 * <li>{@code ChildLifecycle}, or Spring's initialization and destruction callbacks.</li>
 * <li>A {@code @Bean} method that creates it and whose declared return type is an
 * interface or an abstract class.</li>
 * </ul>
 * <p>
 * Only these entities cause events about moves and takeovers. If such an activation
 * fails, the hub retries it for the {@code idleTimeout}. While no member has the type,
 * the entities wait for one that has it.
 * <p>
 * The hub lists these entities in the members' memory, which costs a write per activation
 * and deletion. If all members stop, or only call-only members remain, the entities
 * continue at their next call, message or alarm. If a member crashes before it has
 * removed a deleted entity from the list, the entity is activated again without a state.
 * <p>
 * Under {@code divergence}, both sides of a network partition activate the listed
 * entities. If one is durable, only the instance that started last can write, so a call
 * that changes the other instance fails with {@code CHILD_STOPPED}.
 *
 * <h2>Deletion</h2>
 * <p>
 * If an entity with a {@code State} in the {@code jdbc} store deletes itself, the
 * idempotency key of that call is kept. If a deleted entity is not durable, the hub
 * remembers the deletion in memory for at least ten minutes, and for a day while a member
 * is missing. This prevents a member that was disconnected from bringing the entity back.
 *
 * <h2>Network partitions</h2>
 * <p>
 * Use the {@code database} preset or a quorum strategy, so that only one side of a
 * network partition runs entities. Under the default strategy, {@code divergence}, both
 * sides activate the entity. For a durable entity, the database still accepts the writes
 * of only one instance at a time. However, calls fail more often, and the other instance
 * can return outdated state and miss a newer alarm.
 *
 * @see ProcessHubOperations#entity(Class, String)
 * @see State
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@HubProcess("")
public @interface HubEntity {

    /**
     * The name of the entity type. It must be unique within the hub, and is part of the
     * key of every stored entity.
     * @return the type name, without a slash
     */
    @AliasFor(annotation = HubProcess.class)
    String value();

    /**
     * Alias for {@link HubProcess#hub()}.
     * @return the name of the hub, or an empty string for all hubs
     */
    @AliasFor(annotation = HubProcess.class)
    String hub() default "";

    /**
     * How long an entity stays active after its last call or message. Alarms, events and
     * scheduled methods do not reset this timeout. Property placeholders are resolved.
     * @return the idle timeout
     */
    @AliasFor(annotation = HubProcess.class)
    String idleTimeout() default "10m";

    /**
     * Alias for {@link HubProcess#retention()}. Messages and calls with an idempotency
     * key count as writes, and extend the retention. Reads do not.
     * <p>
     * During a pass, each member reads at least 500 entities of the type per poll, and
     * more if the database is fast. It polls about once a second, and deletes the expired
     * entities in its own ranges. Between passes it waits for a tenth of the retention,
     * at most an hour. An entity is activated for its deletion. If the time of an
     * entity's last write is unknown, its retention begins with the first check.
     * @return the retention, or an empty string to retain entities forever
     */
    @AliasFor(annotation = HubProcess.class)
    String retention() default "";

    /**
     * Alias for {@link HubProcess#durable()}.
     * @return {@code false} to keep the states only in the cluster's memory
     */
    @AliasFor(annotation = HubProcess.class)
    boolean durable() default true;

    /**
     * Alias for {@link HubProcess#pipelined()}.
     * @return {@code false} to begin each call only after the previous one has been
     * committed
     */
    @AliasFor(annotation = HubProcess.class)
    boolean pipelined() default false;

    /**
     * Alias for {@link HubProcess#computes()}.
     * @return {@code true} to use platform threads instead of virtual threads
     */
    @AliasFor(annotation = HubProcess.class)
    boolean computes() default false;

}
