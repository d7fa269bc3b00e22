package io.processhub.internal.execution.event;

import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.HubProcess;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.context.event.EventListener;
import org.springframework.core.annotation.Order;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests hooks, event listeners and customizers that are defined as beans. */
@Tag("events")
class HookContextClusterTest {

    private final ApplicationContextRunner runner = TestApplications.runner().withUserConfiguration(Application.class);

    @Test
    void hookBeansAndListenersReceiveChildEvents() {
        this.runner.run((context) -> {
            Application application = context.getBean(Application.class);
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            hub.start(ChildSpec.of("a", Greeter.class, "hello")).get(30, TimeUnit.SECONDS).orThrow();
            await().untilAsserted(() -> assertThat(application.byHook).contains("ChildrenStarting", "RegistryInserted",
                    "ChildStarted"));
            hub.stop("a").get(30, TimeUnit.SECONDS).orThrow();
            await().untilAsserted(() -> assertThat(application.byHook).contains("RegistryRemoved"));
            await().untilAsserted(
                    () -> assertThat(application.byListener).containsExactlyInAnyOrderElementsOf(application.byHook));
            // ChildStarted is published by the child itself. All other events have a
            // single order.
            await().untilAsserted(
                    () -> assertThat(application.byListener).filteredOn((event) -> !event.equals("ChildStarted"))
                        .containsExactlyElementsOf(
                                application.byHook.stream().filter((event) -> !event.equals("ChildStarted")).toList()));
            assertThat(context.getBean(HookRegistry.class).hooks()).extracting(Hook::id).containsExactly("all");
        });
    }

    @Test
    void customizersApplyInOrderAndRegistryKeepsOriginalSpec() {
        this.runner.run((context) -> {
            ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
            hub.start(ChildSpec.of("b", Greeter.class, "hello")).get(30, TimeUnit.SECONDS).orThrow();
            await().untilAsserted(
                    () -> assertThat(Greeter.GREETINGS).containsEntry(ChildKey.of("b"), "hello, dear b! {mood=good}"));
            assertThat(hub.find("b").orElseThrow().spec().args()).hasToString("\"hello\"");
        });
    }

    @Test
    void duplicateHookIdIsRejected() {
        this.runner.withBean("other", Hook.class, () -> Hook.of("all", ProcessHubEvent.class, (event) -> {
        })).run((context) -> assertThat(context).getFailure().rootCause().hasMessageContaining("hook id: 'all'"));
    }

    @HubProcess("greeter")
    static class Greeter implements ChildProcess<String> {

        static final Map<ChildKey, String> GREETINGS = new ConcurrentHashMap<>();

        @Override
        public void run(ChildContext<String> child) throws Exception {
            GREETINGS.put(child.key(), child.args() + " " + child.metadata());
            Thread.sleep(Long.MAX_VALUE);
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class Application {

        final Queue<String> byHook = new ConcurrentLinkedQueue<>();

        final Queue<String> byListener = new ConcurrentLinkedQueue<>();

        @Bean
        @Scope("prototype")
        Greeter greeter() {
            return new Greeter();
        }

        @Bean
        Hook<ProcessHubEvent> all() {
            return Hook.of("all", ProcessHubEvent.class, (event) -> this.byHook.add(event.getClass().getSimpleName()));
        }

        @EventListener
        void on(ProcessHubEvent event) {
            this.byListener.add(event.getClass().getSimpleName());
        }

        @Bean
        @Order(2)
        ChildSpecCustomizer exclaiming() {
            return (spec) -> spec.args(text(spec) + "!").metadata("mood", "good");
        }

        @Bean
        @Order(1)
        ChildSpecCustomizer addressing() {
            return (spec) -> spec.args(text(spec) + ", dear " + spec.key());
        }

        /**
         * Return the arguments as text. The first customizer receives JSON, and later
         * ones receive the previous customizer's result.
         */
        private static String text(ChildSpec spec) {
            return String.valueOf(spec.args()).replace("\"", "");
        }

    }

}
