package io.processhub.sample;

import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.processhub.sample.Platform.Instance;

/**
 * Tracks which instances are ready, with the readiness probe of the documented Kubernetes
 * manifest: every 5 s, with a timeout of 1 s, and unready after three failures. A new
 * instance is probed more often, so that it receives calls as soon as it is ready.
 */
final class LoadBalancer implements AutoCloseable {

    private static final int FAILURE_THRESHOLD = 3;

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final Set<Instance> registered = ConcurrentHashMap.newKeySet();

    private final Set<Instance> ready = ConcurrentHashMap.newKeySet();

    void add(Instance instance) {
        this.registered.add(instance);
        this.threads.submit(() -> {
            while (this.registered.contains(instance) && !probe(instance)) {
                Thread.sleep(250);
            }
            for (int failures = 0; this.registered.contains(instance); failures = probe(instance) ? 0 : failures + 1) {
                if (failures == 0) {
                    this.ready.add(instance);
                }
                else if (failures >= FAILURE_THRESHOLD) {
                    this.ready.remove(instance);
                }
                Thread.sleep(5000);
            }
            return this.ready.remove(instance);
        });
    }

    void remove(Instance instance) {
        this.registered.remove(instance);
    }

    List<Instance> ready() {
        return this.ready.stream().filter(this.registered::contains).toList();
    }

    private static boolean probe(Instance instance) {
        try {
            return instance.api().get("/actuator/health/readiness", Duration.ofSeconds(1)).status() == 200;
        }
        catch (UncheckedIOException ex) {
            return false;
        }
    }

    @Override
    public void close() {
        this.threads.shutdownNow();
    }

}
