package io.processhub.sample;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.http.HttpMethod;
import org.springframework.http.HttpStatus;
import org.springframework.stereotype.Component;
import org.springframework.web.ErrorResponseException;
import org.springframework.web.servlet.HandlerInterceptor;
import org.springframework.web.servlet.config.annotation.InterceptorRegistry;
import org.springframework.web.servlet.config.annotation.WebMvcConfigurer;

/** Configures which requests the web server accepts. */
@Component
final class WebServer implements WebServerFactoryCustomizer<TomcatServletWebServerFactory>, WebMvcConfigurer {

    /**
     * Allow encoded slashes and backslashes in paths. Monitor IDs may contain them, but
     * Tomcat rejects them by default.
     */
    @Override
    public void customize(TomcatServletWebServerFactory server) {
        server.addConnectorCustomizers((connector) -> {
            connector.setEncodedSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
            connector.setEncodedReverseSolidusHandling(EncodedSolidusHandling.PASS_THROUGH.getValue());
        });
    }

    @Override
    public void addInterceptors(InterceptorRegistry registry) {
        registry.addInterceptor(new SameSite());
    }

    /**
     * Rejects cross-site requests other than GET, so that other websites cannot submit
     * forms or files through a visitor's browser.
     */
    private static final class SameSite implements HandlerInterceptor {

        @Override
        public boolean preHandle(HttpServletRequest request, HttpServletResponse response, Object handler) {
            if (!HttpMethod.GET.matches(request.getMethod())
                    && "cross-site".equals(request.getHeader("Sec-Fetch-Site"))) {
                throw new ErrorResponseException(HttpStatus.FORBIDDEN);
            }
            return true;
        }

    }

}
