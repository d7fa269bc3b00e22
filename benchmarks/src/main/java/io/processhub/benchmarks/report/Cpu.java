package io.processhub.benchmarks.report;

import java.lang.management.ManagementFactory;

import com.sun.management.OperatingSystemMXBean;

/**
 * Measures this JVM's CPU time, including garbage collection and JIT compilation. CPU
 * time barely depends on other load, so it is comparable even on a busy machine.
 */
public final class Cpu {

    private Cpu() {
    }

    /** Return the CPU time since the JVM started, in nanoseconds. */
    public static long used() {
        return ManagementFactory.getPlatformMXBean(OperatingSystemMXBean.class).getProcessCpuTime();
    }

}
