package io.processhub.deployed;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/**
 * Keeps the heap nearly full and collects it repeatedly. The duration of a collection
 * depends on the number of live objects, which is adjusted to the speed of the machine.
 */
@RestController
final class HeapPressure {

    private static final long SHORTEST_MILLIS = 1000;

    private static final long LONGEST_MILLIS = 1400;

    private static final double FULL = 0.8;

    private static final int CHUNK_BYTES = 1 << 20;

    /** Each chunk is one array or many small objects, of the same total size. */
    private final List<Object> chunks = new ArrayList<>();

    private int fragmented;

    /** Fill the heap, and return the milliseconds of each collection. */
    @PostMapping("/heap/{seconds}")
    List<Long> collect(@PathVariable int seconds) throws InterruptedException {
        long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
        Runtime runtime = Runtime.getRuntime();
        System.gc();
        long free = (long) (runtime.maxMemory() * FULL) - (runtime.totalMemory() - runtime.freeMemory());
        for (; free > 0; free -= CHUNK_BYTES) {
            this.chunks.add(new byte[CHUNK_BYTES]);
        }
        List<Long> collections = new ArrayList<>();
        while (System.nanoTime() - end < 0) {
            long begin = System.nanoTime();
            System.gc();
            long millis = Duration.ofNanos(System.nanoTime() - begin).toMillis();
            collections.add(millis);
            if (millis < SHORTEST_MILLIS || millis > LONGEST_MILLIS) {
                fragment(this.fragmented + (int) Math.max(-40, ((SHORTEST_MILLIS + LONGEST_MILLIS) / 2 - millis) / 8));
            }
            Thread.sleep(ThreadLocalRandom.current().nextLong(1000, 3000));
        }
        this.chunks.clear();
        this.fragmented = 0;
        return collections;
    }

    private void fragment(int count) {
        while (this.fragmented < Math.min(count, this.chunks.size())) {
            // An empty array takes 16 bytes, and its reference takes 4.
            this.chunks.set(this.fragmented++, new byte[CHUNK_BYTES / 20][0]);
        }
        while (this.fragmented > Math.max(count, 0)) {
            this.chunks.set(--this.fragmented, new byte[CHUNK_BYTES]);
        }
    }

}
