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
