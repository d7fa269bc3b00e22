package io.processhub.internal.spring.schedule;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.HubScheduled;
import io.processhub.ScheduledRun;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.execution.type.Coroutines;
import io.processhub.internal.execution.type.KotlinMethods;
import io.processhub.internal.execution.type.NestedCoroutines;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.support.CronExpression;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * A validated {@link HubScheduled} annotation and its method.
 *
 * @param hub the name of the hub that the annotation selects, or an empty string
 */
record Schedule(String name, String hub, Timetable timetable, HubScheduled annotation, String beanName, Method method) {

    /**
     * Resolve and validate an annotation.
     * @return null if the schedule is disabled
     * @throws HubStartException if the annotation or its method is invalid
     */
    static @Nullable Schedule of(HubScheduled annotation, String beanName, Method method,
            ConfigurableListableBeanFactory beans) {
        try {
            EmbeddedValueResolver resolver = new EmbeddedValueResolver(beans);
            UnaryOperator<String> resolve = (text) -> String.valueOf(resolver.resolveStringValue(text)).strip();
            String name = resolve.apply(annotation.name());
            Assert.isTrue(name.matches("[\\p{L}\\p{N}._-]{1,200}"),
                    "its name '" + name + "' must consist of 1 to 200 letters, digits, dots, underscores and hyphens");
            requireInvocable(beanName, method, beans);
            Timetable timetable = timetable(annotation, resolve);
            return (timetable != null)
                    ? new Schedule(name, resolve.apply(annotation.hub()), timetable, annotation, beanName, method)
                    : null;
        }
        catch (IllegalArgumentException | IllegalStateException | DateTimeException ex) {
            throw invalid(method, String.valueOf(ex.getMessage()));
        }
    }

    static HubStartException invalid(Method method, String problem) {
        return new HubStartException(
                "The @HubScheduled method " + describe(method) + " cannot be scheduled: " + problem + ".",
                "Correct the method or its annotation.");
    }

    static String describe(Method method) {
        return ClassUtils.getQualifiedMethodName(method);
    }

    private static void requireInvocable(String beanName, Method method, ConfigurableListableBeanFactory beans) {
        Assert.isTrue(beans.isSingleton(beanName), "its bean '" + beanName + "' must be a singleton");
        Assert.isTrue(
                (KotlinDetector.isSuspendingFunction(method) ? Coroutines.resultType(method)
                        : method.getReturnType()) == void.class
                        && !AnnotatedElementUtils.hasAnnotation(method, Async.class)
                        && !AnnotatedElementUtils.hasAnnotation(method.getDeclaringClass(), Async.class),
                "it must return void and must not be asynchronous, because the hub has to know when a run has ended");
        String problem = KotlinMethods.findProblem(method);
        Assert.isTrue(problem == null, () -> StringUtils.trimTrailingCharacter(String.valueOf(problem), '.'));
        int parameters = KotlinMethods.parameterCount(method);
        Assert.isTrue(parameters == 0 || parameters == 1 && method.getParameterTypes()[0] == ScheduledRun.class,
                "it must take no parameter or one ScheduledRun");
        Assert.isTrue(!Modifier.isStatic(method.getModifiers()), "it must not be static");
        Assert.isTrue(!AnnotatedElementUtils.hasAnnotation(method, Scheduled.class),
                "it also has @Scheduled, which would run it on every member");
        if (beans.containsSingleton(beanName)) {
            Object bean = beans.getBean(beanName);
            AopUtils.selectInvocableMethod(method, bean.getClass());
            Assert.isTrue(!AopUtils.isCglibProxy(bean) || !Modifier.isFinal(method.getModifiers()),
                    "it must not be final, because its bean is a proxy");
        }
    }

    private static @Nullable Timetable timetable(HubScheduled annotation, UnaryOperator<String> resolve) {
        String cron = resolve.apply(annotation.cron());
        String rate = resolve.apply(annotation.fixedRate());
        String delay = resolve.apply(annotation.fixedDelay());
        String zone = resolve.apply(annotation.zone());
        String initial = resolve.apply(annotation.initialDelay());
        Assert.isTrue(Stream.of(cron, rate, delay).filter((text) -> !text.isEmpty()).count() == 1,
                "it needs exactly one of cron, fixedRate and fixedDelay");
        if (cron.isEmpty()) {
            Assert.isTrue(zone.isEmpty(), "zone applies only to cron");
            Duration interval = duration(rate + delay);
            Assert.isTrue(interval.toMillis() > 0, "its interval must be at least 1 ms");
            return new Timetable.Interval(interval, initial.isEmpty() ? Duration.ZERO : duration(initial),
                    rate.isEmpty());
        }
        if (cron.equals(Scheduled.CRON_DISABLED)) {
            return null;
        }
        Assert.isTrue(initial.isEmpty(), "initialDelay does not apply to cron");
        Timetable.Cron timetable = new Timetable.Cron(CronExpression.parse(cron),
                zone.isEmpty() ? ZoneId.systemDefault() : ZoneId.of(zone));
        Assert.isTrue(!timetable.next(Time.now()).equals(Instant.MAX), "the expression '" + cron + "' is never due");
        return timetable;
    }

    private static Duration duration(String text) {
        Assert.isTrue(!text.matches("[-+]?\\d+"), "the duration '" + text + "' needs a unit, such as s or m");
        Duration duration = DurationStyle.detectAndParse(text);
        Assert.isTrue(!duration.isNegative() && duration.toDays() <= 3650,
                "the duration '" + text + "' must be from 0 to 3650 days");
        return duration;
    }

    /** Return the type and ID of the schedule's child. */
    String childId() {
        return ScheduleKeys.PREFIX + this.name;
    }

    /**
     * Invoke the method through the bean's proxy.
     * @throws Throwable what the method throws
     */
    void invoke(BeanFactory beans, ScheduledRun run) throws Throwable {
        Object bean = beans.getBean(this.beanName);
        Method invocable = AopUtils.selectInvocableMethod(this.method, bean.getClass());
        Object[] args = (KotlinMethods.parameterCount(invocable) == 0) ? new Object[0] : new Object[] { run };
        NestedCoroutines.enter(bean);
        try {
            if (KotlinDetector.isSuspendingFunction(invocable)) {
                Coroutines.call(invocable, bean, args);
            }
            else {
                AopUtils.invokeJoinpointUsingReflection(bean, invocable, args);
            }
        }
        finally {
            NestedCoroutines.exit();
        }
    }

}
