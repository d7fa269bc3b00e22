package io.processhub.internal.spring.metrics;

import java.util.Locale;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.TimeGauge;
import io.processhub.internal.spring.schedule.HubSchedules;
import io.processhub.internal.spring.schedule.ScheduleState.Outcome;
import io.processhub.internal.spring.schedule.ScheduleStats;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;

/**
 * Registers the meters of the schedules. It is not a {@code MeterBinder}, because a
 * binder may be called before all scheduled beans exist.
 */
public final class ScheduleMeters implements SmartInitializingSingleton {

    private final ObjectProvider<HubSchedules> schedules;

    private final ObjectProvider<MeterRegistry> registry;

    public ScheduleMeters(ObjectProvider<HubSchedules> schedules, ObjectProvider<MeterRegistry> registry) {
        this.schedules = schedules;
        this.registry = registry;
    }

    @Override
    public void afterSingletonsInstantiated() {
        this.schedules.stream()
            .flatMap((all) -> all.stats().stream())
            .forEach((schedule) -> this.registry.ifUnique((meters) -> register(schedule, meters)));
    }

    private static void register(ScheduleStats schedule, MeterRegistry registry) {
        Tags tags = Tags.of("hub", schedule.hubId(), "schedule", schedule.name());
        for (Outcome outcome : Outcome.values()) {
            FunctionTimer
                .builder("processhub.schedule.runs", schedule, (stats) -> stats.runs(outcome),
                        (stats) -> (double) stats.nanos(outcome), TimeUnit.NANOSECONDS)
                .description("Runs of a schedule whose outcome this member recorded")
                .tags(tags.and("outcome", outcome.name().toLowerCase(Locale.ROOT)))
                .register(registry);
        }
        TimeGauge
            .builder("processhub.schedule.overdue", schedule, TimeUnit.MILLISECONDS,
                    (stats) -> (double) stats.overdue().toMillis())
            .description("Time for which the next run of a schedule has been overdue")
            .tags(tags)
            .register(registry);
    }

}
