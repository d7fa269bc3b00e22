package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Sends requests to the ready members in turn, like a load balancer, and records those
 * that fail.
 *
 * @param <M> the type of a member
 */
final class RolloutTraffic<M> implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofMillis(20);

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();

    private final List<M> members = new ArrayList<>();

    private final List<Throwable> failures = new CopyOnWriteArrayList<>();

    private final AtomicInteger requests = new AtomicInteger();

    RolloutTraffic(List<M> members, Consumer<M> request) {
        this.members.addAll(members);
        var _ = this.thread.scheduleWithFixedDelay(() -> send(request), 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    }

    private synchronized void send(Consumer<M> request) {
        try {
            request.accept(this.members.get(this.requests.get() % this.members.size()));
        }
        catch (RuntimeException | AssertionError ex) {
            this.failures.add(ex);
        }
        this.requests.incrementAndGet();
    }

    /** Replace a member once its current request has ended. */
    synchronized void replace(M old, M next) {
        this.members.set(this.members.indexOf(old), next);
    }

    /** Wait for some more requests, and assert that none has failed so far. */
    void assertNoFailure() {
        int before = this.requests.get();
        await().until(() -> this.requests.get() > before + 3);
        assertThat(this.failures).isEmpty();
    }

    @Override
    public void close() {
        this.thread.close();
        System.out.println(this.failures.size() + " of " + this.requests + " requests have failed");
    }

}
