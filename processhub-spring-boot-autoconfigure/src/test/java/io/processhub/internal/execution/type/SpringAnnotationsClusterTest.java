package io.processhub.internal.execution.type;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.cache.annotation.CacheKeyGenerator;
import javax.cache.annotation.CacheResult;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;

import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.resilience.annotation.EnableResilientMethods;
import org.springframework.resilience.annotation.Retryable;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests Spring's annotations on child classes. */
@Tag("supervision")
@Tag("events")
@Tag("replicas")
class SpringAnnotationsClusterTest {

    /** The invocations that each instance has recorded, by child ID. */
    private static final Map<String, List<String>> seen = new ConcurrentHashMap<>();

    private static final List<String> built = new CopyOnWriteArrayList<>();

    @AutoClose
    private final TestApplications members = new TestApplications();

    @BeforeEach
    void reset() {
        seen.clear();
        built.clear();
    }

    private static List<String> seen(String id) {
        return seen.computeIfAbsent(id, (_) -> new CopyOnWriteArrayList<>());
    }

    @Test
    void eventsReachTheRunningChildrenInOrderWithTheirCalls() {
        ConfigurableApplicationContext context = this.members.start(Application.class);
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        context.publishEvent(new Price(1));
        hub.start(ChildSpec.of("class", Listening.class)).join().orThrow();
        hub.start(ChildSpec.of("method", "method", null)).join().orThrow();
        List.of("class", "method").forEach((id) -> hub.ask(id, "built", String.class).join());
        seen.clear();

        context.publishEvent(new Price(2));
        context.publishEvent(new Price(-3));
        context.publishEvent(new Price(13));
        List.of("class", "method").forEach((id) -> hub.ask(id, "call", String.class).join());
        context.publishEvent(new Alarm());
        TransactionTemplate transaction = new TransactionTemplate(context.getBean(PlatformTransactionManager.class));
        transaction.executeWithoutResult((status) -> {
            context.publishEvent(new Order(1));
            status.setRollbackOnly();
        });
        transaction.executeWithoutResult((_) -> {
            context.publishEvent(new Order(2));
            context.publishEvent(new Price(4));
        });

        for (String id : List.of("class", "method")) {
            hub.ask(id, "last", String.class).join();
            assertThat(seen(id)).containsExactly("price 2", "call", "alarm", "price 4", "order 2", "last");
        }
        assertThat(context.getBean(Application.class).results).containsExactlyInAnyOrder(2, 2, 4, 4);
        hub.stop("class").join();
        context.publishEvent(new Price(5));
        assertThat(built).containsExactlyInAnyOrder("class", "method");
        assertThat(seen("class")).doesNotContain("price 5");
    }

    @Test
    void scheduledMethodsRunAfterInitializationAndOneAtATime() {
        ProcessHubTemplate hub = this.members.startHub(Application.class, "tick=5ms");
        hub.start(ChildSpec.of("class", Ticking.class)).join().orThrow();
        hub.start(ChildSpec.of("method", "ticking-method", null)).join().orThrow();
        for (String id : List.of("class", "method")) {
            await().untilAsserted(
                    () -> assertThat(List.copyOf(seen(id))).contains("rate", "delay", "cron", "once", "reactive"));
            hub.ask(id, "call", String.class).join();
            hub.stop(id).join();
            assertThat(seen(id)).startsWith("run").containsOnlyOnce("once").containsSequence("call", "call returned");
        }
    }

    @Tag("extended")
    @Test
    void aStandbyReceivesNoTicksUntilItBecomesActive() {
        String[] properties = { "processhub.redundancy.strategy=replication",
                "processhub.redundancy.replication.model=active-passive" };
        List<ConfigurableApplicationContext> both = List.of(this.members.start(Application.class, properties),
                this.members.start(Application.class, properties));
        ProcessHubTemplate hub = both.getFirst().getBean(ProcessHubTemplate.class);
        await().until(() -> hub.members().stream().filter((member) -> member.isUp()).count() == 2);
        hub.start(ChildSpec.of("a", Ticking.class)).join().orThrow();
        await().until(() -> seen("a").stream().filter("run"::equals).count() == 2 && seen("a").contains("cron"));
        assertThat(List.copyOf(seen("a"))).containsOnlyOnce("once");

        boolean firstIsActive = hub.ask("a", "member", String.class).join().equals(hub.localMember().id().value());
        both.get(firstIsActive ? 0 : 1).close();

        await().until(() -> seen("a").stream().filter("once"::equals).count() == 2);
    }

