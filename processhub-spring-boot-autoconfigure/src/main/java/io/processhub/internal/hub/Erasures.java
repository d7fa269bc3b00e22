package io.processhub.internal.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.stream.Stream;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.entity.Entities;
import io.processhub.internal.entity.EntityMaintenance;
import io.processhub.internal.erasure.Erasure;
import io.processhub.internal.erasure.ErasureRequests;
import io.processhub.internal.erasure.ErasureScope;
import io.processhub.internal.protocol.ErasureMessage;
import io.processhub.internal.protocol.ErasureMessage.ErasureRequest;
import io.processhub.internal.protocol.ErasureMessage.ErasureResponse;
import io.processhub.internal.protocol.ErasureMessage.UnfinishedWork;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.store.StatementLimit;

/**
 * Starts this member's erasures, and takes part in those of other members. A member that
 * only calls knows neither the ranges nor the stores, so a worker erases for it.
 * Thread-safe.
 */
final class Erasures {

    private static final Executor THREADS = Threads.virtual("processhub-erasure")::start;

    /** A repeated request must not erase what has been stored since the erasure ended. */
    private static final Duration RESULT_RETENTION = Duration.ofMinutes(10);

    /**
     * As many as can share a search. Each running erasure adds requests to all workers,
     * and a check to every delivery.
     */
    private static final int MAX_RUNNING = 100;

    private final Semaphore places = new Semaphore(MAX_RUNNING, true);

    private final HubRun run;

    private final HubSetup setup;

    private final ErasingMember host;

    private final ErasureRequests requests;

    private final Entities entities;

    private final Map<String, CompletableFuture<ErasureResult>> forCallers = new ConcurrentHashMap<>();

    Erasures(HubRun run, HubSetup setup, Entities entities) {
        this.run = run;
        this.setup = setup;
        this.entities = entities;
        this.host = new ErasingMember(run, setup.types(), setup.cluster(), new StatementLimit());
        this.requests = new ErasureRequests(setup.cluster(), this.host);
    }

    CompletableFuture<ErasureResult> start(ErasureSelector selector) {
        if (this.setup.cluster().isCallOnly()) {
            return forward(selector);
        }
        this.run.gate().requireChanges();
        Erasure.validate(selector, this.host);
        this.run.participation().takeChildren();
        return runHere(selector);
    }

    private CompletableFuture<ErasureResult> runHere(ErasureSelector selector) {
        EntityMaintenance maintenance = new EntityMaintenance(this.setup.states(), this.setup.types());
        return CompletableFuture.supplyAsync(() -> {
            this.places.acquireUninterruptibly();
            try {
                return new Erasure(selector, this.host, maintenance).run(this.requests);
            }
            finally {
                this.places.release();
            }
        }, THREADS);
    }

    private CompletableFuture<ErasureResult> forward(ErasureSelector selector) {
        this.run.gate().requireCalls();
        Member worker = Stream.concat(this.run.view().acceptingMembers().stream(), this.host.workers().stream())
            .findFirst()
            .orElseThrow(() -> new ProcessHubException(
                    "Cannot erase " + selector + ", because " + WorkerView.NO_WORKER + "."));
        Erasure.validate(selector, this.host);
        return CompletableFuture.supplyAsync(() -> this.requests.runOn(worker, selector), THREADS);
    }

    void nodesChanged(List<String> nodes) {
        this.requests.nodesChanged(nodes);
    }

    /** Handle a message without blocking. */
    void receive(ErasureMessage message) {
        switch (message) {
            case ErasureResponse response -> this.requests.receive(response);
            case ErasureRequest request -> {
                switch (request.step()) {
                    case HOLD -> this.setup.cluster().send(request.replyTo(), hold(request));
                    case RUN -> this.setup.cluster().send(request.replyTo(), runForCaller(request));
                    case RELEASE -> this.run.hosting().delivery().erasures().release(request.erasure());
                }
            }
        }
    }

    private ErasureResponse hold(ErasureRequest request) {
        ErasureScope scope = new ErasureScope(request.selector());
        List<UnfinishedWork> unfinished = new ArrayList<>(this.run.hosting().delivery().hold(request.erasure(), scope));
        this.entities.activating()
            .filter((key) -> scope.hasEntity(key.value()))
            .forEach((key) -> unfinished.add(new UnfinishedWork(key, "")));
        return new ErasureResponse(request.request(), unfinished, null, null);
    }

    private ErasureResponse runForCaller(ErasureRequest request) {
        CompletableFuture<ErasureResult> result = this.forCallers
            .computeIfAbsent(request.erasure(), (id) -> runHere(request.selector()).whenComplete(
                    (_, _) -> this.run.member().scheduler().after(RESULT_RETENTION, () -> this.forCallers.remove(id))));
        Future.State state = result.state();
        return new ErasureResponse(request.request(), List.of(),
                (state == Future.State.SUCCESS) ? result.resultNow() : null,
                (state == Future.State.FAILED) ? String.valueOf(result.exceptionNow().getMessage()) : null);
    }

}
