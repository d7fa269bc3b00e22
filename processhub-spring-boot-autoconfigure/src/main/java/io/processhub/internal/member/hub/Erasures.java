package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.stream.Stream;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.core.protocol.ErasureMessage;
import io.processhub.internal.core.protocol.ErasureMessage.ErasureRequest;
import io.processhub.internal.core.protocol.ErasureMessage.ErasureResponse;
import io.processhub.internal.core.protocol.ErasureMessage.Step;
import io.processhub.internal.core.protocol.ErasureMessage.UnfinishedWork;
import io.processhub.internal.execution.entity.Entities;
import io.processhub.internal.execution.entity.EntityMaintenance;
import io.processhub.internal.execution.event.CompletedErasure;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.feature.erasure.Erasure;
import io.processhub.internal.feature.erasure.ErasureRequests;
import io.processhub.internal.feature.erasure.ErasureScope;
import io.processhub.internal.member.request.OperatorCommandRouter;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import org.slf4j.Logger;

/**
 * Starts this member's erasures, and takes part in those of other members. A member that
 * only calls knows neither the ranges nor the stores, so a worker erases for it.
 * Thread-safe.
 */
final class Erasures {

    private static final Logger log = EscapingLogger.of(Erasures.class);

    private static final Executor THREADS = Threads.virtual("processhub-erasure")::start;

    /** A repeated request must not erase what has been stored since the erasure ended. */
    private static final Duration RESULT_RETENTION = Duration.ofMinutes(10);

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
        this.host = new ErasingMember(run, setup.types(), setup.cluster(), new StatementLimit(), "");
        this.requests = new ErasureRequests(setup.cluster(), this.host);
    }

    /**
     * Reject an erasure that selects the message that the current thread is executing.
     */
    void requireNotSelected(ErasureSelector selector) {
        StoredMessage message = ChildIdentity.currentMessageIn(this.run.childRuntime().threads().monitor());
        if (message != null && new ErasureScope(selector).concerns(message)) {
            throw new ProcessHubException("Cannot erase " + selector
                    + " from a message that this erasure selects, because"
                    + " it would wait for that message. Use a message whose sender, receiver, group and onFailure message are not selected.");
        }
    }

    CompletableFuture<ErasureResult> erase(ErasureSelector selector) {
        CompletableFuture<ErasureResult> result = start(selector, Step.RUN);
        String hub = this.setup.hubId();
        OperatorCommandRouter.logRequest(hub, "erase " + selector);
        boolean byOperator = Requester.current().map(Requester::operator).isPresent();
        // A caller that cancels the copy does not suppress the record.
        return result.whenComplete((counts, failure) -> {
            if (failure != null) {
                String cause = String.valueOf(result.exceptionNow().getMessage());
                log.warn("Hub {}: {}", hub,
                        cause.contains(selector.toString()) ? cause : "Failed to erase " + selector + ": " + cause);
                return;
            }
            log.info("Hub {}: Erased {} (entities: {}, messages: {}, pauses: {})", hub, selector, counts.entities(),
                    counts.messages(), counts.pauses());
            if (!byOperator) {
                this.setup.listener().erased(new CompletedErasure(hub, selector, counts));
            }
        }).copy();
    }

    CompletableFuture<ErasureResult> start(ErasureSelector selector, Step step) {
        if (this.setup.cluster().isCallOnly()) {
            return forward(selector, step);
        }
        this.run.gate().requireChanges();
        Erasure.validate(selector, this.host);
        this.run.participation().takeChildren();
        return runHere(selector, step);
    }

    private CompletableFuture<ErasureResult> runHere(ErasureSelector selector, Step step) {
        Erasure erasure = new Erasure(selector, this.host.forNewErasure(),
                new EntityMaintenance(this.setup.states(), this.setup.types()));
        return (step == Step.RUN)
                ? endOfSelectedCall(selector).thenApplyAsync((_) -> erasure.run(this.requests), THREADS)
                : CompletableFuture.supplyAsync(erasure::preview, THREADS);
    }

    /**
     * Return a future for the end of the current call, if its entity erases itself. The
     * erasure could not see the messages of that call earlier, and would delete them.
     */
    private CompletableFuture<?> endOfSelectedCall(ErasureSelector selector) {
        UnitOfWork call = CurrentWork.unit();
        if (call == null || !call.isCall() || !new ErasureScope(selector).hasEntity(call.child().key().value())) {
            return CompletableFuture.allOf();
        }
        CompletableFuture<?> ended = call.ended().toCompletableFuture().copy();
        Scheduler.SHARED.after(Erasure.STALL_TIMEOUT,
                () -> THREADS.execute(() -> ended.completeExceptionally(new ProcessHubException("The erasure of "
                        + selector + " has erased nothing, because the call that requested it has not ended."))),
                () -> !ended.isDone());
        return ended;
    }

    private CompletableFuture<ErasureResult> forward(ErasureSelector selector, Step step) {
        this.run.gate().requireCalls();
        Member worker = Stream.concat(this.run.view().acceptingMembers().stream(), this.host.workers().stream())
            .findFirst()
            .orElseThrow(() -> new ProcessHubException(
                    "Cannot erase " + selector + ", because " + WorkerView.NO_WORKER + "."));
        Erasure.validate(selector, this.host);
        return CompletableFuture.supplyAsync(() -> this.requests.runOn(worker, selector, step), THREADS);
    }

    /** Handle a message without blocking. */
    void receive(ErasureMessage message) {
        switch (message) {
            case ErasureResponse response -> this.requests.receive(response);
            case ErasureRequest request -> {
                switch (request.step()) {
                    case HOLD -> this.setup.cluster().send(request.replyTo(), hold(request));
                    case RUN, PREVIEW -> this.setup.cluster().send(request.replyTo(), runForCaller(request));
                    case RELEASE -> this.run.childRuntime().delivery().erasures().release(request.erasure());
                }
            }
        }
    }

    private ErasureResponse hold(ErasureRequest request) {
        ErasureScope scope = new ErasureScope(request.selector());
        List<UnfinishedWork> unfinished = new ArrayList<>(
                this.run.childRuntime().delivery().hold(request.erasure(), scope));
        this.entities.activating()
            .filter((key) -> scope.hasEntity(key.value()))
            .forEach((key) -> unfinished.add(new UnfinishedWork(key, "")));
        return new ErasureResponse(request.request(), unfinished, null, null, this.run.view().missesMember());
    }

    private ErasureResponse runForCaller(ErasureRequest request) {
        CompletableFuture<ErasureResult> result = this.forCallers
            .computeIfAbsent(request.erasure(), (id) -> runHere(request.selector(), request.step()).whenComplete(
                    (_, _) -> this.run.member().scheduler().after(RESULT_RETENTION, () -> this.forCallers.remove(id))));
        Future.State state = result.state();
        return new ErasureResponse(request.request(), List.of(),
                (state == Future.State.SUCCESS) ? result.resultNow() : null,
                (state == Future.State.FAILED) ? String.valueOf(result.exceptionNow().getMessage()) : null, false);
    }

}
