package io.processhub.support;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

/** A child that records its running instances across all applications in this JVM. */
@HubProcess("tracked")
public class TrackedChild implements ChildProcess<TrackedChild.Args> {

    /** The number of running instances, by test scope and child ID. */
    private static final Map<String, AtomicInteger> RUNNING = new ConcurrentHashMap<>();

    /** The peak number of concurrent instances, by test scope and child ID. */
    private static final Map<String, Integer> PEAKS = new ConcurrentHashMap<>();

    /**
     * The child's arguments.
     *
     * @param scope a prefix that is unique to each test
     */
    public record Args(String scope) {
    }

    public static int running(String scope) {
        return (int) RUNNING.entrySet()
            .stream()
            .filter((entry) -> entry.getKey().startsWith(scope + "/") && entry.getValue().get() == 1)
            .count();
    }

    public static boolean isRunning(String scope, String key) {
        AtomicInteger count = RUNNING.get(scope + "/" + key);
        return count != null && count.get() > 0;
    }

    /** Return the children that have ever had two concurrent instances. */
    public static Set<String> duplicates() {
        return PEAKS.keySet().stream().filter((name) -> PEAKS.getOrDefault(name, 0) > 1).collect(Collectors.toSet());
    }

    /** Return the peak number of concurrent instances of each child that has ever run. */
    public static List<Integer> peaks(String scope) {
        return PEAKS.keySet().stream().filter((name) -> name.startsWith(scope + "/")).map(PEAKS::get).toList();
    }

    @Override
    public void run(ChildContext<Args> child) throws InterruptedException {
        String name = child.args().scope() + "/" + child.key();
        AtomicInteger count = RUNNING.computeIfAbsent(name, (key) -> new AtomicInteger());
        PEAKS.merge(name, count.incrementAndGet(), Math::max);
        try {
            while (child.isActive()) {
                child.sleep(java.time.Duration.ofHours(1));
            }
        }
        finally {
            count.decrementAndGet();
        }
    }

}
