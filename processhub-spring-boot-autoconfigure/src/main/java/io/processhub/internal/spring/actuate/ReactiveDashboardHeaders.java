package io.processhub.internal.spring.actuate;

import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import reactor.core.publisher.Mono;

import org.springframework.http.HttpHeaders;
import org.springframework.http.HttpMethod;
import org.springframework.util.StringUtils;
import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.server.ServerWebExchange;
import org.springframework.web.server.WebFilter;
import org.springframework.web.server.WebFilterChain;

/**
 * Adds the dashboard's headers on WebFlux, where an endpoint operation has no access to
 * the exchange. The filter is unordered, so it runs after Spring Security. A separate
 * management server inherits it.
 */
public final class ReactiveDashboardHeaders implements WebFilter {

    private final Dashboard dashboard;

    private final SingletonSupplier<String> prefix;

    /**
     * Create the filter.
     * @param endpointPath supplies the endpoint's path, or {@code null} if it is not
     * exposed on the web
     */
    public ReactiveDashboardHeaders(Dashboard dashboard, Supplier<@Nullable String> endpointPath) {
        this.dashboard = dashboard;
        this.prefix = SingletonSupplier.of(() -> {
            String path = endpointPath.get();
            return (path != null) ? StringUtils.trimTrailingCharacter(path, '/') + "/" : "";
        });
    }

    @Override
    public Mono<Void> filter(ServerWebExchange exchange, WebFilterChain chain) {
        String prefix = this.prefix.obtain();
        String path = exchange.getRequest().getPath().pathWithinApplication().value();
        if (prefix.isEmpty() || !path.startsWith(prefix) || !HttpMethod.GET.equals(exchange.getRequest().getMethod())) {
            return chain.filter(exchange);
        }
        String rest = path.substring(prefix.length());
        HttpHeaders headers = exchange.getResponse().getHeaders();
        if (this.dashboard.isPage(rest) || rest.startsWith(Dashboard.SEGMENT + "/")) {
            Dashboard.HEADERS.forEach(headers::set);
        }
        if (rest.equals(Dashboard.SEGMENT + "/" + Dashboard.SESSION)
                && exchange.getAttribute(CsrfTokens.REACTIVE) instanceof Mono<?> token) {
            return token.doOnNext((value) -> CsrfTokens.headers(CsrfTokens.REACTIVE, value).forEach(headers::set))
                .then(Mono.defer(() -> chain.filter(exchange)));
        }
        return chain.filter(exchange);
    }

}
