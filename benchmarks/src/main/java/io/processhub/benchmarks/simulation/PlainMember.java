package io.processhub.benchmarks.simulation;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.coordination.HubCoordinator;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.migration.ColdSwap;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.core.synchronization.PubSub;
import io.processhub.partition.Divergence;
import io.processhub.restart.ExitReason;

/** A simulated member with its coordinator and statistics. */
final class PlainMember {

    private final PlainCluster cluster;

    private final HubCoordinator coordinator;

    private List<CoordinatorInput> inbox = new ArrayList<>();

    private Stats stats = new Stats(0, 0, 0, 0);

    /**
     * A member's statistics: messages sent, children started, and the total and maximum
     * decision time in nanoseconds.
     */
    record Stats(long sent, long started, long nanos, long longest) {

        Stats and(Stats more) {
            return new Stats(this.sent + more.sent(), this.started + more.started(), this.nanos + more.nanos(),
                    Math.max(this.longest, more.longest()));
        }

    }

    PlainMember(PlainCluster cluster, String name) {
        this.cluster = cluster;
        this.coordinator = new HubCoordinator(
                new HubSettings("hub", new ConsistentHashing(), new Singularity(), new ColdSwap(), new PubSub(),
                        new Divergence(), LeaseSettings.DEFAULT, RestartPolicy.DEFAULT),
                new Member(new MemberId(name + "#1"), "", name), new RegistryView(), (kind) -> true, 0);
    }

    void enqueue(CoordinatorInput signal) {
        this.inbox.add(signal);
    }

    /** Return the statistics since the previous call. */
    Stats stats() {
        Stats last = this.stats;
        this.stats = new Stats(0, 0, 0, 0);
        return last;
    }

    /** Process all queued inputs and return whether they produced any effects. */
    boolean decide(Instant now) {
        if (!now.isBefore(this.coordinator.nextTick())) {
            enqueue(new CoordinatorInput.Tick());
        }
        if (this.inbox.isEmpty()) {
            return false;
        }
        List<CoordinatorInput> signals = this.inbox;
        this.inbox = new ArrayList<>();
        long began = System.nanoTime();
        List<Effect> effects = this.coordinator.on(signals, now, Outbox.BATCH.get());
        long took = System.nanoTime() - began;
        this.stats = this.stats.and(new Stats(0, 0, took, took));
        effects.forEach(this::perform);
        return !effects.isEmpty();
    }

    private void perform(Effect effect) {
        switch (effect) {
            case Effect.CallMap call ->
                enqueue(new CoordinatorInput.MapResponse(call.call(), this.cluster.apply(call.commands())));
            case Effect.Send send -> {
                this.stats = this.stats.and(new Stats(1, 0, 0, 0));
                this.cluster.send(send.node(), new CoordinatorInput.Received(send.message()));
            }
            case Effect.StartChild start -> {
                this.stats = this.stats.and(new Stats(0, 1, 0, 0));
                enqueue(new CoordinatorInput.ChildUp(start.spec().key(), start.claim().epoch(),
                        start.claim().incarnation()));
            }
            case Effect.StopChild stop -> enqueue(new CoordinatorInput.ChildExited(stop.key(), stop.epoch(),
                    stop.incarnation(), new ExitReason.Stopped()));
            case Effect.AwaitWork await ->
                enqueue(new CoordinatorInput.WorkEnded(await.key(), await.epoch(), await.incarnation()));
            case Effect.FreezeChild freeze -> enqueue(new CoordinatorInput.ChildExited(freeze.key(), freeze.epoch(),
                    freeze.incarnation(), new ExitReason.Stopped()));
            case Effect.PrepareChild prepare -> enqueue(new CoordinatorInput.ChildPrepared(prepare.spec().key(), null));
            case Effect.ScanMap _ -> enqueue(new CoordinatorInput.Scanned(List.of(), List.of(), List.of()));
            case Effect.ContinueWork _ -> enqueue(new CoordinatorInput.Tick());
            case Effect.Renewed _, Effect.Limit _, Effect.CompleteStart _, Effect.CompleteStop _, Effect.CompleteMove _,
                    Effect.CompleteUpdate _, Effect.LogFailure _, Effect.LogInfo _, Effect.RecordExit _,
                    Effect.LogWarning _, Effect.RemoveNode _, Effect.PublishEvent _, Effect.Drained _,
                    Effect.DiscardPrepared _, Effect.ChangeClaim _, Effect.OfferState _, Effect.CallArbiter _,
                    Effect.ReadArbiter _, Effect.ForgetNode _, Effect.ResumeWork _, Effect.SetMergePreference _ ->
                {
                }
        }
    }

}
