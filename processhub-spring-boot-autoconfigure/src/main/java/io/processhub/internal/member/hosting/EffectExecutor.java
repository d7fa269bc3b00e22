package io.processhub.internal.member.hosting;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ProcessHubEvent;
import io.processhub.Quorum;
import io.processhub.internal.cluster.records.RejectedCommandsException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.loop.ArbiterRecord;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.execution.child.ChildThreads;
import io.processhub.internal.feature.range.LocalRanges;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.request.RequestSubmitter;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.HubView;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogThrottle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Executes the {@linkplain Effect actions} that the coordinator has decided on. Runs on
 * the hub's event loop and never blocks.
 */
public final class EffectExecutor {

    private static final Logger log = EscapingLogger.of(EffectExecutor.class);

    /** The maximum number of children listed in a log message. */
    private static final int MAX_LISTED = 20;

    private final String hubId;

    private final Cluster cluster;

    private final HubSetup setup;

    private final HubView view;

    private final RequestGate gate;

    private final RequestSubmitter requests;

    private final Runnable drained;

    private final LocalRanges ranges;

    private final ChildThreads threads;

    private final CheckpointCleaner checkpointCleaner;

    private final LogThrottle failures = new LogThrottle(log);

    /** The messages that have not been sent yet, by destination node. */
    private final Map<String, List<Message>> outgoing = new LinkedHashMap<>();

    public EffectExecutor(HubSetup setup, MemberContext member, ChildRuntime childRuntime, Runnable drained) {
        this.setup = setup;
        this.hubId = setup.hubId();
        this.cluster = setup.cluster();
        this.view = member.view();
        this.gate = member.gate();
        this.requests = member.requests();
        this.drained = drained;
        this.ranges = childRuntime.ranges();
        this.threads = childRuntime.threads();
        this.checkpointCleaner = new CheckpointCleaner(setup.states().store(), setup.types(), this.view.records(),
                member.lease().isRequired());
    }

    /**
     * Execute the actions in order. First publish a single event for all children that
     * they start.
     */
    public void executeAll(List<Effect> effects) {
        publishStarts(effects);
        for (Effect effect : effects) {
            if (!(effect instanceof Effect.Send)) {
                flushMessages();
            }
            try {
                if (!this.ranges.execute(effect)) {
                    execute(effect);
                }
            }
            catch (RuntimeException | Error ex) {
                failed(effect, ex);
            }
        }
        flushMessages();
    }

    /**
     * Log a failed action instead of throwing, so that the remaining actions are still
     * executed. A failed registry call is also reported to the coordinator, which would
     * otherwise wait for its response forever.
     */
    private void failed(Effect effect, Throwable failure) {
        report("Failed to execute " + effect.getClass().getSimpleName(), failure);
        if (effect instanceof Effect.CallMap call) {
            this.view.post(new CoordinatorInput.MapFailed(call.call(), String.valueOf(failure)));
        }
    }

    /** Send consecutive messages as one batch, which is cheaper than separate sends. */
    private void flushMessages() {
        if (!this.outgoing.isEmpty()) {
            try {
                this.cluster.send(this.outgoing);
            }
            catch (RuntimeException | Error ex) {
                report("Failed to send messages", ex);
            }
            this.outgoing.clear();
        }
    }

    private void publishStarts(List<Effect> effects) {
        List<ChildKey> starting = effects.stream()
            .filter(Effect.StartChild.class::isInstance)
            .map((effect) -> ((Effect.StartChild) effect).spec().key())
            .toList();
        if (!starting.isEmpty()) {
            publish(new ProcessHubEvent.ChildrenStarting(starting));
        }
    }

