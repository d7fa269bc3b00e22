package io.processhub.internal.execution.transaction;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubProcess;
import io.processhub.State;
import io.processhub.internal.execution.transaction.Accounts.Entries;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.aop.Advisor;
import org.springframework.aop.support.NameMatchMethodPointcutAdvisor;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Role;
import org.springframework.context.event.EventListener;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.transaction.annotation.Transactional;

/** Adds an entity type for each kind of Spring advice to {@link Accounts}. */
@Configuration(proxyBeanMethods = false)
@EnableResilientMethods(proxyTargetClass = true)
public class AdvisedAccounts {

    /**
     * The aspects around {@link Api#execute}, by its script. They precede Spring's own
     * advice.
     */
    static final Map<String, MethodInterceptor> ASPECTS = new ConcurrentHashMap<>();

    @Bean
    @Role(BeanDefinition.ROLE_INFRASTRUCTURE)
    static Advisor aspects() {
        NameMatchMethodPointcutAdvisor advisor = new NameMatchMethodPointcutAdvisor((MethodInterceptor) (
                call) -> ASPECTS.getOrDefault((String) call.getArguments()[0], MethodInvocation::proceed).invoke(call));
        advisor.setMappedName("execute");
        advisor.setClassFilter((type) -> type == Plain.class || type == InTransaction.class);
        advisor.setOrder(0);
        return advisor;
    }

    /** The methods that have the advice of their type. */
    public interface Api {

        void execute(String script) throws Refused;

        CompletableFuture<Long> later(String before, String after) throws Refused;

        Mono<Long> mono(String before, String after, boolean switchesThread) throws Refused;

    }

    public record LaterSignal(String child, String before, String after) {
    }

    public record Signal(String child, String script) {
    }

    public abstract static class Subject extends Accounts.Bean implements Api, AlarmListener {

        Subject(State<Entries> state, ChildContext<Void> child, Accounts.Env env) {
            super(state, child, env);
        }

        @Override
        public void execute(String script) throws Refused {
            plain(script);
        }

        @Override
        public Mono<Long> mono(String before, String after, boolean switchesThread) throws Refused {
            plain(before);
            return Mono.fromCallable(() -> plain(after))
                .subscribeOn(switchesThread ? Schedulers.boundedElastic() : Schedulers.immediate());
        }

        @EventListener
        public Mono<Void> onLater(LaterSignal signal) throws Refused {
            return signal.child().equals(child().key().value()) ? mono(signal.before(), signal.after(), true).then()
                    : Mono.empty();
        }

        @EventListener
        public void on(Signal signal) throws Refused {
            if (signal.child().equals(child().key().value())) {
                plain(signal.script());
            }
        }

    }

    @HubProcess(value = "none", idleTimeout = "1000h")
    static class Plain extends Subject {

        Plain(State<Entries> state, ChildContext<Void> child, Accounts.Env env) {
            super(state, child, env);
        }

    }

    @HubProcess(value = "transactional", idleTimeout = "1000h")
    @Transactional
    static class InTransaction extends Subject {

        InTransaction(State<Entries> state, ChildContext<Void> child, Accounts.Env env) {
            super(state, child, env);
        }

        @Override
        public void execute(String script) throws Refused {
            super.execute(script);
        }

        @Override
        public CompletableFuture<Long> later(String before, String after) throws Refused {
            return super.later(before, after);
        }

        @Override
        public Mono<Long> mono(String before, String after, boolean switchesThread) throws Refused {
            return super.mono(before, after, switchesThread);
        }

        @Override
        public void onAlarm() throws Refused {
            super.onAlarm();
        }

        @Override
        public void on(Signal signal) throws Refused {
            super.on(signal);
        }

    }

    @HubProcess(value = "retry", idleTimeout = "1000h")
    @Retryable(delay = 0)
    static class Retried extends Subject {

        Retried(State<Entries> state, ChildContext<Void> child, Accounts.Env env) {
            super(state, child, env);
        }

        @Override
        public void execute(String script) throws Refused {
            super.execute(script);
        }

        @Override
        public CompletableFuture<Long> later(String before, String after) throws Refused {
            return super.later(before, after);
        }

        @Override
        public Mono<Long> mono(String before, String after, boolean switchesThread) throws Refused {
            return super.mono(before, after, switchesThread);
        }

        @Override
        public void onAlarm() throws Refused {
            super.onAlarm();
        }

        @Override
        public void on(Signal signal) throws Refused {
            super.on(signal);
        }

    }

    @HubProcess(value = "retry-transactional", idleTimeout = "1000h")
    @Retryable(delay = 0)
    static class RetriedTransaction extends InTransaction {

        RetriedTransaction(State<Entries> state, ChildContext<Void> child, Accounts.Env env) {
            super(state, child, env);
        }

    }

}
