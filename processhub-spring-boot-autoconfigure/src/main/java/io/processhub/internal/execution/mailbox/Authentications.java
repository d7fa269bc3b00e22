package io.processhub.internal.execution.mailbox;

import io.processhub.internal.support.logging.FailureText;
import org.jspecify.annotations.Nullable;

import org.springframework.security.authentication.AuthenticationCredentialsNotFoundException;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.util.ClassUtils;

/** Consults Spring Security, if the application has it. */
final class Authentications {

    private static final boolean PRESENT = ClassUtils.isPresent("org.springframework.security.core.Authentication",
            Authentications.class.getClassLoader());

    private Authentications() {
    }

    /** Return the name of the current thread's user, which may be an anonymous one. */
    static @Nullable String currentName() {
        Authentication user = PRESENT ? SecurityContextHolder.getContext().getAuthentication() : null;
        return (user != null && user.isAuthenticated()) ? user.getName() : null;
    }

    /**
     * Return the advice to append to a failure, which is empty unless it lacked a user.
     */
    static String adviceFor(Throwable failure) {
        return (PRESENT && FailureText.causes(failure)
            .anyMatch(AuthenticationCredentialsNotFoundException.class::isInstance))
                    ? ". The caller's authentication reaches a child only if all members set processhub.calls.propagate-authentication=true"
                    : "";
    }

}
