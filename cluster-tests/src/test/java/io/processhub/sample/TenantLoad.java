package io.processhub.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

import io.processhub.deployed.TenantInstance;
import io.processhub.sample.Platform.Instance;

/**
 * Sends 20 calls a second through the instances that are ready. Each call has its own
 * thread, so a slow call does not reduce the rate. No call is repeated.
 */
final class TenantLoad implements AutoCloseable {

    /** The hub's default timeout of a call. */
    static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(10);

    /** A call that is only slow succeeds within this time, whereas a lost one fails. */
    static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);

    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final Queue<Request> requests = new ConcurrentLinkedQueue<>();

    private final Random random = new Random(1);

    private final LoadBalancer balancer;

    private volatile Mix mix = Mix.NONE;

    private volatile Duration timeout = LONG_TIMEOUT;

    private int sequence;

    /** The kinds of calls that are sent. */
    enum Mix {

        /** No calls. */
        NONE,

        /** Calls that read a tenant's state, and so need no database. */
        READS,

        /** Calls that set a tenant's state outside a transaction. */
        WRITES,

        /** As {@link #WRITES}, but every seventh call is a transaction of an entity. */
        WRITES_AND_TRANSACTIONS

    }

    /**
     * The result of a call.
     *
     * @param place the instance that received the call, or 0 if none was ready
     * @param nanos when the call was sent
     * @param millis how long the call took
     * @param failure the cause, if the call failed
     */
    record Result(int place, long nanos, long millis, Optional<String> failure) {
    }

    private record Request(long nanos, CompletableFuture<Result> result) {
    }

    TenantLoad(LoadBalancer balancer) {
        this.balancer = balancer;
        this.timer.scheduleAtFixedRate(this::send, 0, 50, TimeUnit.MILLISECONDS);
    }

    void use(Mix mix) {
        this.mix = mix;
    }

    /** Use the default timeout from now on, so that expected failures end sooner. */
    void expectFailures() {
        this.timeout = DEFAULT_TIMEOUT;
    }

    private void send() {
        Mix current = this.mix;
        if (current == Mix.NONE) {
            return;
        }
        int number = this.sequence++;
        String path = (current == Mix.WRITES_AND_TRANSACTIONS && number % 7 == 0)
                ? "/call/" + (number % 13) + "/" + number : "/tenants/tenant-" + (number % TenantInstance.TENANTS)
                        + ((current == Mix.READS) ? "/count" : "/increment");
        long now = System.nanoTime();
        List<Instance> ready = this.balancer.ready();
        if (ready.isEmpty()) {
            this.requests.add(new Request(now,
                    CompletableFuture.completedFuture(new Result(0, now, 0, Optional.of("no instance is ready")))));
        }
        else {
            Instance instance = ready.get(this.random.nextInt(ready.size()));
            this.requests
                .add(new Request(now, CompletableFuture.supplyAsync(() -> call(instance, path), this.threads)));
        }
    }

    Result call(Instance instance, String path) {
        long begin = System.nanoTime();
        Optional<String> failure;
        try {
            Api.Response response = instance.api()
                .post(path + "?timeout=" + this.timeout, LONG_TIMEOUT.plusSeconds(30));
            failure = (response.status() == 200) ? Optional.empty() : Optional.of(response.text());
        }
        catch (RuntimeException ex) {
            failure = Optional.of(ex.toString());
        }
        return new Result(instance.place(), begin, TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin), failure);
    }

    /**
     * Wait for the calls that were sent up to the given time, and remove their results.
     */
    List<Result> takeUntil(long nanos) {
        List<Result> results = new ArrayList<>();
        for (Request next = this.requests.peek(); next != null && next.nanos() <= nanos; next = this.requests.peek()) {
            results.add(this.requests.remove().result().join());
        }
        return results;
    }

    @Override
    public void close() {
        this.timer.shutdownNow();
        this.threads.shutdownNow();
    }

}
