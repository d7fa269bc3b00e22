package io.processhub;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Allows calls to a {@link HubProcess} child to run concurrently, each on its own thread.
 * Without this annotation, calls run one at a time, in the order in which each caller
 * made them.
 * <p>
 * The child's event listeners and scheduled methods then run concurrently too, and
 * {@code processhub.calls.max-queued-size-per-child} limits the running calls.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Documented
public @interface Concurrent {

}
