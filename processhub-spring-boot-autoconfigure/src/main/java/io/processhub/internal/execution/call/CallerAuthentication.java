package io.processhub.internal.execution.call;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

import io.processhub.internal.execution.type.Coroutines;

import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.authentication.AuthenticationTrustResolver;
import org.springframework.security.authentication.AuthenticationTrustResolverImpl;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.GrantedAuthority;
import org.springframework.security.core.authority.SimpleGrantedAuthority;
import org.springframework.security.core.context.SecurityContext;
import org.springframework.security.core.context.SecurityContextHolder;

/**
 * Sends the name and authorities of a Spring Security caller along with a call. Local
 * calls use the same text form as remote ones, so a child sees the same authentication
 * wherever it runs. Credentials, details and the principal object are never copied.
 */
final class CallerAuthentication {

    static final String NAME = "auth:name";

    /** Marks a call whose user is unknown, as opposed to one that has no user. */
    static final String LOST = "auth:lost";

    private static final String KIND = "auth:kind";

    private static final String AUTHORITY = "auth:";

    private static final AuthenticationTrustResolver TRUST = new AuthenticationTrustResolverImpl();

    private CallerAuthentication() {
    }

    /** Add the current thread's authentication, if it has one. */
    static void capture(Map<String, String> context) {
        Authentication caller = SecurityContextHolder.getContext().getAuthentication();
        if (caller == null || !caller.isAuthenticated()) {
            if (Coroutines.mayHaveLostContext()) {
                context.put(LOST, "");
            }
            return;
        }
        context.put(NAME, String.valueOf(caller.getName()));
        // Record the kind of authentication. Otherwise, an anonymous caller would pass an
        // isAuthenticated() rule in the child.
        context.put(KIND, TRUST.isAnonymous(caller) ? "anonymous" : TRUST.isRememberMe(caller) ? "remembered" : "full");
        int count = 0;
        for (GrantedAuthority authority : caller.getAuthorities()) {
            String text = authority.getAuthority();
            if (text != null && !text.isBlank()) {
                context.put(AUTHORITY + count++, text);
            }
        }
    }

    /**
     * Set the caller's authentication on the current thread. It never has to be cleared,
     * because the thread executes only this call.
     */
    static void apply(Map<String, String> context) {
        String name = context.get(NAME);
        if (name == null) {
            return;
        }
        List<GrantedAuthority> authorities = new ArrayList<>();
        for (int i = 0; context.containsKey(AUTHORITY + i); i++) {
            authorities.add(new SimpleGrantedAuthority(context.getOrDefault(AUTHORITY + i, "")));
        }
        SecurityContext security = SecurityContextHolder.createEmptyContext();
        security.setAuthentication(switch (context.getOrDefault(KIND, "")) {
            case "full" -> UsernamePasswordAuthenticationToken.authenticated(name, null, authorities);
            case "remembered" -> new RememberMeAuthenticationToken("processhub", name, authorities);
            default -> new AnonymousAuthenticationToken("processhub", name, authorities);
        });
        SecurityContextHolder.setContext(security);
    }

}
