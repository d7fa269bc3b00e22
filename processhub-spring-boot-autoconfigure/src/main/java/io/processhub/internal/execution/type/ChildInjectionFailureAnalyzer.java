package io.processhub.internal.execution.type;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.HubProcess;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.BeanCreationException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.NoSuchBeanDefinitionException;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.Order;

/**
 * Explains why a bean cannot receive a child type, {@link State} or {@link ChildContext}.
 * Runs before Spring Boot's analyzer, which would suggest defining a bean of that type.
 */
@Order(0)
final class ChildInjectionFailureAnalyzer extends AbstractFailureAnalyzer<NoSuchBeanDefinitionException> {

    /** The remedy for a bean that injects a child type. */
    private static final String CALL_THROUGH_HUB = "Inject ProcessHubTemplate, and call an entity through"
            + " hub.entity(Api.class, id) or another child through hub.client(Api.class, id).";

    private final ConfigurableListableBeanFactory beans;

    ChildInjectionFailureAnalyzer(BeanFactory beans) {
        this.beans = (ConfigurableListableBeanFactory) beans;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoSuchBeanDefinitionException cause) {
        Class<?> missing = cause.getBeanType();
        List<String> failed = failedBeans(rootFailure);
        ResolvableType wanted = cause.getResolvableType();
        if (wanted == null || missing == null || failed.isEmpty()) {
            return null;
        }
        String name = failed.getLast();
        if (missing != State.class && missing != ChildContext.class) {
            boolean child = cause.getNumberOfBeansFound() == 0
                    && Stream.of(this.beans.getBeanNamesForType(wanted, true, false))
                        .anyMatch((bean) -> this.beans.findAnnotationOnBean(bean, HubProcess.class, false) != null);
            return child
                    ? requested("Only the hub can create a " + missing.getName() + ", but bean '" + name + "'", cause)
                    : null;
        }
        Class<?> type = Objects.requireNonNullElse(this.beans.getType(name, false), Object.class);
        String problem = "Bean '" + name + "' (" + type.getName() + ") needs a " + missing.getSimpleName()
                + ", which only the hub can provide, but ";
        if (this.beans.findAnnotationOnBean(name, HubProcess.class, false) == null) {
            return new FailureAnalysis(problem + "the bean is not an entity or child type.",
                    "Annotate its class or @Bean method with @HubEntity or @HubProcess, instead of @Service or"
                            + " @Component, and do not inject it into other beans. " + CALL_THROUGH_HUB
                            + " If the bean only helps a child, let the child pass its " + missing.getSimpleName()
                            + " as a method argument.",
                    cause);
        }
        if (!this.beans.isPrototype(name)) {
            return new FailureAnalysis(problem + "the bean is not a prototype, so Spring creates it without the hub.",
                    "Remove its @Scope annotation. If a @Bean method creates it, remove that method or move"
                            + " @HubEntity or @HubProcess from the class to the method.",
                    cause);
        }
        if (failed.size() == 1 && missing == State.class && ChildType.stateType(name, type, this.beans) == null) {
            return new FailureAnalysis(problem + "its constructor or @Bean method does not declare a State.",
                    "Declare the State as a parameter of the constructor or @Bean method.", cause);
        }
        String consumer = (failed.size() > 1) ? "bean '" + failed.get(failed.size() - 2) + "'" : "the application";
        return requested(problem + consumer, cause);
    }

    private static FailureAnalysis requested(String subject, Throwable cause) {
        return new FailureAnalysis(subject + " requests this entity or child type directly from Spring.",
                "Do not inject or look up its class or interface. " + CALL_THROUGH_HUB, cause);
    }

    /** Return the names of the beans that could not be created, outermost first. */
    private static List<String> failedBeans(Throwable failure) {
        return Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
            .flatMap((ex) -> Stream.ofNullable((ex instanceof BeanCreationException bean) ? bean.getBeanName() : null))
            .distinct()
            .toList();
    }

}
