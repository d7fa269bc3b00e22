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
 * only handles calls and receives its {@link ChildContext} as a constructor parameter.
 *
 * <pre class="code">
 * &#064;HubProcess("price-feed")
 * class PriceFeed implements ChildProcess&lt;String&gt; {
 *     public void run(ChildContext&lt;String&gt; child) throws Exception {
 *         while (child.isActive()) {
 *             poll(child.args());
 *             child.sleep(Duration.ofSeconds(1));
 *         }
 *     }
 * }
 * </pre>
 * <p>
 * The class becomes a prototype bean that the component scan detects. The hub creates one
 * instance for each incarnation of a child, with constructor injection, and destroys it
 * when the incarnation ends.
 * <p>
 * For a lambda or a class that you cannot annotate, annotate a {@code @Bean} method that
 * returns a {@code ChildProcess}. It is called for each incarnation.
 * <p>
 * See {@code docs/reference/child-types.md} for the lifecycle and the supported Spring
 * features, and {@code docs/reference/supervision.md} for heartbeats and start limits.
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
     * must be unique within the hub, and is the bean's qualifier, not its name.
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
     * and its calls run on platform threads, so that they do not delay virtual threads.
     * Give its sockets a read timeout, because an interrupt does not end a platform
     * thread's read.
     * @return {@code true} to use platform threads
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
     * to 10000, for example {@code "50"}. Restarts, takeovers, moves and promotions also
     * count. Property placeholders are resolved. An entity type cannot have a limit.
     * @return the limit, or an empty string for no limit
     */
    String maxStartsPerSecond() default "";

    /**
     * How long an active replica may go without a {@linkplain ChildContext#heartbeat()
     * heartbeat}, for example {@code "30s"}. The hub then interrupts the child, which
     * counts as a failure. Property placeholders are resolved. An entity type cannot have
     * this timeout.
     * @return the timeout, or an empty string if the child sends no heartbeats
     */
    String heartbeatTimeout() default "";

    /**
     * Whether children of this type and their state are stored in the hub's durable
     * store, if it has one. Stop all children of the type before changing this attribute,
     * or they lose their state.
     * @return {@code false} to keep them only in the cluster's memory
     */
    boolean durable() default true;

    /**
     * Whether a child with a {@link State} runs its next call while earlier calls wait
     * for their commit, so that they share one write. Enable it only if the child's
     * methods have no external side effects, which could reveal an uncommitted state.
     * @return whether calls are pipelined
     */
    boolean pipelined() default false;

}
