package io.processhub.internal.spring.actuate;

import java.util.Map;

import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Passes Spring Security's CSRF token to the dashboard in response headers, which scripts
 * of other origins cannot read. The token is read reflectively, because Spring Security
 * is optional and has an unrelated token type for each web stack.
 */
final class CsrfTokens {

    /** The type of the servlet token, and the name of its request attribute. */
    static final String SERVLET = "org.springframework.security.web.csrf.CsrfToken";

    /** The type of the reactive token, and the name of its exchange attribute. */
    static final String REACTIVE = "org.springframework.security.web.server.csrf.CsrfToken";

    private CsrfTokens() {
    }

    static Map<String, String> headers(String type, Object token) {
        Class<?> declared = ClassUtils.resolveClassName(type, token.getClass().getClassLoader());
        return Map.of("ProcessHub-Csrf-Header", get(declared, token, "getHeaderName"), "ProcessHub-Csrf-Token",
                get(declared, token, "getToken"));
    }

    private static String get(Class<?> type, Object token, String getter) {
        return String.valueOf(ReflectionUtils.invokeMethod(ClassUtils.getMethod(type, getter), token));
    }

}
