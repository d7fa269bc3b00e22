package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Scope;
import org.springframework.core.annotation.AliasFor;
import org.springframework.stereotype.Component;

/**
 * Declares a child type of the hub. The class either implements {@link ChildProcess}, or
 * has no {@code run} method and only handles calls. In that case it holds no thread
 * between calls, and receives its {@link ChildContext} as a constructor parameter.
 * <p>
 * An annotated class becomes a prototype bean that the application's component scan
 * detects. The hub creates one instance for each incarnation of a child, with constructor
 * injection, and destroys it when the incarnation ends.
 * <p>
 * The annotation can also be placed on a {@code @Bean} method that returns a {@code
 * ChildProcess}. The method is then called for each incarnation. Use this form for a
 * lambda or for a class that you cannot annotate.
 *
 * <h2>Lifecycle</h2>
 * <p>
 * The application fails to start if a child type requires a bean that does not exist.
 * Children start at Spring Boot's {@code ApplicationReadyEvent}, or at the context
 * refresh if the application was not launched with Spring Boot's {@code run} method. They
 * leave the member when the context is closed, stopped or paused, and the hub starts
 * again with the context. A slow constructor, destroy method or {@link RoleAware#onRole}
 * is reported like a blocked call, but only a heartbeat timeout interrupts it.
 * <p>
 * Until children may start, a new member is {@code CORDONED} and receives none.
 * Application runners delay them by at most {@code processhub.startup-timeout}. The wait
 * also ends as soon as the application's code starts a child.
 *
 * <h2>Spring features</h2>
 * <p>
 * A child can be an {@code ApplicationListener} or have {@code @EventListener} methods.
 * Conditions and returned events work as usual, but exceptions are logged and do not
 * reach the publisher. Standbys receive no events, and queued events are dropped when the
 * child stops or moves. If 10,000 events and calls are waiting for a child, further
 * events are logged and dropped. For a {@code @TransactionalEventListener}, the event is
 * queued in the specified phase. The method never runs in the publisher's transaction,
 * even with {@code BEFORE_COMMIT}.
 * <p>
 * A {@code @Scheduled} method runs only after {@code run} has begun, and skips the
 * executions that a busy child misses. Its schedule starts again after each restart or
 * move. The {@code scheduler} attribute is ignored, and Actuator does not list the task.
 * <p>
 * Startup fails if {@code @Cacheable}, {@code @CachePut} or a JCache equivalent has
 * neither a key that uses the target nor a key generator, or if a method is
 * {@code @Async}. A cache key can include the child's ID as {@code #root.target.id} if
 * the class has a {@code getId()} method. If a bean method returns an interface, the hub
 * finds the annotations only when it builds the first child. This support for Spring
 * features does not apply to child types in a parent context.
 * <p>
 * Spring applies advice such as {@code @Transactional} through a subclass. A record or
 * final class that needs one fails startup, and a class with only private constructors
 * fails at its first use. Do not declare the methods of an advised class {@code final}:
 * as on any bean, they would run without the advice and without the instance's fields.
 * All attempts of a {@code @Retryable} method count as one call, with one timeout.
 */
@Target({ ElementType.TYPE, ElementType.METHOD })
@Retention(RetentionPolicy.RUNTIME)
@Documented
@Component
@Scope("prototype")
@Qualifier
public @interface HubProcess {

    /**
     * The name of the child type, as used in specs and in {@code application.yml}. It
     * must be unique within the hub. The name is a qualifier of the bean: the alias
     * prevents Spring from using it as the bean name.
     * @return the type name
     */
    @AliasFor(annotation = Qualifier.class, attribute = "value")
    String value();

    /**
     * The hub to which this type belongs, if the application has several hubs. Types that
     * belong to different hubs may have the same name.
     * @return the name of the hub, or an empty string for all hubs
     */
    String hub() default "";

    /**
     * Whether children of this type compute for seconds without blocking. Such a child
     * and its calls run on platform threads, so that they do not occupy the carrier
     * threads, one per processor, that all virtual threads share.
     * <p>
     * The hub shows the ID and stack trace of a child that occupies a carrier in the log
     * and the health details. Waiting in native code or in a class initializer also
     * occupies one. The hub never adds carriers beyond
     * {@code jdk.virtualThreadScheduler.maxPoolSize}. If it adds none, computing children
     * can delay all virtual threads, including those that send responses.
     * <p>
     * A member with a fraction of a core can also report an occupied carrier for a
     * child's first call, which loads classes.
     * <p>
     * An interrupt does not end a platform thread's read from a {@code java.net.Socket}.
     * Give the socket a read timeout, or a stop or a heartbeat timeout leaves the child
     * stuck.
     * @return {@code true} to use platform threads instead of virtual threads
     */
    boolean computes() default false;

