package io.processhub.internal.spring.actuate;

import jakarta.servlet.http.HttpServletResponse;

import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

/**
 * Adds the dashboard's headers to the current servlet response. This is not a filter,
 * because a separate management server does not use the application's filters.
 */
public final class ServletDashboardHeaders implements Dashboard.Headers {

    @Override
    public void add(boolean csrfToken) {
        if (!(RequestContextHolder.getRequestAttributes() instanceof ServletRequestAttributes current)) {
            return;
        }
        HttpServletResponse response = current.getResponse();
        if (response == null) {
            return;
        }
        Dashboard.HEADERS.forEach(response::setHeader);
        Object token = current.getRequest().getAttribute(CsrfTokens.SERVLET);
        if (csrfToken && token != null) {
            CsrfTokens.headers(CsrfTokens.SERVLET, token).forEach(response::setHeader);
        }
    }

}
