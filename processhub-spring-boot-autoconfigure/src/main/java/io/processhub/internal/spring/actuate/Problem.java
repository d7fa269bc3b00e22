package io.processhub.internal.spring.actuate;

import com.fasterxml.jackson.annotation.JsonInclude;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.OperationResponseBody;

/**
 * The RFC 9457 problem details of a rejected request.
 *
 * @param detail a message that names the given value and the expected one
 * @param ended how the child ended, if that is why the request was rejected
 */
public record Problem(String title, int status, String detail,
        @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable EndedChild ended) implements OperationResponseBody {
}
