package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Field;
import java.util.Map;
import java.util.UUID;

import com.hazelcast.core.LifecycleEvent;
import com.hazelcast.core.LifecycleListener;
import com.hazelcast.core.LifecycleService;
import com.hazelcast.instance.impl.LifecycleServiceImpl;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Keeps an application's lifecycle listener from disrupting a merge or a shutdown. After
 * an exception, Hazelcast would skip the other listeners and the operation itself.
 */
public final class LifecycleListeners {

    private static final Logger log = EscapingLogger.of(LifecycleListeners.class);

    private LifecycleListeners() {
    }

    /** Log the exceptions of a member's current listeners, instead of throwing them. */
    @SuppressWarnings("unchecked")
    public static void guard(LifecycleService lifecycle) {
        if (!(lifecycle instanceof LifecycleServiceImpl)) {
            return;
        }
        try {
            Field field = LifecycleServiceImpl.class.getDeclaredField("lifecycleListeners");
            field.setAccessible(true);
            Map<UUID, LifecycleListener> listeners = (Map<UUID, LifecycleListener>) field.get(lifecycle);
            listeners.replaceAll((_, each) -> (each instanceof GuardedListener) ? each : new GuardedListener(each));
        }
        catch (ReflectiveOperationException | RuntimeException ex) {
            log.warn(
                    "Failed to guard Hazelcast's lifecycle listeners. One that throws can block a merge or a shutdown.",
                    ex);
        }
    }

    private static final class GuardedListener implements LifecycleListener {

        private final LifecycleListener listener;

        GuardedListener(LifecycleListener listener) {
            this.listener = listener;
        }

        @Override
        public void stateChanged(LifecycleEvent event) {
            try {
                this.listener.stateChanged(event);
            }
            catch (OutOfMemoryError ex) {
                throw ex;
            }
            catch (Throwable ex) {
                log.error("A Hazelcast lifecycle listener failed to handle {}. Continuing.", event.getState(), ex);
            }
        }

    }

}
