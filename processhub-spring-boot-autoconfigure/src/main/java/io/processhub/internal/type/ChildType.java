package io.processhub.internal.type;

import java.lang.reflect.Constructor;
import java.util.Arrays;
import java.util.Set;

import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.internal.json.DeclaredTypes;
import io.processhub.internal.runtime.HubStartException;

import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.AbstractBeanDefinition;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * The bean definition of a class or bean method that is annotated with
 * {@link HubProcess}.
 *
 * @param name the value of the annotation
 * @param beanName the name of the bean that is created for each incarnation
 * @param type the bean class, as far as it is known without creating an instance
 * @param declared the bean type with its generics, which a bean method may declare
 * @param argsType the type argument {@code A} of {@code ChildProcess<A>}
 * @param beans the bean factory that defines the bean
 */
record ChildType(String name, String beanName, Class<?> type, ResolvableType declared, ResolvableType argsType,
        ConfigurableListableBeanFactory beans) {

    /**
     * Validate a bean definition and create its child type.
     * @param type the bean class
     * @throws HubStartException if the bean cannot be a child type
     */
    static ChildType of(String name, String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        if (name.isBlank()) {
            throw new HubStartException("The child type of " + type.getName() + " has a blank name.",
                    "Give its @HubProcess annotation a name, such as @HubProcess(\"price-feed\").");
        }
        if (!ChildProcess.class.isAssignableFrom(type)) {
            throw new HubStartException(
                    "Child type '" + name + "': " + type.getName()
                            + " is annotated with @HubProcess but does not implement "
                            + ChildProcess.class.getSimpleName() + ".",
                    "Implement " + ChildProcess.class.getName()
                            + "<A>, where A is a record with its arguments, or Void if it takes none.");
        }
        if (!beans.isPrototype(beanName)) {
            throw new HubStartException(
                    "Child type '" + name + "': bean '" + beanName + "' of " + type.getName() + " has the scope '"
                            + beans.getMergedBeanDefinition(beanName).getScope()
                            + "', so all of its children would share one instance.",
                    "Each incarnation of a child needs its own instance: remove the other @Scope annotation,"
                            + " or add @Scope(\"prototype\") to the @Bean method.");
        }
        if (isBuiltByConstructor(beans.getMergedBeanDefinition(beanName)) && hasAmbiguousConstructors(type)) {
            throw new HubStartException(
                    "Child type '" + name + "': " + type.getName()
                            + " has several constructors, and Spring cannot determine which one to call.",
                    "Annotate one of them with @Autowired.");
        }
        ResolvableType declared = declared(beanName, type, beans);
        return new ChildType(name, beanName, type, declared, argsTypeOf(declared), beans);
    }

    private static boolean isBuiltByConstructor(BeanDefinition definition) {
        return definition.getFactoryMethodName() == null && !definition.hasConstructorArgumentValues()
                && !(definition instanceof AbstractBeanDefinition bean && bean.getInstanceSupplier() != null);
    }

    /**
     * Return whether Spring cannot select a constructor. For a Kotlin class, Spring uses
     * the primary constructor.
     */
    private static boolean hasAmbiguousConstructors(Class<?> type) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        return constructors.length > 1 && !KotlinDetector.isKotlinType(type)
                && Arrays.stream(constructors)
                    .allMatch((one) -> one.getParameterCount() > 0 && Arrays.stream(one.getAnnotations())
                        .map((annotation) -> annotation.annotationType().getSimpleName())
                        .noneMatch(Set.of("Autowired", "Inject")::contains));
    }

    /**
     * Return the declared type. A bean method may declare generics that the class does
     * not.
     */
    private static ResolvableType declared(String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        ResolvableType declared = beans.getMergedBeanDefinition(beanName).getResolvableType();
        return (declared.resolve() == type) ? declared : ResolvableType.forClass(type);
    }

    private static ResolvableType argsTypeOf(ResolvableType declared) {
        return ResolvableType.forType(DeclaredTypes.of(declared.as(ChildProcess.class).getGeneric(0)));
    }

    /** Return whether instances might implement {@link Handover}. */
    boolean mayHaveState() {
        return this.type.isInterface() || hasState();
    }

    boolean hasState() {
        return Handover.class.isAssignableFrom(this.type);
    }

    /** Describe the class and the bean for use in messages. */
    String description() {
        return this.type.getName() + " (bean '" + this.beanName + "')";
    }

}
