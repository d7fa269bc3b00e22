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
 * <h2>Passivation</h2>
 * <p>
 * A call that arrives during passivation activates the entity again.
 * {@code processhub.max-active-entities} is checked one to ten times per second, so a
 * burst can exceed it briefly. The entity's epoch increases with every activation, but
 * not with an ordinary restart of an active entity.
 * <p>
 * Before the hub passivates a {@code Handover}, it stores the result of
 * {@code exportState} if that has changed since the activation or the last save. The
 * unsaved changes of a {@code Handover} survive a planned move, but not a crash or a lost
 * quorum. A call that only reads never changes the stored state.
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
     * How long an entity stays active after its last call or message. Property
     * placeholders are resolved.
     * @return the idle timeout
     */
    @AliasFor(annotation = HubProcess.class)
    String idleTimeout() default "10m";

    /**
     * Alias for {@link HubProcess#retention()}.
     * <p>
     * Each member checks up to 500 entities of the type per second, and deletes those in
     * its own ranges. Between passes it waits for a tenth of the retention, at most an
     * hour. An entity is activated for its deletion. If the time of an entity's last
     * write is unknown, its retention begins with the first check.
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
    boolean pipelined() default true;

    /**
     * Alias for {@link HubProcess#computes()}.
     * @return {@code true} to use platform threads instead of virtual threads
     */
    @AliasFor(annotation = HubProcess.class)
    boolean computes() default false;

}