    @Test
    void proxiesWork() {
        ProcessHubTemplate hub = this.members.startHub(Application.class);

        hub.start(ChildSpec.of("a", Advised.class)).join().orThrow();
        assertThat(hub.ask("a", "go", String.class).join()).isEqualTo("attempt 2, transaction true");
        await().until(() -> seen("advised").contains("transaction true"));
    }

    @ParameterizedTest
    @ValueSource(classes = { Cached.class, CachedInAGroup.class, CachedByArgument.class, CachedByLookalikes.class,
            CachedDespiteAGenerator.class, CachedByJCache.class })
    void cacheKeyWithoutTheChildFailsTheStartup(Class<?> type) {
        assertThatThrownBy(() -> this.members.start(List.of(TestApplications.Plain.class, type)))
            .hasStackTraceContaining(type.getName() + ".get has no key");
    }

    @ParameterizedTest
    @ValueSource(classes = { AsyncMethod.class, AsyncClass.class })
    void asyncFailsTheStartup(Class<?> type) {
        assertThatThrownBy(() -> this.members.start(List.of(TestApplications.Plain.class, type)))
            .hasStackTraceContaining("@Async on " + type.getName() + ".run");
    }

    @HubEntity("async")
    static class AsyncMethod implements Runnable {

        @Override
        @Async
        public void run() {
        }

    }

    @HubProcess("async")
    @Async
    static class AsyncClass implements Runnable {

        @Override
        public void run() {
        }

    }

    @HubEntity("cached")
    static class Cached implements Address {

        @Override
        @Cacheable("addresses")
        public String get() {
            return "address";
        }

    }

    @HubProcess("cached")
    static class CachedInAGroup implements Address {

        @Override
        @Caching(put = @CachePut("addresses"))
        public String get() {
            return "address";
        }

    }

    @HubEntity("cached")
    static class CachedByArgument implements Address {

        @Override
        @Cacheable(cacheNames = "addresses", key = "#month")
        public String get() {
            return "address";
        }

    }

    @HubEntity("cached")
    static class CachedByLookalikes implements Address {

        @Override
        @Cacheable(cacheNames = "addresses", key = "{'target.id', #root.targetClass, #target, #order?.target}")
        public String get() {
            return "address";
        }

    }

    @HubEntity("cached")
    @CacheConfig(keyGenerator = "perChild")
    static class CachedDespiteAGenerator implements Address {

        @Override
        @Cacheable(cacheNames = "addresses", key = "#month")
        public String get() {
            return "address";
        }

    }

    @HubEntity("cached")
    static class CachedByJCache implements Address {

        @Override
        @CacheResult
        public String get() {
            return "address";
        }

    }

    interface PerChild extends CacheKeyGenerator {

    }

    interface Address {

        String get();

    }

    record Price(int value) {
    }

    record Order(int number) {
    }

    record Result(int value) {
    }

    static final class Alarm extends ApplicationEvent {

        private static final long serialVersionUID = 1L;

        Alarm() {
            super("test");
        }

    }

    static class Recording implements ChildProcess<Void>, MessageReceiver<String> {

        final ChildContext<Void> child;

        Recording(ChildContext<Void> child) {
            this.child = child;
            built.add(child.key().value());
        }

        void note(String text) {
            seen(this.child.key().value()).add(text);
        }

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            while (child.isActive()) {
                child.sleep(Duration.ofHours(1));
            }
        }

