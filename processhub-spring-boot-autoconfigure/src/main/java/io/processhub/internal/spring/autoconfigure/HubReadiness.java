package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.boot.availability.ApplicationAvailability;
import org.springframework.boot.availability.AvailabilityChangeEvent;
import org.springframework.boot.availability.LivenessState;
import org.springframework.boot.availability.ReadinessState;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;

/**
 * Keeps the application from being ready or live after a hub has lost its cluster, which
 * only a restart repairs. It polls, because Spring Boot or the application may declare
 * either after the loss.
 */
public final class HubReadiness implements ApplicationListener<ContextRefreshedEvent>, DisposableBean {

    private final ConfigurableApplicationContext context;

    private volatile @Nullable Job check;

    HubReadiness(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() == this.context && this.check == null) {
            List<HubParts> hubs = List.copyOf(this.context.getBeansOfType(HubParts.class, false, false).values());
            this.context.getBeanProvider(ApplicationAvailability.class)
                .ifUnique((availability) -> this.check = Job
                    .every(Duration.ofMillis(500), "withdraw the readiness and liveness",
                            () -> check(hubs, availability))
                    .start(new Scheduler("processhub-readiness")));
        }
    }

    private void check(List<HubParts> hubs, ApplicationAvailability availability) {
        if (this.context.isClosed() || hubs.stream()
            .noneMatch((parts) -> parts.lifecycle().isRunning() && parts.hub().endedBecause().isPresent())) {
            return;
        }
        if (availability.getLivenessState() == LivenessState.CORRECT) {
            AvailabilityChangeEvent.publish(this.context, LivenessState.BROKEN);
        }
        if (availability.getReadinessState() == ReadinessState.ACCEPTING_TRAFFIC) {
            AvailabilityChangeEvent.publish(this.context, ReadinessState.REFUSING_TRAFFIC);
        }
    }

    @Override
    public void destroy() {
        Optional.ofNullable(this.check).ifPresent(Job::cancel);
    }

}
