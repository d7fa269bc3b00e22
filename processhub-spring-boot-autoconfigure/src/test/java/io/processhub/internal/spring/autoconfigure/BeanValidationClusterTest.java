package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;
import jakarta.validation.ConstraintViolationException;
import jakarta.validation.Valid;
import jakarta.validation.Validation;
import jakarta.validation.Validator;
import jakarta.validation.constraints.Min;
import jakarta.validation.constraints.Size;
import org.aopalliance.aop.Advice;
import org.aopalliance.intercept.MethodInterceptor;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Mono;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.http.ProblemDetail;
import org.springframework.http.ResponseEntity;
import org.springframework.test.util.ReflectionTestUtils;
import org.springframework.validation.annotation.Validated;
import org.springframework.validation.beanvalidation.MethodValidationInterceptor;
import org.springframework.validation.beanvalidation.MethodValidationPostProcessor;
import org.springframework.web.bind.annotation.RestControllerAdvice;
import org.springframework.web.method.annotation.ExceptionHandlerMethodResolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** Tests constraints on the methods of an entity that runs on another member. */
@Tag("calls")
@Tag("messages")
class BeanValidationClusterTest {

    private static final TestApplications applications = TestApplications
        .withPreset("jdbc:h2:mem:validation;DB_CLOSE_DELAY=-1");

    private static ProcessHubTemplate hub;

