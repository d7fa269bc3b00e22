package io.processhub.internal.execution.call;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Hook;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.MDC;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.autoproxy.DefaultAdvisorAutoProxyCreator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.security.access.prepost.PreAuthorize;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.authentication.RememberMeAuthenticationToken;
import org.springframework.security.authentication.TestingAuthenticationToken;
import org.springframework.security.authorization.method.AuthorizationManagerBeforeMethodInterceptor;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.SecurityContextHolder;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** A child's code sees its own caller's propagated context and nothing else. */
@Tag("calls")
@Tag("security")
@Tag("variation")
class CallIsolationClusterTest {

    private static final InheritableThreadLocal<String> TENANT = new InheritableThreadLocal<>();

    private static final Queue<String> seen = new ConcurrentLinkedQueue<>();

    private static final CountDownLatch queued = new CountDownLatch(1);

    @AfterEach
    void clear() {
        TENANT.remove();
        SecurityContextHolder.clearContext();
    }

    private static ClusterTestKit start(int members, String... properties) {
        return TestApplications.kit(Application.class).properties(properties).start(members);
    }

    /** Return the current thread's context, and leave values behind to detect leaks. */
    private static String observe() {
        String known = TENANT.get() + " " + MDC.get("left");
        TENANT.set("left behind");
        MDC.put("left", "behind");
        return known;
    }

    @Test
    void noThreadLocalValueIsInheritedOrLeftOverFromAnEarlierCallback() {
        seen.clear();
        TENANT.set("acme");
        try (ClusterTestKit cluster = start(1)) {
            Stream.of("a", "b").forEach((id) -> cluster.hub().start(ChildSpec.of(id, Account.class)).join().orThrow());
            AccountApi account = cluster.hub().client(AccountApi.class, "a");
            List<CompletableFuture<String>> calls = IntStream.range(0, 50)
                .mapToObj((_) -> account.context().thenApply((known) -> known + ", " + observe()))
                .toList();
            queued.countDown();

            assertThat(calls).map(CompletableFuture::join).containsOnly("null null, null null");
            await().untilAsserted(() -> assertThat(seen).containsExactlyInAnyOrder("run null null", "run null null",
                    "hook null null", "hook null null", "listener null null", "listener null null"));
        }
    }

    @Test
    void withoutTheOptInNoCallIsAuthenticatedOnAnyMember() {
        try (ClusterTestKit cluster = start(2)) {
            cluster.hub().start(ChildSpec.of("a", Account.class)).join().orThrow();
            for (TestMember member : cluster.members()) {
                AccountApi account = member.hub().client(AccountApi.class, "a");
                assertThat(as(user("ROLE_ADMIN"), account::close))
                    .isEqualTo("AuthenticationCredentialsNotFoundException");
                assertThatThrownBy(account::close).hasMessageContaining("processhub.calls.propagate-authentication");
            }
        }
    }

    @Test
    void withTheOptInNameAndAuthoritiesArriveOnEveryMemberWithoutCredentials() {
        try (ClusterTestKit cluster = start(2, "processhub.calls.propagate-authentication=true")) {
            cluster.hub().start(ChildSpec.of("a", Account.class)).join().orThrow();
            for (TestMember member : cluster.members()) {
                AccountApi account = member.hub().client(AccountApi.class, "a");
                assertThat(as(user("ROLE_ADMIN", "a,b"), account::close)).isEqualTo("ann [ROLE_ADMIN, a,b] null null");
                assertThat(as(user("ROLE_USER"), account::close)).isEqualTo("AuthorizationDeniedException");
                assertThat(as(new AnonymousAuthenticationToken("key", "guest",
                        AuthorityUtils.createAuthorityList("ROLE_ADMIN")), account::close))
                    .isEqualTo("AuthorizationDeniedException");
                assertThat(as(new RememberMeAuthenticationToken("key", "ann",
                        AuthorityUtils.createAuthorityList("ROLE_ADMIN")), account::close))
                    .isEqualTo("AuthorizationDeniedException");
                Authentication unverified = user("ROLE_ADMIN");
                unverified.setAuthenticated(false);
                assertThat(as(unverified, account::close)).isEqualTo("AuthenticationCredentialsNotFoundException");
            }
        }
    }

    private static Authentication user(String... authorities) {
        TestingAuthenticationToken user = new TestingAuthenticationToken("ann", "password", authorities);
        user.setDetails("session");
        return user;
    }

    /** Return the result of a call, or the simple name of the child's exception. */
    private static String as(Authentication caller, Supplier<String> call) {
        SecurityContextHolder.getContext().setAuthentication(caller);
        try {
            return call.get();
        }
        catch (ChildCallException ex) {
            return String.valueOf(ex.thrown()).replaceFirst(".*\\.", "");
        }
    }

    interface AccountApi {

        CompletableFuture<String> context();

        String close();

    }

    @HubProcess("account")
    static class Account implements ChildProcess<Void>, AccountApi {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            seen.add("run " + observe());
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public CompletableFuture<String> context() {
            await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> queued.getCount() == 0);
            return CompletableFuture.completedFuture(observe());
        }

        @Override
        @PreAuthorize("hasRole('ADMIN') and isFullyAuthenticated()")
        public String close() {
            Authentication caller = Objects.requireNonNull(SecurityContextHolder.getContext().getAuthentication());
            return caller.getName() + " " + caller.getAuthorities() + " " + caller.getCredentials() + " "
                    + caller.getDetails();
        }

    }

    @PlainApplication
    @Import(Account.class)
    static class Application {

        @Bean
        static DefaultAdvisorAutoProxyCreator proxies() {
            DefaultAdvisorAutoProxyCreator proxies = new DefaultAdvisorAutoProxyCreator();
            proxies.setProxyTargetClass(true);
            return proxies;
        }

        @Bean
        static Advisor preAuthorize() {
            return AuthorizationManagerBeforeMethodInterceptor.preAuthorize();
        }

        @Bean
        Hook<ProcessHubEvent.ChildStarted> hook() {
            return Hook.of("observer", ProcessHubEvent.ChildStarted.class, (_) -> seen.add("hook " + observe()));
        }

        @EventListener(ProcessHubEvent.ChildStarted.class)
        void started() {
            seen.add("listener " + observe());
        }

    }

}
