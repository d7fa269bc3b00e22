package io.processhub.benchmarks.member;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryMXBean;

/** Measures this JVM's heap usage. */
final class Heap {

    private Heap() {
    }

    /** Return the bytes in use after a garbage collection. */
    static long used() {
        MemoryMXBean memory = ManagementFactory.getMemoryMXBean();
        memory.gc();
        return memory.getHeapMemoryUsage().getUsed();
    }

}
