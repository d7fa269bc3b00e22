package io.processhub.browser;

import java.util.List;
import java.util.stream.Stream;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.security.autoconfigure.actuate.web.servlet.EndpointRequest;
import org.springframework.context.annotation.Bean;
import org.springframework.core.env.Environment;
import org.springframework.http.HttpMethod;
import org.springframework.security.config.Customizer;
import org.springframework.security.config.annotation.web.builders.HttpSecurity;
import org.springframework.security.config.annotation.web.configurers.CsrfConfigurer;
import org.springframework.security.config.web.server.ServerHttpSecurity;
import org.springframework.security.core.userdetails.MapReactiveUserDetailsService;
import org.springframework.security.core.userdetails.User;
import org.springframework.security.core.userdetails.UserDetails;
import org.springframework.security.provisioning.InMemoryUserDetailsManager;
import org.springframework.security.web.SecurityFilterChain;
import org.springframework.security.web.csrf.CookieCsrfTokenRepository;
import org.springframework.security.web.server.SecurityWebFilterChain;
import org.springframework.security.web.server.csrf.CookieServerCsrfTokenRepository;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.argumentSet;

/** Uses the dashboard behind Spring Security's form login, with CSRF protection on. */
@Tag("actuator")
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class DashboardSecurityTest {

    private static final List<UserDetails> USERS = List.of(
            User.withUsername("olga").password("{noop}secret").roles("VIEWER", "OPERATOR").build(),
            User.withUsername("vera").password("{noop}secret").roles("VIEWER").build());

    private static final List<String> SEPARATE_PORT = List.of("management.server.port=0",
            "management.server.address=127.0.0.1");

    private Chromium browser;

    private BrowserPage page;

    @BeforeAll
    void start() throws Exception {
        this.browser = Chromium.start();
        this.page = this.browser.page();
    }

    @AfterAll
    void stop() {
        if (this.browser != null) {
            this.browser.close();
        }
    }

    static Stream<Arguments> setups() {
        List<Class<?>> servlet = List.of(ServletSecurity.class);
        List<Class<?>> reactive = List.of(ReactiveSecurity.class);
        return Stream.of(
                argumentSet("MVC, session, context path", servlet, "/shop" + Shop.PAGE,
                        List.of("server.servlet.context-path=/shop")),
                argumentSet("WebFlux, cookie, management port", reactive, Shop.PAGE,
                        Stream.concat(SEPARATE_PORT.stream(), Stream.of(Shop.REACTIVE, "shop.cookie=true")).toList()));
    }

    static Stream<Arguments> otherSetups() {
        List<Class<?>> reactive = List.of(ReactiveSecurity.class);
        return Stream.of(
                argumentSet("MVC, cookie, management port", List.of(ServletSecurity.class, CookieRepository.class),
                        Shop.PAGE, SEPARATE_PORT),
                argumentSet("MVC, csrf.spa(), changed paths", List.of(ServletSecurity.class, Spa.class),
                        "/manage/hubs/dashboard",
                        List.of("management.endpoints.web.base-path=/manage",
                                "management.endpoints.web.path-mapping.processhub=hubs")),
                argumentSet("WebFlux, session, base path", reactive, "/shop" + Shop.PAGE,
                        List.of(Shop.REACTIVE, "spring.webflux.base-path=/shop")));
    }

    @ParameterizedTest
    @MethodSource("setups")
    void operatorActsAndViewerOnlyLooks(List<Class<?>> beans, String path, List<String> properties) throws Exception {
        try (Shop shop = Shop.start(beans,
                Stream
                    .concat(properties.stream(),
                            Stream.of(Shop.SECURED, Shop.WRITABLE, "management.endpoint.processhub.roles=OPERATOR",
                                    "management.endpoint.processhub.show-values=when-authorized"))
                    .toArray(String[]::new))) {
            shop.hub().start(Shop.cart("cart")).join().orThrow();
            for (String part : List.of("dashboard", "@dashboard/main.js", "@dashboard/session", "default/summary")) {
                assertThat(shop.get(path.replace("dashboard", part)).statusCode()).as(part).isEqualTo(302);
            }
            this.page.clearCookies();
            this.page.open(shop.url(path));
            signIn("olga");
            assertThat(postStop(false)).as("CSRF protection is on").isEqualTo(403);
            this.page.activate("Pause cart");
            this.page.awaitText(".title .pill", "Paused");
            this.page.awaitText("#stored-state", "items");
            this.page.evaluate("location.hash = '#/children?type=cart'");
            this.page.activate("Resume all with the type cart");
            this.page.awaitText("dialog[open]", "This resumes 1 child");
            this.page.activate("confirm");
            this.page.awaitText("#toast", "Resumed 1 child");

            this.page.clearCookies();
            this.page.awaitText("#banner", "Your login has expired");
            assertThat(this.page.text("main")).isEmpty();
            assertThat(this.page.text("#live")).isEqualTo("Not live");
            this.page.activate("Sign in");
            signIn("vera");
            assertThat(this.page.text("#bar")).contains("Read-only");
            assertThat(this.page.count(".title button")).isZero();
            assertThat(this.page.text("main")).contains("The state is hidden").doesNotContain("Ada", "items");
            assertThat(postStop(true)).as("a viewer's own token").isEqualTo(403);
            assertThat(shop.hub().find("cart")).isPresent();
            this.page.activate("Overview");
            this.page.awaitCount("#members tbody tr", 1);
            assertThat(this.page.text("#members")).contains("Preview").doesNotContain("Rebalance", "Cordon", "Drain");
        }
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("otherSetups")
    void rolesApplyInOtherSetups(List<Class<?>> beans, String path, List<String> properties) throws Exception {
        operatorActsAndViewerOnlyLooks(beans, path, properties);
    }

    /** Sign in, which must return to the dashboard, and open the child's page. */
    private void signIn(String user) {
        this.page.awaitCount("#username", 1);
        this.page.evaluate("document.getElementById('username').value = '" + user
                + "'; document.getElementById('password').value = 'secret'; document.forms[0].submit()");
        this.page.awaitText("#user", user);
        this.page.evaluate("location.hash = '#/child?id=cart'");
        this.page.awaitCount("#why", 1);
    }

    /** Send an action that the page does not offer, with or without the CSRF token. */
    private int postStop(boolean token) {
        return this.page.evaluate(token
                ? "import('./@dashboard/api.js').then(api => api.act('default', 'stop', { id: 'cart' })).then(() => 200, error => error.status)"
                : "fetch('default/stop', { method: 'POST', headers: { 'Content-Type': 'application/json' },"
                        + " body: '{\"id\": \"cart\"}' }).then(response => response.status)")
            .asInt();
    }

    static class ServletSecurity {

        @Bean
        SecurityFilterChain security(HttpSecurity http) {
            return http
                .authorizeHttpRequests((requests) -> requests
                    .requestMatchers(EndpointRequest.to("processhub").withHttpMethod(HttpMethod.POST))
                    .hasRole("OPERATOR")
                    .requestMatchers(EndpointRequest.to("processhub"))
                    .hasRole("VIEWER")
                    .anyRequest()
                    .permitAll())
                .formLogin(Customizer.withDefaults())
                .build();
        }

        @Bean
        InMemoryUserDetailsManager users() {
            return new InMemoryUserDetailsManager(USERS);
        }

    }

    static class CookieRepository {

        @Bean
        Customizer<CsrfConfigurer<HttpSecurity>> cookie() {
            return (csrf) -> csrf.csrfTokenRepository(new CookieCsrfTokenRepository());
        }

    }

    static class Spa {

        @Bean
        Customizer<CsrfConfigurer<HttpSecurity>> spa() {
            return CsrfConfigurer::spa;
        }

    }

    static class ReactiveSecurity {

        @Bean
        SecurityWebFilterChain security(ServerHttpSecurity http, Environment environment) {
            var endpoint = org.springframework.boot.security.autoconfigure.actuate.web.reactive.EndpointRequest
                .to("processhub");
            if (environment.containsProperty("shop.cookie")) {
                http.csrf((csrf) -> csrf.csrfTokenRepository(new CookieServerCsrfTokenRepository()));
            }
            return http
                .authorizeExchange((exchanges) -> exchanges.matchers(endpoint.withHttpMethod(HttpMethod.POST))
                    .hasRole("OPERATOR")
                    .matchers(endpoint)
                    .hasRole("VIEWER")
                    .anyExchange()
                    .permitAll())
                .formLogin(Customizer.withDefaults())
                .build();
        }

        @Bean
        MapReactiveUserDetailsService users() {
            return new MapReactiveUserDetailsService(
                    USERS.stream().map((user) -> User.withUserDetails(user).build()).toList());
        }

    }

}
