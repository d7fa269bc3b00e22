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
 * One class or bean method annotated with {@link HubProcess}, as a bean definition of the
 * application.
 *
 * @param name value of the annotation
 * @param beanName bean that is built for each incarnation
 * @param type its class, as far as it is known before one is built
 * @param declared the same with its type parameters, which a bean method may know
 * @param argsType what {@code A} of its {@code ChildProcess<A>} stands for
 * @param beans where the bean is defined
 */
record ChildType(String name, String beanName, Class<?> type, ResolvableType declared, ResolvableType argsType,
        ConfigurableListableBeanFactory beans) {

    /**
     * Looks at a bean definition.
     * @param type class of the bean
     * @throws HubStartException if it cannot be a child type
     */
    static ChildType of(String name, String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        if (name.isBlank()) {
            throw new HubStartException("The child type of " + type.getName() + " has a blank name.",
                    "Give its @HubProcess annotation a name, such as @HubProcess(\"price-feed\").");
        }
        if (!ChildProcess.class.isAssignableFrom(type)) {
            throw new HubStartException(
                    "Child type '" + name + "': " + type.getName() + " is annotated with @HubProcess but is no "
                            + ChildProcess.class.getSimpleName() + ".",
                    "Let it implement " + ChildProcess.class.getName()
                            + "<A>, where A is a record with its arguments, or Void if it takes none.");
        }
        if (!beans.isPrototype(beanName)) {
            throw new HubStartException(
                    "Child type '" + name + "': bean '" + beanName + "' of " + type.getName() + " has the scope '"
                            + beans.getMergedBeanDefinition(beanName).getScope()
                            + "', so that all its children would share one instance.",
                    "Each incarnation of a child needs an instance of its own: remove the other @Scope annotation,"
                            + " or add @Scope(\"prototype\") to the @Bean method.");
        }
        if (isBuiltByConstructor(beans.getMergedBeanDefinition(beanName)) && isUndecided(type)) {
            throw new HubStartException("Child type '" + name + "': " + type.getName()
                    + " has several constructors, and none of them is" + " the one that Spring is to call.",
                    "Annotate one of them with @Autowired.");
        }
        ResolvableType declared = declared(beanName, type, beans);
        return new ChildType(name, beanName, type, declared, argsTypeOf(declared), beans);
    }

    private static boolean isBuiltByConstructor(BeanDefinition definition) {
        return definition.getFactoryMethodName() == null && !definition.hasConstructorArgumentValues()
                && !(definition instanceof AbstractBeanDefinition bean && bean.getInstanceSupplier() != null);
    }

    /** Kotlin's classes have one that counts most. */
    private static boolean isUndecided(Class<?> type) {
        Constructor<?>[] constructors = type.getDeclaredConstructors();
        return constructors.length > 1 && !KotlinDetector.isKotlinType(type)
                && Arrays.stream(constructors)
                    .allMatch((one) -> one.getParameterCount() > 0 && Arrays.stream(one.getAnnotations())
                        .map((annotation) -> annotation.annotationType().getSimpleName())
                        .noneMatch(Set.of("Autowired", "Inject")::contains));
    }

    /** A bean method may say what its class does not. */
    private static ResolvableType declared(String beanName, Class<?> type, ConfigurableListableBeanFactory beans) {
        ResolvableType declared = beans.getMergedBeanDefinition(beanName).getResolvableType();
        return (declared.resolve() == type) ? declared : ResolvableType.forClass(type);
    }

    private static ResolvableType argsTypeOf(ResolvableType declared) {
        return ResolvableType.forType(DeclaredTypes.of(declared.as(ChildProcess.class).getGeneric(0)));
    }

    /** Whether its beans may have state. */
    boolean mayHaveState() {
        return this.type.isInterface() || hasState();
    }

    boolean hasState() {
        return Handover.class.isAssignableFrom(this.type);
    }

    /** The class and its bean, for people. */
    String description() {
        return this.type.getName() + " (bean '" + this.beanName + "')";
    }

}
