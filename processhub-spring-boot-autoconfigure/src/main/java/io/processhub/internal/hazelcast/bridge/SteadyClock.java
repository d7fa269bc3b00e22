package io.processhub.internal.hazelcast.bridge;

import java.util.concurrent.atomic.AtomicBoolean;

import com.hazelcast.internal.util.Clock;
import com.hazelcast.internal.util.ClockProperties;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.time.MonotonicClock;

/**
 * A clock for Hazelcast that never jumps. It returns the system time at its creation plus
 * the time elapsed since. Hazelcast uses its clock for heartbeats, operation timeouts,
 * joins and write-behind delays. If it used the system time, a jump of a few seconds
 * would make members discard each other's heartbeats and split the cluster.
 * <p>
 * Hazelcast has one clock per JVM, which it chooses by a system property on first use.
 */
public class SteadyClock extends Clock.ClockImpl {

    /** The subclass that applications name in the system property. */
    private static final String PUBLIC_NAME = "io.processhub.hazelcast.HazelcastClock";

    private static boolean attempted;

    private static final AtomicBoolean inUse = new AtomicBoolean();

    private final MonotonicClock clock = new MonotonicClock();

    /** Called by Hazelcast. */
    public SteadyClock() {
        inUse.set(true);
    }

    /**
     * Make Hazelcast use this clock, unless the application has chosen one or Hazelcast
     * has already read the time. Idempotent.
     */
    public static synchronized void install() {
        if (attempted || System.getProperty(ClockProperties.HAZELCAST_CLOCK_IMPL) != null
                || System.getProperty(ClockProperties.HAZELCAST_CLOCK_OFFSET) != null) {
            return;
        }
        attempted = true;
        Thread thread = Thread.currentThread();
        ClassLoader previous = thread.getContextClassLoader();
        System.setProperty(ClockProperties.HAZELCAST_CLOCK_IMPL, SteadyClock.class.getName());
        thread.setContextClassLoader(SteadyClock.class.getClassLoader());
        try {
            Clock.currentTimeMillis();
        }
        finally {
            // Undo both settings, because other applications in this JVM may use
            // Hazelcast without having this class.
            thread.setContextClassLoader(previous);
            System.clearProperty(ClockProperties.HAZELCAST_CLOCK_IMPL);
        }
        if (!inUse.get()) {
            EscapingLogger.of(SteadyClock.class)
                .info("Hazelcast was used before ProcessHub started, so Hazelcast follows the system time, and a jump of "
                        + "the system time can split the cluster. To prevent that, start the JVM with -D{}={}",
                        ClockProperties.HAZELCAST_CLOCK_IMPL, PUBLIC_NAME);
        }
    }

    @Override
    protected final long currentTimeMillis() {
        return this.clock.millis();
    }

}
