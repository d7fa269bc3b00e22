package io.processhub.internal.spring.autoconfigure.properties;

import java.time.Duration;

import io.processhub.internal.Values;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.ClassUtils;
import org.springframework.util.unit.DataSize;

/**
 * Properties for queuing and executing calls to children.
 *
 * @param maxQueuedSize Maximum total size of the calls queued for the children of a hub
 * on this member. Defaults to one eighth of the maximum heap size.
 * @param maxQueuedSizePerChild Maximum total size of the calls queued for one child.
 * Defaults to one quarter of max-queued-size.
 * @param blockedAfter Time after which a call or lifecycle callback that has not returned
 * is reported as blocked.
 * @param onBlocked Action to take on a blocked call, in addition to reporting it.
 * @param propagateAuthentication Whether to propagate the name and authorities of the
 * Spring Security caller with a call. Credentials are never propagated.
 * @param problemDetails Whether to convert failed calls in controllers to ProblemDetail
 * responses.
 */
public record CallProperties(@Nullable DataSize maxQueuedSize, @Nullable DataSize maxQueuedSizePerChild,
        @DefaultValue("10s") Duration blockedAfter, @DefaultValue("report") ExecutionSettings.OnBlocked onBlocked,
        @DefaultValue("false") boolean propagateAuthentication, @DefaultValue("false") boolean problemDetails) {

    private static final String SECURITY = "org.springframework.security.core.context.SecurityContextHolder";

    ExecutionSettings toSettings(boolean addCarriers, Runnable threadInitializer) {
        Values.check(!this.propagateAuthentication || ClassUtils.isPresent(SECURITY, getClass().getClassLoader()),
                "propagate-authentication", true, "false, because Spring Security is not on the class path");
        long total = (this.maxQueuedSize != null) ? this.maxQueuedSize.toBytes() : ExecutionSettings.HEAP_SHARE;
        long perChild = (this.maxQueuedSizePerChild != null) ? this.maxQueuedSizePerChild.toBytes()
                : Math.max(1, total / 4);
        return new ExecutionSettings(total, perChild, this.blockedAfter, this.onBlocked, this.propagateAuthentication,
                addCarriers, threadInitializer, () -> false);
    }

}
