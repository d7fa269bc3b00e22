package io.processhub.internal.execution.type;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.processhub.HubProcess;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.EmbeddedValueResolver;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.MergedBeanDefinitionPostProcessor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.KotlinDetector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.scheduling.annotation.Scheduled;
import org.springframework.scheduling.annotation.ScheduledAnnotationBeanPostProcessor;
import org.springframework.scheduling.annotation.Schedules;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Hides children from Spring's scheduler, which would start their {@link Scheduled}
 * methods as soon as the bean is created.
 * <p>
 * This post-processor must run directly before
 * {@link ScheduledAnnotationBeanPostProcessor}. It implements
 * {@link MergedBeanDefinitionPostProcessor} only for that reason: Spring runs
 * post-processors of that type after all others.
 */
public final class ChildScheduling implements MergedBeanDefinitionPostProcessor, BeanFactoryAware, Ordered {

    private final Map<Class<?>, Boolean> scheduled = new ConcurrentHashMap<>();

    private @Nullable DefaultListableBeanFactory beans;

    @Override
    public void setBeanFactory(BeanFactory beans) {
        this.beans = (DefaultListableBeanFactory) beans;
    }

    private DefaultListableBeanFactory beans() {
        return Objects.requireNonNull(this.beans);
    }

    @Override
    public int getOrder() {
        return LOWEST_PRECEDENCE - 1;
    }

    @Override
    public void postProcessMergedBeanDefinition(RootBeanDefinition definition, Class<?> type, String name) {
    }

    /**
     * Skip Spring's scheduling post-processor for a child that has scheduled methods.
     * Returning {@code null} skips all remaining post-processors, so this method calls
     * the others itself.
     */
    @Override
    public @Nullable Object postProcessAfterInitialization(Object bean, String name) {
        if (!beans().containsBeanDefinition(name) || !beans().getBeanDefinition(name).isPrototype()
                || !isScheduled(bean) || beans().findAnnotationOnBean(name, HubProcess.class, false) == null) {
            return bean;
        }
        processors().dropWhile((processor) -> processor != this)
            .skip(1)
            .filter((processor) -> !(processor instanceof ScheduledAnnotationBeanPostProcessor))
            .forEach((processor) -> processor.postProcessAfterInitialization(bean, name));
        return null;
    }

    private Stream<BeanPostProcessor> processors() {
        return beans().getBeanPostProcessors().stream();
    }

    private boolean isScheduled(Object bean) {
        return this.scheduled.computeIfAbsent(AopProxyUtils.ultimateTargetClass(bean),
                (type) -> Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                    .anyMatch((method) -> !AnnotatedElementUtils
                        .getMergedRepeatableAnnotations(method, Scheduled.class, Schedules.class)
                        .isEmpty()));
    }

    /**
     * Return the schedule of a child, or {@code null} if it has no scheduled methods or
     * scheduling is not enabled.
     */
    @Nullable ChildSchedule schedule(Object bean, String name, ChildInbox inbox) {
        if (!isScheduled(bean) || processors().noneMatch(ScheduledAnnotationBeanPostProcessor.class::isInstance)) {
            return null;
        }
        // This post-processor is given no scheduler, so it parses the annotations without
        // running the methods.
        ScheduledAnnotationBeanPostProcessor parser = new Parser();
        parser.setEmbeddedValueResolver(new EmbeddedValueResolver(beans()));
        parser.postProcessAfterInitialization(bean, name);
        return new ChildSchedule(parser, inbox);
    }

    /**
     * Presents a suspend function as a blocking method, which Spring would only start.
     */
    private static final class Parser extends ScheduledAnnotationBeanPostProcessor {

        @Override
        protected void processScheduled(Scheduled scheduled, Method method, Object bean) {
            if (KotlinDetector.isSuspendingFunction(method)) {
                Assert.state(KotlinMethods.parameterCount(method) == 0,
                        () -> "The @Scheduled function " + method + " must not have parameters");
                super.processScheduled(scheduled, ClassUtils.getMethod(Runnable.class, "run"),
                        new SuspendFunction(method, bean));
            }
            else {
                super.processScheduled(scheduled, method, bean);
            }
        }

        @Override
        protected Runnable createRunnable(Object target, Method method, @Nullable String qualifier) {
            return (target instanceof SuspendFunction function) ? function
                    : super.createRunnable(target, method, qualifier);
        }

    }

    private record SuspendFunction(Method method, Object bean) implements Runnable {

        @Override
        public void run() {
            Coroutines.callUnchecked(this.method, this.bean);
        }

        @Override
        public String toString() {
            return ClassUtils.getQualifiedMethodName(this.method);
        }

    }

}
