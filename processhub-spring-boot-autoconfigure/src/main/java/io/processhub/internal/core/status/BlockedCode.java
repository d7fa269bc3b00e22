package io.processhub.internal.core.status;

/**
 * A call or callback of a child that has not returned in time.
 *
 * @param child the ID of the child
 * @param operation the method that was called, or the lifecycle step
 * @param seconds how long the operation has been running
 * @param stack the current stack trace of its thread
 */
public record BlockedCode(String child, String operation, long seconds, String stack) {

}
