package io.processhub.internal.execution.type;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;
import reactor.util.context.ContextView;

import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;
import org.springframework.util.ClassUtils;

/**
 * Makes a call as the user in Reactor's context, which is the only place where WebFlux
 * has its user. An idempotency key belongs to the user of the calling thread.
 */
final class ReactiveUser {

    private static final boolean HAS_SECURITY = ClassUtils
        .isPresent("org.springframework.security.core.context.SecurityContext", ReactiveUser.class.getClassLoader());

    private ReactiveUser() {
    }

    /** Return whether a context belongs to a request that Spring Security has seen. */
    static boolean isIn(ContextView context) {
        return HAS_SECURITY && Security.isIn(context);
    }

    /** Make a call once the user has been loaded, which may need a session store. */
    static Mono<Object> call(ContextView context, Supplier<CompletableFuture<@Nullable Object>> call) {
        return isIn(context) ? Security.call(context, call) : Mono.fromFuture(call);
    }

    /** Inner class that avoids a hard dependency on Spring Security. */
    private static final class Security {

        static boolean isIn(ContextView context) {
            return context.hasKey(SecurityContext.class);
        }

        static Mono<Object> call(ContextView context, Supplier<CompletableFuture<@Nullable Object>> call) {
            return ReactiveSecurityContextHolder.getContext()
                .contextWrite(context)
                .filter((user) -> user.getAuthentication() != null)
                .switchIfEmpty(Mono.fromSupplier(Security::anonymous))
                .flatMap((user) -> Mono.fromFuture(() -> callAs(user, call)));
        }

        /** Without a user, the request would count as a job, which may repeat any key. */
        private static SecurityContext anonymous() {
            return new SecurityContextImpl(new AnonymousAuthenticationToken("processhub", "anonymousUser",
                    AuthorityUtils.createAuthorityList("ROLE_ANONYMOUS")));
        }

        private static CompletableFuture<@Nullable Object> callAs(SecurityContext user,
                Supplier<CompletableFuture<@Nullable Object>> call) {
            SecurityContext previous = SecurityContextHolder.getContext();
            SecurityContextHolder.setContext(user);
            try {
                return call.get();
            }
            finally {
                SecurityContextHolder.setContext(previous);
            }
        }

    }

}