    @BeforeAll
    static void start() {
        applications.start(Application.class, "processhub.messages.max-attempts=1000000");
        hub = applications.startHub(Application.class, "processhub.calls.problem-details=true",
                "processhub.cluster.call-only=true");
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @Test
    void callerReceivesViolationsAndStatus400() {
        Profile profile = hub.entity(Profile.class, "plain");
        profile.rename("Ann");
        Throwable thrown = assertViolates(() -> profile.rename("Annabel"), "rename.name");
        assertThat(profile.name()).isEqualTo("Ann");
        assertThat(problemFor(thrown).getStatus()).isEqualTo(400);
        assertThat(problemFor(thrown).getProperties()).containsEntry("notExecuted", true);
        assertThat(problemFor(thrown).getProperties().get("violations")).asString()
            .contains("path=rename.name", "message=");
        // Reactor adds suppressed exceptions of its own.
        assertThat(problemFor(catchThrowable(Mono.error(thrown)::block)).getStatus()).isEqualTo(400);
    }

    @Test
    void declaredAndStoredExceptionHasViolations() {
        Profile profile = hub.entity(Profile.class, "keyed", CallOptions.idempotent("k"));
        assertViolates(() -> profile.order(List.of(new Line(0))), "order.lines[0].pieces");
        assertViolates(() -> profile.order(List.of(new Line(0))), "order.lines[0].pieces");
    }

    @Test
    void futureFailsWithViolations() {
        assertThat(catchThrowable(hub.entity(Profile.class, "future").later(0)::join)).cause()
            .isInstanceOf(ConstraintViolationException.class);
    }

    @Test
    void adaptedViolationsArriveInTheSameWay() {
        Profile profile = hub.entity(Profile.class, "adapted");
        assertViolates(() -> profile.adapted(0, List.of()), "adapted.count");
        assertViolates(() -> profile.adapted(1, List.of(new Line(0))), "adapted.lines[0].pieces");
    }

    @Test
    void violationsWithinMethodAreFailures() {
        Profile profile = hub.entity(Profile.class, "nested");
        assertThat(catchThrowable(() -> profile.delegate(0, 1))).isInstanceOf(ChildCallException.class);
        assertThat(catchThrowable(() -> profile.delegate(1, 0))).isInstanceOf(ChildCallException.class);
    }

    @Test
    void invalidReturnValueIsServerError() {
        Throwable thrown = catchThrowable(hub.entity(Profile.class, "reply")::count);
        assertThat(thrown).isInstanceOf(ChildCallException.class);
        assertThat(problemFor(thrown).getStatus()).isEqualTo(500);
    }

    @Test
    void invalidMessageIsNotRetried() {
        hub.send(HubMessage.toEntity(Profile.class, "message", (profile) -> profile.rename("Annabel"))
            .onFailure(HubMessage.toEntity(Profile.class, "failed", (profile) -> profile.rename("done"))));
        // The attempts would outlast the test's timeout.
        await().until(() -> hub.entity(Profile.class, "failed").name().equals("done"));
    }

    private static Throwable assertViolates(ThrowingCallable call, String path) {
        Throwable thrown = catchThrowable(call);
        assertThat(thrown).isInstanceOfSatisfying(ConstraintViolationException.class,
                (ex) -> assertThat(ex.getConstraintViolations()).singleElement().satisfies((violation) -> {
                    assertThat(violation.getPropertyPath()).hasToString(path);
                    assertThat(violation.getPropertyPath().iterator().next().getName()).isSubstringOf(path);
                    assertThat(violation.getMessage()).isNotBlank();
                    assertThat(violation.getRootBeanClass()).isEqualTo(ProfileEntity.class);
                }));
        return thrown;
    }

    private static ProblemDetail problemFor(Throwable thrown) {
        for (Object advice : applications.context(hub).getBeansWithAnnotation(RestControllerAdvice.class).values()) {
            var handler = new ExceptionHandlerMethodResolver(advice.getClass()).resolveMethodByThrowable(thrown);
            if (handler != null) {
                Object response = ReflectionTestUtils.invokeMethod(advice, handler.getName(), thrown);
                return (ProblemDetail) ((response instanceof ResponseEntity<?> entity) ? entity.getBody() : response);
            }
        }
        throw new AssertionError("No handler", thrown);
    }

    public interface Profile {

        void rename(@Size(max = 5) String name);

        String name();

        void order(List<@Valid Line> lines) throws ConstraintViolationException;

        CompletableFuture<Integer> later(@Min(1) int count);

        @Min(1)
        int count();

        void delegate(int count, int pieces);

        void adapted(@Min(1) int count, List<@Valid Line> lines);

    }

    public record Line(@Min(1) int pieces) {
    }

    @Validated
    @HubEntity("profile")
    static class ProfileEntity implements Profile {

        private final State<String> state;

        ProfileEntity(State<String> state) {
            this.state = state;
        }

        @Override
        public void rename(String name) {
            this.state.set(name);
        }

        @Override
        public String name() {
            return this.state.orElse("");
        }

        @Override
        public void order(List<Line> lines) {
        }

        @Override
        public CompletableFuture<Integer> later(int count) {
            return CompletableFuture.completedFuture(count);
        }

        @Override
        public int count() {
            return 0;
        }

        @Override
        public void delegate(int count, int pieces) {
            adapting(this).later(count).join();
            throw new ConstraintViolationException(
                    Validation.buildDefaultValidatorFactory().getValidator().validate(new Line(pieces)));
        }

        @Override
        public void adapted(int count, List<Line> lines) {
        }

        static Profile adapting(Object target) {
            ProxyFactory factory = new ProxyFactory(target);
            factory.addAdvice(new MethodValidationInterceptor(
                    () -> Validation.buildDefaultValidatorFactory().getValidator(), true));
            return (Profile) factory.getProxy();
        }

    }

    @PlainApplication
    @Import({ TestApplications.Database.class, ProfileEntity.class })
    static class Application {

        @Bean
        static MethodValidationPostProcessor validation() {
            return new MethodValidationPostProcessor() {

                @Override
                protected Advice createMethodValidationAdvice(Supplier<Validator> validator) {
                    MethodInterceptor plain = new MethodValidationInterceptor(validator, false);
                    MethodInterceptor adapting = new MethodValidationInterceptor(validator, true);
                    return (MethodInterceptor) (
                            call) -> (call.getMethod().getName().equals("adapted") ? adapting : plain).invoke(call);
                }

            };
        }

    }

}