    private void publish(ProcessHubEvent event) {
        switch (event) {
            case ProcessHubEvent.MemberJoined joined ->
                log.info("Hub {}: Member {} joined", this.hubId, joined.member().id());
            case ProcessHubEvent.MemberLeft left when left.member().isLeaving() ->
                log.info("Hub {}: Member {} left", this.hubId, left.member().id());
            case ProcessHubEvent.MemberLeft left ->
                log.warn("Hub {}: Member {} was lost: it crashed, was paused or is unreachable", this.hubId,
                        left.member().id());
            case ProcessHubEvent.ChildParked parked ->
                log.warn("Hub {}: Child {} is parked and not running: {}", this.hubId, parked.key(), parked.error());
            case ProcessHubEvent.QuorumLost _ when this.threads.isDrained() ->
                log.debug("Hub {}: The drained member no longer has a quorum.", this.hubId);
            case ProcessHubEvent.QuorumLost lost -> log.warn(
                    "Hub {}: Quorum lost: {}. Check any arbiter database, the other members and the health details. Children on this member stop until it has a quorum again: {}",
                    this.hubId, new Quorum(false, lost.visible(), lost.required()).lack(), childrenHere());
            case ProcessHubEvent.QuorumRegained _ -> log.info("Hub {}: Quorum reached: children may run", this.hubId);
            case ProcessHubEvent.RedistributionEnded ended when !ended.complete() -> log.warn(
                    "Hub {}: Some children are still not on their owners {} s after a membership change. "
                            + "See the health details or the processhub endpoint for the reasons.",
                    this.hubId, ended.duration().toSeconds());
            case ProcessHubEvent.RedistributionStarted _, ProcessHubEvent.RedistributionEnded _,
                    ProcessHubEvent.ChildRestarted _, ProcessHubEvent.ChildStuck _, ProcessHubEvent.DuplicateResolved _,
                    ProcessHubEvent.ChildTakenOver _, ProcessHubEvent.ScoreboardUpdated _,
                    ProcessHubEvent.RegistryInserted _, ProcessHubEvent.RegistryRemoved _,
                    ProcessHubEvent.ChildrenStarting _, ProcessHubEvent.ChildStarted _,
                    ProcessHubEvent.StartsForwarded _, ProcessHubEvent.ChildrenMigrated _,
                    ProcessHubEvent.MigrationDeferred _, ProcessHubEvent.HandoverDelivered _,
                    ProcessHubEvent.DrainCompleted _, ProcessHubEvent.HubStopping _, ProcessHubEvent.ChildMoved _,
                    ProcessHubEvent.ClaimsChanging _, ProcessHubEvent.RefreshWanted _,
                    ProcessHubEvent.SourceDoubted _ ->
                {
                }
        }
        this.ranges.publish(event);
    }

    private String childrenHere() {
        int count = this.threads.size();
        return count + " "
                + Stream.concat(this.threads.keysWithRecords().stream(), this.threads.keysInRanges().stream())
                    .limit(MAX_LISTED)
                    .toList()
                + ((count > MAX_LISTED) ? " and more" : "");
    }

