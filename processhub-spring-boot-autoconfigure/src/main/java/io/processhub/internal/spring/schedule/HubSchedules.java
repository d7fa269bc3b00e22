package io.processhub.internal.spring.schedule;

import java.lang.reflect.Method;
import java.time.Clock;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;

import io.processhub.HubScheduled;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Job;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextRefreshedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.scheduling.config.ScheduledTask;
import org.springframework.scheduling.config.ScheduledTaskHolder;
import org.springframework.util.ClassUtils;

/**
 * Finds the application's {@link HubScheduled} methods, and registers a child type for
 * each schedule with its hub. This happens when all singletons exist, because only then
 * are the classes behind their declared types known.
 */
public final class HubSchedules implements SmartInitializingSingleton, ApplicationListener<ContextRefreshedEvent>,
        DisposableBean, ScheduledTaskHolder {

    /** Has the name of the annotation, because the manual mentions this logger. */
    private static final Logger log = EscapingLogger.of(HubScheduled.class);

    private final ConfigurableApplicationContext context;

    private final ConfigurableListableBeanFactory beans;

    private final ObjectProvider<HubParts> hubs;

    private final ObjectProvider<Clock> clock;

    private volatile @Nullable Map<String, Entry> entries;

    private final Job progress = Job
        .every(Duration.ofSeconds(5), "check the progress of schedules",
                () -> stats().forEach(ScheduleStats::checkProgress))
        .blocking();

    HubSchedules(ConfigurableApplicationContext context, ObjectProvider<HubParts> hubs, ObjectProvider<Clock> clock) {
        this.context = context;
        this.beans = context.getBeanFactory();
        this.hubs = hubs;
        this.clock = clock;
    }

    /** A schedule that runs in one of this application's hubs. */
    static final class Entry {

        private final Schedule schedule;

        private final HubParts hub;

        private final ScheduleStats stats;

        private final AtomicReference<@Nullable UnconfirmedRun> unconfirmed = new AtomicReference<>();

        Entry(Schedule schedule, HubParts hub, ScheduleStats stats) {
            this.schedule = schedule;
            this.hub = hub;
            this.stats = stats;
        }

        Schedule schedule() {
            return this.schedule;
        }

        HubParts hub() {
            return this.hub;
        }

        ScheduleStats stats() {
            return this.stats;
        }

        AtomicReference<@Nullable UnconfirmedRun> unconfirmed() {
            return this.unconfirmed;
        }

    }

    @Override
    public void afterSingletonsInstantiated() {
        if (!entries().isEmpty()) {
            this.progress.start(Scheduler.WATCHDOG);
        }
    }

    @Override
    public void onApplicationEvent(ContextRefreshedEvent event) {
        if (event.getApplicationContext() == this.context) {
            stats().forEach(ScheduleStats::applicationStarted);
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public void destroy() {
        this.progress.cancel();
    }

    /** Return the schedules by the IDs of their children. */
    private synchronized Map<String, Entry> entries() {
        Map<String, Entry> found = this.entries;
        if (found == null) {
            found = new TreeMap<>();
            for (Schedule schedule : scan()) {
                HubParts hub = hubOf(schedule);
                if (hub != null) {
                    register(schedule, hub);
                    found.put(schedule.childId(), new Entry(schedule, hub,
                            new ScheduleStats(hub.configSummary().hubId(), schedule.name(), hub.hub(), clock())));
                }
            }
            this.entries = found;
        }
        return found;
    }

    Entry entry(String childId) {
        return Objects.requireNonNull(entries().get(childId), () -> "The ID of a schedule's child must begin with "
                + ScheduleKeys.PREFIX + " and equal its type: " + childId);
    }

    InstantSource clock() {
        return this.clock.getIfUnique(() -> Time.WALL);
    }

    public List<ScheduleStats> stats() {
        return entries().values().stream().map(Entry::stats).toList();
    }

    /**
     * Return the problems of one hub's schedules on this member, by the schedule's name.
     */
    public Map<String, List<String>> problems(String hubId) {
        Map<String, List<String>> problems = new TreeMap<>();
        stats().stream()
            .filter((schedule) -> schedule.hubId().equals(hubId))
            .forEach((schedule) -> problems.put(schedule.name(), schedule.problems()));
        problems.values().removeIf(List::isEmpty);
        return problems;
    }

    private List<Schedule> scan() {
        Map<String, Schedule> byName = new TreeMap<>();
        Map<Class<?>, Map<Method, Set<HubScheduled>>> byClass = new HashMap<>();
        for (String beanName : this.beans.getBeanNamesForType(Object.class, true, false)) {
            Class<?> type = classOf(beanName);
            if (type == null || !AnnotationUtils.isCandidateClass(type, HubScheduled.class)) {
                continue;
            }
            byClass.computeIfAbsent(type, HubSchedules::annotatedMethods).forEach((method, annotations) -> {
                for (HubScheduled annotation : annotations) {
                    Schedule schedule = Schedule.of(annotation, beanName, method, this.beans);
                    Schedule other = (schedule != null) ? byName.putIfAbsent(schedule.name(), schedule) : null;
                    if (other != null) {
                        throw Schedule.invalid(method,
                                "its name '" + other.name() + "' is also used by " + Schedule.describe(other.method())
                                        + " (beans '" + beanName + "' and '" + other.beanName() + "')");
                    }
                }
            });
        }
        return List.copyOf(byName.values());
    }

    private @Nullable Class<?> classOf(String beanName) {
        Object singleton = this.beans.getSingleton(beanName);
        Class<?> type = (singleton != null && !this.beans.isFactoryBean(beanName))
                ? AopProxyUtils.ultimateTargetClass(singleton) : this.beans.getType(beanName, false);
        return (type != null) ? ClassUtils.getUserClass(type) : null;
    }

    private static Map<Method, Set<HubScheduled>> annotatedMethods(Class<?> type) {
        try {
            return MethodIntrospector.selectMethods(type,
                    (MethodIntrospector.MetadataLookup<Set<HubScheduled>>) (method) -> {
                        Set<HubScheduled> annotations = AnnotatedElementUtils.findMergedRepeatableAnnotations(method,
                                HubScheduled.class);
                        return annotations.isEmpty() ? null : annotations;
                    });
        }
        catch (IllegalStateException | LinkageError ex) {
            // The class of a lazy bean may refer to a library that is absent.
            log.debug("Failed to search {} for scheduled methods.", type.getName(), ex);
            return Map.of();
        }
    }

    /** Return the hub of a schedule, or null if that hub is disabled on this member. */
    private @Nullable HubParts hubOf(Schedule schedule) {
        for (HubParts hub : this.hubs) {
            SpringChildTypes types = (SpringChildTypes) hub.types();
            List<String> names = types.hubNames();
            if (schedule.hub().isEmpty() ? names.size() > 1 : !names.contains(schedule.hub())) {
                throw Schedule.invalid(schedule.method(), "its attribute 'hub' must name one of the hubs " + names);
            }
            if (schedule.hub().isEmpty() || schedule.hub().equals(types.hubName())) {
                return hub;
            }
        }
        return null;
    }

    private void register(Schedule schedule, HubParts hub) {

        ((SpringChildTypes) hub.types()).addInternal(schedule.childId(),
                this.beans.getBeanNamesForType(ScheduleChild.class)[0]);
    }

    /**
     * Return a snapshot for Actuator's {@code scheduledtasks} endpoint. Asks the
     * children.
     */
    @Override
    public Set<ScheduledTask> getScheduledTasks() {
        Set<ScheduledTask> tasks = new LinkedHashSet<>();
        entries().values().stream().collect(Collectors.groupingBy(Entry::hub)).forEach((hub, schedules) -> {
            Map<String, ScheduleStatus> statuses = (hub.hub().isAlive() ? ScheduleStatus.of(hub.operations())
                    : List.<ScheduleStatus>of())
                .stream()
                .collect(Collectors.toMap(ScheduleStatus::name, (status) -> status));
            schedules.forEach(
                    (entry) -> tasks.add(TaskSnapshot.of(entry.schedule(), statuses.get(entry.schedule().name()))));
        });
        return tasks;
    }

}