    /**
     * Makes this an entity type, and sets how long an entity stays active after its last
     * call, for example {@code "10m"}. Property placeholders are resolved. An entity is
     * activated by a call and never started explicitly, and its class must not implement
     * {@link ChildProcess}.
     * @return the idle timeout, or an empty string if this is not an entity type
     * @see HubEntity
     */
    String idleTimeout() default "";

    /**
     * How long an entity is retained after its last write, for example {@code "90d"}. It
     * is then deleted, unless it has an alarm or a pending message. Property placeholders
     * are resolved.
     * @return the retention, or an empty string to retain entities forever
     */
    String retention() default "";

    /**
     * How many children of this type may start per second in the whole cluster, from 0.1
     * to 10000, for example {@code "50"}. Property placeholders are resolved. First
     * starts, restarts, takeovers, moves, replicas and promotions all count. If members
     * disagree, the lowest limit applies. An entity type cannot have a limit.
     * <p>
     * The limit also applies to the recovery after a full restart, and on members that
     * set none. Each side of a network partition has its own limit. A single second can
     * exceed it by a tenth, or more if a member is overloaded or the network delays
     * messages. A placeholder that resolves to an empty string turns it off.
     * <ul>
     * <li>A child that waits for its turn is shown as {@code starting} or {@code
     * restarting}. It can be stopped, paused or updated, and calls wait for it until
     * their timeout.</li>
     * <li>A start completes while the child is still waiting, unless it uses
     * {@link StartOptions#awaitBuilt(boolean)}. A child whose start reports
     * {@code TimedOut} still starts.</li>
     * <li>A child keeps running on its old member until the limit allows its move to
     * begin. It has to wait on its new member only if the move then takes over 10
     * seconds.</li>
     * <li>A member that shuts down moves its children at the limited rate for half of
     * {@code
     * processhub.shutdown-timeout}. The remaining children then hand over their state and
     * wait on their new members. To avoid that downtime, raise the timeout or drain the
     * member first.</li>
     * <li>{@code ClusterTestKit} applies the limit, and {@code ChildTestKit} ignores
     * it.</li>
     * </ul>
     * @return the limit, or an empty string for no limit
     */
    String maxStartsPerSecond() default "";

    /**
     * How long an active replica may go without a {@linkplain ChildContext#heartbeat()
     * heartbeat}, for example {@code "30s"}. The time counts from its start, its
     * promotion or its last heartbeat, excluding JVM pauses, customizers, the hub's own
     * reads and writes, and time in which children are suspended or no carrier thread is
     * free. On a timeout, the hub logs the child's stack trace and interrupts it, which
     * counts as a failure.
     * <p>
     * Property placeholders are resolved. An entity type cannot have this timeout.
     * @return the timeout, or an empty string if the child sends no heartbeats
     */
    String heartbeatTimeout() default "";

    /**
     * Whether children of this type and their state are stored in the hub's durable
     * store. Has no effect unless the hub has such a store.
     * <p>
     * The spec of an excluded child has the metadata entry
     * {@code processhub.durable=false}. Stop all children of the type before changing
     * this attribute. Otherwise, each loses its state at its next start, and its registry
     * record keeps the previous setting until it is updated.
     * <p>
     * The hub acknowledges the start or stop of a durable child only after its commit,
     * for which it waits up to {@code processhub.durability.time-limit}.
     * <p>
     * After a restart of all members, durable children remain {@code PENDING} for {@code
     * processhub.durability.cluster-settle}, so that other members can join. The {@code
     * database} preset skips this wait. Each member then takes over {@code
     * processhub.durability.recovery-rate} children per second, with higher epochs than
     * before. Stopped and completed children stay stopped, even if the configuration
     * declares them.
     * @return {@code false} to keep them only in the cluster's memory
     */
    boolean durable() default true;

    /**
     * Whether a child with a {@link State} runs its next call while earlier calls wait
     * for their commit, so that they share one write. Replies, calls to children,
     * messages and transactions never reveal an uncommitted state, but a method's other
     * side effects can. Enable it only if the child's methods have no such effects.
     * @return {@code true} to begin a call before the previous one has been committed
     */
    boolean pipelined() default false;

}
