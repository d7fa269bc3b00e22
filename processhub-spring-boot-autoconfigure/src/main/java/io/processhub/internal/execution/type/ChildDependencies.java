package io.processhub.internal.execution.type;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Constructor;
import java.lang.reflect.Executable;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.beans.BeanUtils;
import org.springframework.beans.BeansException;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.InjectionPoint;
import org.springframework.beans.factory.UnsatisfiedDependencyException;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.DependencyDescriptor;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.core.MethodParameter;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Verifies at startup that the dependencies of prototype beans can be resolved, as Spring
 * does for singletons. It does not create any beans.
 */
final class ChildDependencies {

    /**
     * Dependency types that are not verified. They may legitimately be empty, and
     * resolving them could create beans.
     */
    private static final List<Class<?>> LENIENT = List.of(Optional.class, Collection.class, Map.class);

    private final ConfigurableListableBeanFactory beans;

    private final Set<String> seen = new HashSet<>();

    ChildDependencies(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Verify a prototype bean and, recursively, the uninstantiated beans that it needs.
     * @throws UnsatisfiedDependencyException if a dependency is missing
     */
    void require(String beanName) {
        if (!this.seen.add(beanName) || !this.beans.containsBeanDefinition(beanName)
                || !(this.beans.getMergedBeanDefinition(beanName) instanceof RootBeanDefinition definition)
                || definition.hasConstructorArgumentValues() || definition.getInstanceSupplier() != null) {
            return;
        }
        resolveClass(definition);
        Executable maker = factoryMethodOrConstructor(definition);
        if (maker != null) {
            requireParameters(beanName, maker);
        }
        if (definition.getFactoryMethodName() == null && definition.hasBeanClass()) {
            Class<?> type = definition.getBeanClass();
            ReflectionUtils.doWithFields(type, (field) -> require(beanName, field), ChildDependencies::isRequired);
            ReflectionUtils.doWithMethods(type, (method) -> requireParameters(beanName, method),
                    ChildDependencies::isRequired);
        }
    }

    /** Load the bean class, because classpath scanning records only its name. */
    private void resolveClass(RootBeanDefinition definition) {
        try {
            definition.resolveBeanClass(this.beans.getBeanClassLoader());
        }
        catch (ClassNotFoundException ex) {
            throw new IllegalStateException(ex);
        }
    }

    private static boolean isRequired(AnnotatedElement element) {
        Autowired autowired = AnnotatedElementUtils.findMergedAnnotation(element, Autowired.class);
        return autowired != null && autowired.required();
    }

    /**
     * Return the factory method or constructor that Spring calls, or {@code null} if
     * there are no parameters to check.
     */
    private static @Nullable Executable factoryMethodOrConstructor(RootBeanDefinition definition) {
        if (definition.getFactoryMethodName() != null) {
            return definition.getResolvedFactoryMethod();
        }
        if (!definition.hasBeanClass()) {
            return null;
        }
        Class<?> type = definition.getBeanClass();
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        return Arrays.stream(constructors)
            .filter((one) -> AnnotatedElementUtils.hasAnnotation(one, Autowired.class))
            .findFirst()
            .orElseGet(() -> (constructors.length == 1) ? constructors[0] : BeanUtils.findPrimaryConstructor(type));
    }

    private void requireParameters(String beanName, Executable maker) {
        for (int i = 0; i < maker.getParameterCount(); i++) {
            MethodParameter parameter = MethodParameter.forExecutable(maker, i);
            require(beanName, new NonInstantiatingDescriptor(parameter), new InjectionPoint(parameter));
        }
    }

    private void require(String beanName, Field field) {
        require(beanName, new NonInstantiatingDescriptor(field), new InjectionPoint(field));
    }

    private void require(String beanName, NonInstantiatingDescriptor question, InjectionPoint point) {
        Class<?> type = question.getDependencyType();
        if (type.isArray() || LENIENT.stream().anyMatch((lenient) -> lenient.isAssignableFrom(type))) {
            return;
        }
        try {
            this.beans.resolveDependency(question, beanName);
        }
        catch (FoundException ex) {
            this.beans.registerDependentBean(ex.beanName, beanName);
            require(ex.beanName);
        }
        catch (BeansException ex) {
            throw new UnsatisfiedDependencyException(this.beans.getBeanDefinition(beanName).getResourceDescription(),
                    beanName, point, ex);
        }
    }

    /** Resolves a dependency, but aborts instead of creating a bean. */
    private final class NonInstantiatingDescriptor extends DependencyDescriptor {

        NonInstantiatingDescriptor(MethodParameter parameter) {
            super(parameter, true);
        }

        NonInstantiatingDescriptor(Field field) {
            super(field, true);
        }

        @Override
        public Object resolveCandidate(String beanName, Class<?> requiredType, BeanFactory beanFactory) {
            if (ChildDependencies.this.beans.containsSingleton(beanName)) {
                return super.resolveCandidate(beanName, requiredType, beanFactory);
            }
            throw new FoundException(beanName);
        }

    }

    /** Signals that a matching bean is defined but has not been created. */
    private static final class FoundException extends RuntimeException {

        private final String beanName;

        FoundException(String beanName) {
            super(beanName, null, false, false);
            this.beanName = beanName;
        }

    }

}
