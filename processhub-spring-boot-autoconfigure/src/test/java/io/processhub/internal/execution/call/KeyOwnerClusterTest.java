package io.processhub.internal.execution.call;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.IdempotencyConflictException;
import io.processhub.State;
import io.processhub.support.FixedPlacement;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.security.authentication.AnonymousAuthenticationToken;
import org.springframework.security.authentication.UsernamePasswordAuthenticationToken;
import org.springframework.security.core.Authentication;
import org.springframework.security.core.authority.AuthorityUtils;
import org.springframework.security.core.context.ReactiveSecurityContextHolder;
import org.springframework.security.core.context.SecurityContextHolder;
import org.springframework.security.core.context.SecurityContextImpl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Under the defaults, an idempotency key never returns another caller's result. */
@Tag("calls")
@Tag("security")
@Tag("variation")
class KeyOwnerClusterTest {

    private static final CallOptions KEY = CallOptions.idempotent("1");

    private static final AtomicInteger orders = new AtomicInteger();

    @AutoClose
    private static final ClusterTestKit kit = TestApplications.kit(Application.class)
        .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc")
        .start(2);

    private final String id = FixedPlacement.id();

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void repeatByAnotherUserIsAConflict(String type) {
        CallOptions options = KEY.withEntityType(type);
        String voucher = as(user("ada"), () -> kit.hub().entity(Vouchers.class, this.id, options).issue(List.of(1, 2)));
        for (TestMember member : kit.members()) {
            Supplier<String> repeat = () -> member.hub().entity(Vouchers.class, this.id, options).issue(List.of(1, 2));
            for (Authentication other : List.of(user("bob"), new AnonymousAuthenticationToken("key", "anonymousUser",
                    AuthorityUtils.createAuthorityList("ROLE_ANONYMOUS")))) {
                assertThatExceptionOfType(IdempotencyConflictException.class).isThrownBy(() -> as(other, repeat));
            }
            assertThat(as(user("ada"), repeat)).isEqualTo(voucher);
            assertThat(repeat.get()).as("a job").isEqualTo(voucher);
        }
    }

    /** WebFlux has its user only in Reactor's context, and loads it from the session. */
    @Test
    void repeatByAnotherReactiveUserIsAConflict() {
        Mono<String> call = kit.hub().entity(Vouchers.class, this.id, KEY.withEntityType("durable")).issueLater();
        Function<Mono<Authentication>, String> request = (user) -> call
            .contextWrite(ReactiveSecurityContextHolder
                .withSecurityContext(user.publishOn(Schedulers.boundedElastic()).map(SecurityContextImpl::new)))
            .block();
        String voucher = request.apply(Mono.just(user("ada")));
        for (Mono<Authentication> other : List.of(Mono.just(user("bob")), Mono.<Authentication>empty())) {
            assertThatExceptionOfType(IdempotencyConflictException.class).isThrownBy(() -> request.apply(other));
        }
        assertThat(request.apply(Mono.just(user("ada")))).isEqualTo(voucher);
        assertThat(as(user("ada"), call::block)).as("the same user on a servlet thread").isEqualTo(voucher);
        assertThat(call.block()).as("a job").isEqualTo(voucher);
    }

    @Test
    void propagatedUsersHaveSeparateKeys() {
        try (ClusterTestKit other = TestApplications.kit(Application.class)
            .properties("processhub.durability.store=none", "processhub.calls.propagate-authentication=true")
            .start(1)) {
            Supplier<String> call = () -> other.hub()
                .entity(Vouchers.class, this.id, KEY.withEntityType("memory"))
                .issue(List.of());
            String voucher = as(user("ada"), call);
            assertThat(as(user("bob"), call)).isNotEqualTo(voucher);
            assertThat(as(user("ada"), call)).isEqualTo(voucher);
        }
    }

    @Test
    void userMayRepeatTheCallOfAJob() {
        Supplier<String> call = () -> kit.hub()
            .entity(Vouchers.class, this.id, KEY.withEntityType("durable"))
            .issue(List.of());
        String voucher = call.get();
        assertThat(as(user("ada"), call)).isEqualTo(voucher);
    }

    @ParameterizedTest
    @ValueSource(strings = { "handover", "alarm" })
    void childWithoutAStateRejectsAKey(String type) {
        kit.hub().start(ChildSpec.of(this.id, type, null)).join().orThrow();
        int before = orders.get();
        for (TestMember member : kit.members()) {
            assertThatExceptionOfType(ChildCallException.class)
                .isThrownBy(() -> member.hub().client(Desk.class, this.id, KEY).order())
                .withMessageContaining("State")
                .matches(ChildCallException::wasNotExecuted);
        }
        assertThat(kit.hub().client(Desk.class, this.id).order()).isEqualTo(before + 1);
    }

    private static Authentication user(String name) {
        return UsernamePasswordAuthenticationToken.authenticated(name, null, List.of());
    }

    private static String as(Authentication user, Supplier<String> call) {
        SecurityContextHolder.getContext().setAuthentication(user);
        try {
            return call.get();
        }
        finally {
            SecurityContextHolder.clearContext();
        }
    }

    interface Vouchers {

        String issue(List<Integer> items);

        Mono<String> issueLater();

    }

    interface Desk {

        default int order() {
            return -1;
        }

    }

    @HubEntity("durable")
    record Durable(State<String> last) implements Vouchers {

        @Override
        public String issue(List<Integer> items) {
            return this.last.update("", (_) -> UUID.randomUUID().toString());
        }

        @Override
        public Mono<String> issueLater() {
            return Mono.just(issue(List.of()));
        }

    }

    @HubEntity(value = "memory", durable = false)
    record InMemory(State<String> last) implements Vouchers {

        @Override
        public String issue(List<Integer> items) {
            return this.last.update("", (_) -> UUID.randomUUID().toString());
        }

        @Override
        public Mono<String> issueLater() {
            return Mono.just(issue(List.of()));
        }

    }

    @HubProcess("alarm")
    static class AlarmDesk implements Desk, AlarmListener {

        @Override
        public int order() {
            return orders.incrementAndGet();
        }

        @Override
        public void onAlarm() {
        }

    }

    @HubProcess("handover")
    static class HandoverDesk extends AlarmDesk implements Handover<String> {

        @Override
        public String exportState() {
            return "";
        }

        @Override
        public void importState(String state) {
        }

    }

    @EnableAutoConfiguration
    @Import({ Durable.class, InMemory.class, AlarmDesk.class, HandoverDesk.class })
    static class Application {

    }

}
