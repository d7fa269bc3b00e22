package io.processhub.internal.execution.event;

import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubEvent.ChildTakenOver;
import io.processhub.ProcessHubEvent.RegistryInserted;
import io.processhub.ProcessHubEvent.RegistryRemoved;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.PayloadApplicationEvent;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests that registry events are published only if a listener subscribes to them. */
@Tag("events")
class RegistryEventsTest {

    private static boolean wants(Class<?> listener, Class<? extends ProcessHubEvent> kind) {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(OnlyHub.class,
                listener)) {
            return context.getBean(EventRelay.class).wants(kind);
        }
    }

    @Test
    void listenerForRegistryEventSubscribesToIt() {
        assertThat(wants(InsertListener.class, RegistryInserted.class)).isTrue();
        assertThat(wants(InsertListener.class, RegistryRemoved.class)).isFalse();
    }

    @Test
    void listenerForAllHubEventsSubscribes() {
        assertThat(wants(HubEventListener.class, RegistryInserted.class)).isTrue();
        assertThat(wants(HubEventListener.class, RegistryRemoved.class)).isTrue();
    }

    @Test
    void typedApplicationListenerSubscribes() {
        assertThat(wants(Typed.class, RegistryRemoved.class)).isTrue();
        assertThat(wants(Typed.class, RegistryInserted.class)).isFalse();
    }

    @Test
    void unrelatedAndCatchAllListenersDoNotSubscribe() {
        assertThat(wants(TakeoverListener.class, RegistryInserted.class)).isFalse();
        assertThat(wants(CatchAllListener.class, RegistryInserted.class)).isFalse();
        assertThat(wants(Untyped.class, RegistryInserted.class)).isFalse();
    }

    @Test
    void otherEventsAreAlwaysPublished() {
        assertThat(wants(CatchAllListener.class, ChildTakenOver.class)).isTrue();
    }

    @Test
    void listenerInParentContextSubscribes() {
        try (AnnotationConfigApplicationContext parent = new AnnotationConfigApplicationContext(InsertListener.class);
                AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            context.setParent(parent);
            context.register(OnlyHub.class);
            context.refresh();
            assertThat(context.getBean(EventRelay.class).wants(RegistryInserted.class)).isTrue();
        }
    }

    @Test
    void unsubscribedEventIsNotPublished() throws InterruptedException {
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext(OnlyHub.class,
                CatchAllListener.class)) {
            EventRelay relay = context.getBean(EventRelay.class);
            relay.accept(new RegistryRemoved(ChildKey.of("a")));
            relay.accept(new ChildTakenOver(ChildKey.of("a"), 1));
            relay.destroy();
            assertThat(context.getBean(CatchAllListener.class).received).hasValue(1);
        }
    }

    static class OnlyHub {

        @Bean
        EventRelay relay(ApplicationContext context) {
            return new EventRelay(context, null);
        }

    }

    static class InsertListener {

        @EventListener
        void on(RegistryInserted event) {
        }

    }

    static class HubEventListener {

        @EventListener
        void on(ProcessHubEvent event) {
        }

    }

    static class TakeoverListener {

        @EventListener
        void on(ChildTakenOver event) {
        }

    }

    static class CatchAllListener {

        final AtomicInteger received = new AtomicInteger();

        @EventListener
        void on(Object event) {
            if (event instanceof ProcessHubEvent) {
                this.received.incrementAndGet();
            }
        }

    }

    static class Typed implements ApplicationListener<PayloadApplicationEvent<RegistryRemoved>> {

        @Override
        public void onApplicationEvent(PayloadApplicationEvent<RegistryRemoved> event) {
        }

    }

    static class Untyped implements ApplicationListener<ApplicationEvent> {

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
        }

    }

}
