package io.processhub.internal.execution.type;

import java.lang.reflect.Method;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;

import io.processhub.HubProcess;
import io.processhub.internal.execution.chain.Kind;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.BeanFactoryInitializer;
import org.springframework.beans.factory.config.BeanDefinition;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultListableBeanFactory;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.ApplicationContext;
import org.springframework.context.ApplicationContextAware;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ApplicationEventMulticaster;
import org.springframework.context.event.EventListenerFactory;
import org.springframework.context.event.EventListenerMethodProcessor;
import org.springframework.context.event.GenericApplicationListener;
import org.springframework.context.event.GenericApplicationListenerAdapter;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.Ordered;
import org.springframework.core.ResolvableType;
import org.springframework.core.annotation.AnnotationAwareOrderComparator;
import org.springframework.util.ClassUtils;

/**
 * Delivers application events to the running children. Left to itself, Spring would
 * create a new instance of a child's prototype bean for every event.
 */
public final class ChildEventListeners implements EventListenerFactory, Ordered, ApplicationContextAware,
        BeanFactoryInitializer<ConfigurableListableBeanFactory> {

    private final Map<String, ChildBean> children = new HashMap<>();

    private @Nullable ConfigurableApplicationContext context;

    @Override
    public void setApplicationContext(ApplicationContext context) {
        this.context = (ConfigurableApplicationContext) context;
    }

    private ConfigurableApplicationContext context() {
        return Objects.requireNonNull(this.context);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /**
     * Replace Spring's listeners for child beans with listeners that forward events to
     * the running children. This happens before the singletons are created, because they
     * may already publish events.
     */
    @Override
    public void initialize(ConfigurableListableBeanFactory beans) {
        ApplicationEventMulticaster multicaster = beans.getBean(
                AbstractApplicationContext.APPLICATION_EVENT_MULTICASTER_BEAN_NAME, ApplicationEventMulticaster.class);
        SpringChildTypes.annotated(beans, (name, _, type) -> {
            multicaster.removeApplicationListenerBean(name);
            ChildBean child = new ChildBean(name, ClassUtils.getUserClass(type));
            this.children.put(name, child);
            child.inspect(child.declared);
        });
    }

    @Override
    public boolean supportsMethod(Method method) {
        return this.children.values()
            .stream()
            .anyMatch((child) -> method.getDeclaringClass().isAssignableFrom(child.declared));
    }

    /**
     * Return a listener that does nothing if the bean is a child, which receives its
     * events through {@link ChildBean}. Any other bean that inherits the same method gets
     * Spring's usual listener.
     */
    @Override
    public ApplicationListener<?> createApplicationListener(String beanName, Class<?> type, Method method) {
        if (this.children.containsKey(beanName)) {
            return (_) -> {
            };
        }
        return context().getBeansOfType(EventListenerFactory.class, false, false)
            .values()
            .stream()
            .filter((factory) -> factory != this && factory.supportsMethod(method))
            .min(AnnotationAwareOrderComparator.INSTANCE)
            .orElseThrow()
            .createApplicationListener(beanName, type, method);
    }

    /**
     * Return the child bean with the given name, or {@code null} if another application
     * context defines it.
     */
    @Nullable ChildBean find(String beanName) {
        return this.children.get(beanName);
    }

    /** A bean definition annotated with {@link HubProcess}, and its running instances. */
    final class ChildBean {

        private final String name;

        private final Class<?> declared;

        private final Map<Class<?>, Boolean> inspected = new ConcurrentHashMap<>();

        private final Set<ChildInbox> inboxes = ConcurrentHashMap.newKeySet();

        private ChildBean(String name, Class<?> declared) {
            this.name = name;
            this.declared = declared;
        }

        /**
         * Register the event listeners of a class, unless they are already registered.
         * This is also called for each new bean, because a {@code @Bean} method may
         * return a subclass of its declared type.
         */
        void inspect(Class<?> type) {
            this.inspected.computeIfAbsent(type, (_) -> {
                UnsafeAnnotations.check(type);
                registerMethods(type);
                if (ApplicationListener.class.isAssignableFrom(type)) {
                    context().addApplicationListener(new InterfaceListener(this, type));
                }
                return true;
            });
        }

        /**
         * Register the {@code @EventListener} methods of a class. Only Spring's
         * {@link EventListenerMethodProcessor} can set up their conditions, so it is run
         * against an application context that contains just this bean.
         */
        private void registerMethods(Class<?> type) {
            DefaultListableBeanFactory beans = new DefaultListableBeanFactory(context().getBeanFactory());
            RootBeanDefinition definition = new RootBeanDefinition(type);
            definition.setScope(BeanDefinition.SCOPE_PROTOTYPE);
            beans.registerBeanDefinition(this.name, definition);
            beans.registerSingleton(ChildListenerMethod.class.getName(), new ChildListenerMethod.Factory(this));
            EventListenerMethodProcessor processor = new EventListenerMethodProcessor();
            processor.setApplicationContext(new ContextView(beans, context()));
            processor.postProcessBeanFactory(beans);
            processor.afterSingletonsInstantiated();
        }

        Runnable subscribe(ChildInbox inbox) {
            this.inboxes.add(inbox);
            return () -> this.inboxes.remove(inbox);
        }

        /** Queue a task for each running child whose bean is of exactly this class. */
        void deliver(Class<?> type, String operation, BiConsumer<Object, ChildInbox> task) {
            this.inboxes.forEach((inbox) -> inbox.submit(Kind.LISTENER, operation, false, (bean) -> {
                if (ClassUtils.getUserClass(AopUtils.getTargetClass(bean)) == type) {
                    task.accept(bean, inbox);
                }
            }));
        }

    }

    /**
     * An application context that has its own beans, but passes listeners and events on
     * to the real application context.
     */
    private static final class ContextView extends GenericApplicationContext {

        private final ConfigurableApplicationContext real;

        ContextView(DefaultListableBeanFactory beans, ConfigurableApplicationContext real) {
            super(beans);
            this.real = real;
        }

        @Override
        protected void assertBeanFactoryActive() {
        }

        @Override
        public void addApplicationListener(ApplicationListener<?> listener) {
            this.real.addApplicationListener(listener);
        }

        @Override
        public void publishEvent(Object event) {
            this.real.publishEvent(event);
        }

    }

    /**
     * Forwards events to the running children of a class that implements
     * {@link ApplicationListener}.
     */
    private static final class InterfaceListener implements GenericApplicationListener {

        private final ChildBean child;

        private final Class<?> type;

        InterfaceListener(ChildBean child, Class<?> type) {
            this.child = child;
            this.type = type;
        }

        @Override
        public boolean supportsEventType(ResolvableType event) {
            Class<?> declared = ResolvableType.forClass(this.type).as(ApplicationListener.class).resolveGeneric();
            return declared == null || declared.isAssignableFrom(event.toClass());
        }

        @Override
        public boolean supportsAsyncExecution() {
            return false;
        }

        @Override
        public void onApplicationEvent(ApplicationEvent event) {
            this.child.deliver(this.type, "onApplicationEvent", (bean, _) -> {
                GenericApplicationListener listener = new GenericApplicationListenerAdapter(
                        (ApplicationListener<?>) bean);
                if (listener.supportsEventType(ResolvableType.forInstance(event))
                        && listener.supportsSourceType(event.getSource().getClass())) {
                    listener.onApplicationEvent(event);
                }
            });
        }

    }

}