    private void execute(Effect effect) {
        switch (effect) {
            case Effect.CallMap call -> call(call);
            case Effect.ScanMap scan -> scan(scan);
            case Effect.CallArbiter question -> this.setup.arbiter()
                .ask(question)
                .whenComplete((@Nullable ArbiterRecord record, @Nullable Throwable failure) -> this.view
                    .post(new CoordinatorInput.ArbiterResponse(record,
                            (failure == null) ? null : FailureText.of(failure))));
            case Effect.ReadArbiter _ -> this.setup.arbiter()
                .read()
                .whenComplete((@Nullable ArbiterRecord record, @Nullable Throwable _) -> this.view
                    .post(new CoordinatorInput.ArbiterRead(record)));
            case Effect.Send send ->
                this.outgoing.computeIfAbsent(send.node(), (node) -> new ArrayList<>(2)).add(send.message());
            case Effect.PrepareChild prepare -> this.threads.prepare(prepare);
            case Effect.DiscardPrepared discard -> this.threads.discard(discard.key());
            case Effect.StartChild start -> this.threads.start(start);
            case Effect.AwaitWork await -> this.threads.awaitWork(await);
            case Effect.ResumeWork resume -> this.threads.resumeWork(resume);
            case Effect.FreezeChild freeze -> this.threads.freeze(freeze);
            case Effect.OfferState offer -> this.threads.offerState(offer);
            case Effect.StopChild stop -> this.threads.stop(stop);
            case Effect.ChangeClaim change -> this.threads.changeClaim(change);
            case Effect.Renewed renewed -> this.threads.host().lease().renew(renewed.until());
            case Effect.Limit limit -> this.threads.limit(limit);
            case Effect.CompleteStart start -> this.requests.starts().complete(start.request(), start.result());
            case Effect.CompleteStop stop -> this.checkpointCleaner.fence(stop.result())
                .thenAccept((result) -> this.requests.stops().complete(stop.request(), result));
            case Effect.CompleteUpdate update -> this.requests.updates().complete(update.request(), update.result());
            case Effect.CompleteMove move -> this.requests.moves().complete(move.request(), move);
            case Effect.RecordExit exit -> this.threads.journal().record(exit);
            case Effect.LogInfo note -> log.info("Hub {}: {}", this.hubId, note.what());
            case Effect.RemoveNode remove -> this.cluster.remove(remove.node());
            case Effect.ForgetNode forget -> this.cluster.forget(forget.node());
            case Effect.SetMergePreference merge -> this.cluster.prefer(merge.preference());
            case Effect.LogWarning warning -> log.warn("Hub {}: {}", this.hubId, warning.what());
            case Effect.LogFailure failed -> report(failed.what(), failed.failure());
            case Effect.PublishEvent tell -> publish(tell.event());
            case Effect.ContinueWork _ -> this.view.post(new CoordinatorInput.Tick());
            case Effect.Drained _ -> {
                publish(new ProcessHubEvent.DrainCompleted());
                this.drained.run();
            }
        }
    }

    private void call(Effect.CallMap call) {
        if (this.cluster.isMerging()) {
            // This member still considers the others down, and would take over their
            // children.
            this.view.post(new CoordinatorInput.MapFailed(call.call(), "this member is rejoining the cluster"));
            return;
        }
        this.setup.map()
            .apply(call.commands())
            .whenComplete((@Nullable List<@Nullable ChildRecord> rows, @Nullable Throwable failure) -> {
                if (failure instanceof RejectedCommandsException refused) {
                    warn("were rejected", refused.reasons().size() + " of " + call.commands().size(),
                            refused.getMessage());
                    this.view.post(new CoordinatorInput.MapRejected(call.call(), refused.records(), refused.reasons()));
                }
                else if (rows == null) {
                    warn("failed or timed out and will be retried", String.valueOf(call.commands().size()),
                            String.valueOf(failure));
                    this.view.post(new CoordinatorInput.MapFailed(call.call(), String.valueOf(failure)));
                }
                else {
                    this.checkpointCleaner.cleanUp(call.commands(), rows);
                    this.view.post(new CoordinatorInput.MapResponse(call.call(), rows));
                }
            });
    }

    private void report(String what, Throwable failure) {
        this.failures.error(LogThrottle.at(what, failure), "Hub {}: {}; the hub continues", this.hubId, what, failure);
    }

    private void warn(String outcome, String commands, @Nullable String cause) {
        // A member that has stopped does not wait for its commands, and retries none.
        if (this.gate.isListening()) {
            this.failures.warn(outcome, "{} registry commands {}: {}", commands, outcome, cause);
        }
        else {
            log.debug("{} registry commands did not complete before the hub stopped: {}", commands, cause);
        }
    }

    private void scan(Effect.ScanMap scan) {
        this.setup.map()
            .scan(this.view.records(), scan.expiredBefore(), scan.others())
            .whenComplete((scanned, failure) -> {
                if (scanned != null) {
                    this.view.post(scanned);
                }
                else {
                    log.debug("Failed to compare the local view with the registry; will retry: {}",
                            String.valueOf(failure));
                }
                // A canceled scan has been replaced by a later one.
                if ((scanned != null) ? !scanned.complete()
                        : failure != null && !(failure.getCause() instanceof CancellationException)) {
                    this.view.post(new CoordinatorInput.ScanFailed(scan));
                }
            });
    }

}
