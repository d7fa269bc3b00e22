package io.processhub.benchmarks.member;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;

/** Measures this JVM's heap usage. */
final class Heap {

    private Heap() {
    }

    /**
     * Return the bytes that survive a full garbage collection. The current usage would
     * also include the allocation buffers that threads have reserved since then.
     */
    static long used() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryPoolMXBeans()
            .stream()
            .filter((pool) -> pool.getType() == MemoryType.HEAP)
            .map(MemoryPoolMXBean::getCollectionUsage)
            .mapToLong(MemoryUsage::getUsed)
            .sum();
    }

}
