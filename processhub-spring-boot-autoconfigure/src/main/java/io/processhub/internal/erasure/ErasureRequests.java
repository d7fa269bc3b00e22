package io.processhub.internal.erasure;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.message.ErasureHolds;
import io.processhub.internal.protocol.ErasureMessage.ErasureRequest;
import io.processhub.internal.protocol.ErasureMessage.ErasureResponse;
import io.processhub.internal.protocol.ErasureMessage.Step;
import io.processhub.internal.protocol.ErasureMessage.UnfinishedWork;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.Scheduler;

/** Sends the requests of this member's erasures to workers. Thread-safe. */
public final class ErasureRequests {

    private static final Duration RESEND_INTERVAL = Duration.ofSeconds(1);

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * As many as can share a search. Each hold adds requests to all workers, and a check
     * to every delivery.
     */
    private static final int MAX_HOLDING = 100;

    private final Semaphore places = new Semaphore(MAX_HOLDING, true);

    private final Cluster cluster;

    private final ErasureHost host;

    private final AtomicLong numbers = new AtomicLong(ThreadLocalRandom.current().nextLong());

    private final Map<Long, BlockingQueue<ErasureResponse>> pending = new ConcurrentHashMap<>();

    public ErasureRequests(Cluster cluster, ErasureHost host) {
        this.cluster = cluster;
        this.host = host;
    }

    public void receive(ErasureResponse response) {
        BlockingQueue<ErasureResponse> waiting = this.pending.get(response.request());
        if (waiting != null) {
            waiting.add(response);
        }
    }

    /** Let a worker run or preview an erasure, and wait for its result. */
    public ErasureResult runOn(Member worker, ErasureSelector selector, Step step) {
        Exchange exchange = new Exchange(selector);
        while (true) {
            ErasureResponse response;
            try {
                response = exchange.request(worker, step);
            }
            catch (ProcessHubException ex) {
                throw (step == Step.RUN) ? Erasure.incomplete(selector, ex) : ex;
            }
            if (response.failure() != null) {
                throw new ProcessHubException(response.failure());
            }
            if (response.result() != null) {
                return response.result();
            }
            Erasure.pause(selector);
        }
    }

    /** Run passes while all workers hold back the selected messages. */
    boolean whileHolding(ErasureSelector selector, Predicate<Exchange> passes) {
        this.places.acquireUninterruptibly();
        try (Exchange exchange = new Exchange(selector)) {
            exchange.renew();
            return passes.test(exchange);
        }
        finally {
            this.places.release();
        }
    }

    /** The requests of one erasure. */
    final class Exchange implements AutoCloseable {

        private final String id = UUID.randomUUID().toString();

        private final ErasureSelector selector;

        private boolean closed;

        private volatile boolean missesMember;

        Exchange(ErasureSelector selector) {
            this.selector = selector;
        }

        /**
         * Return the unfinished work of all workers, or throw if one does not respond. No
         * other selected message begins afterward.
         */
        List<UnfinishedWork> findUnfinished() {
            ErasureRequests.this.host.requireChanges();
            List<Member> workers = ErasureRequests.this.host.workers();
            List<ErasureResponse> responses = workers.stream()
                .gather(Gatherers.mapConcurrent(Math.max(1, workers.size()),
                        (Member worker) -> request(worker, Step.HOLD)))
                .toList();
            this.missesMember = responses.stream().anyMatch(ErasureResponse::missesMember);
            return responses.stream().flatMap((response) -> response.unfinished().stream()).toList();
        }

        /** Return whether a worker's last response has reported a missing member. */
        boolean missesMember() {
            return this.missesMember;
        }

        private ErasureResponse request(Member worker, Step step) {
            long number = ErasureRequests.this.numbers.incrementAndGet();
            BlockingQueue<ErasureResponse> responses = new LinkedBlockingQueue<>();
            ErasureRequests.this.pending.put(number, responses);
            try {
                for (long left = TIMEOUT.dividedBy(RESEND_INTERVAL); left > 0 && isPresent(worker); left--) {
                    send(worker, number, step);
                    ErasureResponse response = responses.poll(RESEND_INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
                    if (response != null) {
                        return response;
                    }
                }
            }
            catch (InterruptedException ex) {
                Thread.currentThread().interrupt();
            }
            finally {
                ErasureRequests.this.pending.remove(number);
            }
            throw new ProcessHubException("Member " + worker.id() + " has left or does not respond");
        }

        private boolean isPresent(Member worker) {
            return ErasureRequests.this.host.workers().stream().anyMatch((other) -> other.id().equals(worker.id()));
        }

        private void send(Member worker, long number, Step step) {
            ErasureRequests.this.cluster.send(worker.node(),
                    new ErasureRequest(ErasureRequests.this.host.node(), number, this.id, step, this.selector.type(),
                            this.selector.id(), this.selector.prefix(), this.selector.group()));
        }

        private void notifyWorkers(Step step) {
            ErasureRequests.this.host.workers()
                .forEach((worker) -> send(worker, ErasureRequests.this.numbers.incrementAndGet(), step));
        }

        private synchronized void renew() {
            if (!this.closed) {
                Scheduler.SHARED.after(ErasureHolds.VALIDITY.dividedBy(4), this::renew);
                notifyWorkers(Step.HOLD);
            }
        }

        @Override
        public synchronized void close() {
            this.closed = true;
            notifyWorkers(Step.RELEASE);
        }

    }

}
