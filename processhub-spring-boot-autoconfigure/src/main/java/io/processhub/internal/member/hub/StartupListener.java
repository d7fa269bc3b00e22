package io.processhub.internal.member.hub;

import java.util.List;
import java.util.function.Consumer;

import org.springframework.context.ApplicationEvent;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.SmartApplicationListener;

/**
 * Passes events to a bean on the publishing thread, once that bean exists. If the bean
 * itself listened to several types, any event would make Spring create it, and the hub
 * with it. Another thread that does so can deadlock with the application's startup.
 */
public final class StartupListener implements SmartApplicationListener {

    private final int order;

    private final Consumer<ApplicationEvent> action;

    private final List<Class<?>> types;

    public StartupListener(int order, Consumer<ApplicationEvent> action, List<Class<?>> types) {
        this.order = order;
        this.action = action;
        this.types = types;
    }

    /** Register an action for events that have exactly one of the given types. */
    public static void add(ConfigurableApplicationContext context, int order, Consumer<ApplicationEvent> action,
            List<Class<?>> types) {
        context.addApplicationListener(new StartupListener(order, action, types));
    }

    @Override
    public boolean supportsEventType(Class<? extends ApplicationEvent> type) {
        return this.types.contains(type);
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return this.order;
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        this.action.accept(event);
    }

}