        @Override
        public Object receive(String message) throws InterruptedException {
            note(message);
            return this.child.member().value();
        }

    }

    static class Listener extends Recording implements ApplicationListener<Alarm> {

        Listener(ChildContext<Void> child) {
            super(child);
        }

        @EventListener(condition = "#price.value() > 0")
        Result on(Price price) {
            if (price.value() == 13) {
                throw new IllegalStateException("expected by the test");
            }
            note("price " + price.value());
            return new Result(price.value());
        }

        @TransactionalEventListener
        void on(Order order) {
            note("order " + order.number());
        }

        @Override
        public void onApplicationEvent(Alarm alarm) {
            note("alarm");
        }

    }

    @HubProcess("listening")
    static class Listening extends Listener {

        Listening(ChildContext<Void> child) {
            super(child);
        }

    }

    @HubProcess("ticking")
    static class Ticking extends Recording {

        private volatile CountDownLatch tick = new CountDownLatch(1);

        Ticking(ChildContext<Void> child) {
            super(child);
        }

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            // Give a premature tick time to occur.
            boolean premature = this.tick.await(50, TimeUnit.MILLISECONDS);
            note(premature ? "ticked before run" : "run");
            super.run(child);
        }

        @Override
        public Object receive(String message) throws InterruptedException {
            this.tick = new CountDownLatch(1);
            Object reply = super.receive(message);
            note(this.tick.await(50, TimeUnit.MILLISECONDS) ? "ticked during call" : "call returned");
            return reply;
        }

        @Scheduled(fixedRate = 5)
        void rate() {
            note("rate");
            this.tick.countDown();
        }

        @Scheduled(fixedDelayString = "${tick:10}")
        void delay() {
            note("delay");
        }

        @Scheduled(cron = "-")
        @Scheduled(cron = "* * * * * *", zone = "UTC")
        void cron() {
            note("cron");
        }

        @Scheduled(initialDelay = 1)
        void once() {
            note("once");
        }

        @Scheduled(fixedDelay = 10)
        Mono<Void> reactive() {
            return Mono.fromRunnable(() -> note("reactive"));
        }

    }

    @HubProcess("advised")
    static class Advised implements ChildProcess<Void>, MessageReceiver<String> {

        private int attempts;

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofHours(1));
        }

        @Override
        @Transactional
        @Retryable(delay = 1)
        public Object receive(String message) {
            if (++this.attempts == 1) {
                throw new IllegalStateException("expected by the test");
            }
            return "attempt " + this.attempts + ", transaction "
                    + TransactionSynchronizationManager.isActualTransactionActive();
        }

        @Transactional
        @Scheduled(initialDelay = 1)
        public void tick() {
            seen("advised").add("transaction " + TransactionSynchronizationManager.isActualTransactionActive());
        }

        @Cacheable(cacheNames = "values", key = "#root.target.id")
        public int readOwn() {
            return 1;
        }

        @CachePut(cacheNames = "values", keyGenerator = "perChild")
        public int write() {
            return 1;
        }

        @Cacheable(cacheNames = "values", key = "'value ' + target.id")
        public int readOwnWithoutRoot() {
            return 1;
        }

        @CacheResult(cacheKeyGenerator = PerChild.class)
        public int readGenerated() {
            return 1;
        }

        @CacheEvict("values")
        public void evict() {
        }

    }

    @PlainApplication
    @EnableScheduling
    @EnableResilientMethods(proxyTargetClass = true)
    @EnableTransactionManagement(proxyTargetClass = true)
    @Import({ Listening.class, Ticking.class, Advised.class })
    static class Application {

        final List<Integer> results = new CopyOnWriteArrayList<>();

        @EventListener
        void on(Result result) {
            this.results.add(result.value());
        }

        @Bean
        @HubProcess("method")
        ChildProcess<Void> method(ChildContext<Void> child) {
            return new Listener(child);
        }

        @Bean
        @HubProcess("ticking-method")
        ChildProcess<Void> tickingMethod(ChildContext<Void> child) {
            return new Ticking(child);
        }

        @Bean
        PlatformTransactionManager transactions() {
            return new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:"));
        }

    }

}
