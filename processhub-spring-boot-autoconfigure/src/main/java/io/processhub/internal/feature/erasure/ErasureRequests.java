package io.processhub.internal.feature.erasure;

import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.Gatherers;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.RequestCorrelator;
import io.processhub.internal.core.protocol.ErasureMessage.ErasureRequest;
import io.processhub.internal.core.protocol.ErasureMessage.ErasureResponse;
import io.processhub.internal.core.protocol.ErasureMessage.Step;
import io.processhub.internal.core.protocol.ErasureMessage.UnfinishedWork;
import io.processhub.internal.feature.message.ErasureHolds;
import io.processhub.internal.support.thread.Scheduler;

/** Sends the requests of this member's erasures to workers. Thread-safe. */
public final class ErasureRequests {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    /**
     * As many as can share a search. Each hold adds requests to all workers, and a check
     * to every delivery.
     */
    private static final int MAX_HOLDING = 100;

    private final Semaphore places = new Semaphore(MAX_HOLDING, true);

    private final Cluster cluster;

    private final ErasureHost host;

    private final RequestCorrelator<ErasureResponse> requests = new RequestCorrelator<>();

    public ErasureRequests(Cluster cluster, ErasureHost host) {
        this.cluster = cluster;
        this.host = host;
    }

    public void receive(ErasureResponse response) {
        this.requests.receive(response.request(), response);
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
            CompletableFuture<ErasureResponse> response = ErasureRequests.this.requests.repeat(TIMEOUT, (number) -> {
                if (!isPresent(worker)) {
                    throw missing(worker);
                }
                send(worker, number, step);
            });
            try {
                return response.get();
            }
            catch (InterruptedException ex) {
                response.cancel(false);
                Thread.currentThread().interrupt();
                throw missing(worker);
            }
            catch (ExecutionException ex) {
                throw missing(worker);
            }
        }

        private static ProcessHubException missing(Member worker) {
            return new ProcessHubException("Member " + worker.id() + " has left or does not respond");
        }

        private boolean isPresent(Member worker) {
            return ErasureRequests.this.host.workers().stream().anyMatch((other) -> other.id().equals(worker.id()));
        }

        private void send(Member worker, long number, Step step) {
            ErasureRequests.this.cluster.send(worker.node(),
                    new ErasureRequest(ErasureRequests.this.host.node(), number, this.id, step, this.selector.type(),
                            this.selector.id(), this.selector.prefix(), this.selector.group()));
        }

        /** Send a step whose responses are not needed. */
        private void notifyWorkers(Step step) {
            ErasureRequests.this.host.workers().forEach((worker) -> send(worker, 0, step));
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
