package io.processhub.internal.child;

/**
 * A call or callback of a child that has not returned in time.
 *
 * @param child the id of the child
 * @param operation the method that was called, or the lifecycle step
 * @param seconds how long it has been running
 * @param stack where its thread is now
 */
public record BlockedCode(String child, String operation, long seconds, String stack) {

}
