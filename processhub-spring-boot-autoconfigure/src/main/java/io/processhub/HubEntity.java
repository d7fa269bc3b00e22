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
 * declares its calls, and has no {@code run} method:
 *
 * <pre>
 * &#64;HubEntity("counter")
 * record Counter(State&lt;Long&gt; count) implements CounterApi {
 *     public long increment() {
 *         return count.update(0L, (value) -&gt; value + 1);
 *     }
 * }
 *
 * hub.entity(CounterApi.class, "visits").increment();
 * </pre>
 * <p>
 * This annotation is equivalent to {@link HubProcess} with an {@code idleTimeout}. An
 * entity keeps its data in a {@link State}, or in its own fields with {@link Handover}
 * and {@link ChildContext#save save}. To run code at activation and passivation,
 * implement {@link ChildLifecycle}.
 * <p>
 * Use the {@code database} preset or a quorum strategy, so that only one side of a
 * network partition runs entities. See {@code docs/reference/entities.md} for the rules
 * of activation, passivation, moves and deletion.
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
