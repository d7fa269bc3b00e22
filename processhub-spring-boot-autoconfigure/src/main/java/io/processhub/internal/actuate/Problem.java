package io.processhub.internal.actuate;

/**
 * The RFC 9457 problem details of a rejected request.
 *
 * @param detail a message that names the given value and the expected one
 */
public record Problem(String title, int status, String detail) {
}
