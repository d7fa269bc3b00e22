package io.processhub.internal.member.health;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryUsage;
import java.util.function.Consumer;
import java.util.function.DoubleSupplier;

import com.sun.management.OperatingSystemMXBean;
import io.processhub.internal.core.distribution.LoadAverage;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.support.logging.EscapingLogger;
import jdk.management.VirtualThreadSchedulerMXBean;
import org.slf4j.Logger;

/**
 * Samples the load of this JVM and posts it to the hub's loop.
 */
public final class LoadMeter {

    private static final Logger log = EscapingLogger.of(LoadMeter.class);

    /**
     * The number of queued virtual threads that counts as full load, per carrier thread
     * of the JVM's scheduler.
     */
    private static final int FULL_QUEUE = 10;

    private final LoadAverage average;

    private final DoubleSupplier children;

    private final Consumer<CoordinatorInput> signals;

    /**
     * Create an instance.
     * @param children supplies the relative number of children on this member, which is
     * 0.5 if it equals the average
     */
    public LoadMeter(LoadAverage average, DoubleSupplier children, Consumer<CoordinatorInput> signals) {
        this.average = average;
        this.children = children;
        this.signals = signals;
    }

    public void measure() {
        try {
            this.signals.accept(new CoordinatorInput.Load(
                    this.average.add(new LoadAverage.Sample(cpu(), queue(), this.children.getAsDouble(), memory()))));
        }
        catch (RuntimeException ex) {
            log.debug("Failed to measure the load of this member; will retry", ex);
        }
    }

    private static double cpu() {
        return (ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system)
                ? system.getProcessCpuLoad() : Double.NaN;
    }

    private static double queue() {
        VirtualThreadSchedulerMXBean scheduler = ManagementFactory
            .getPlatformMXBean(VirtualThreadSchedulerMXBean.class);
        return (double) scheduler.getQueuedVirtualThreadCount() / (FULL_QUEUE * scheduler.getParallelism());
    }

    private static double memory() {
        MemoryUsage heap = ManagementFactory.getMemoryMXBean().getHeapMemoryUsage();
        return (heap.getMax() > 0) ? (double) heap.getUsed() / heap.getMax() : Double.NaN;
    }

}
