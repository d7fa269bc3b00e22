package io.processhub.internal.core.registry;

import java.time.Duration;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ProcessHubEvent;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.quorum.QuorumProtocol;

/**
 * Groups the components that hold this member's view of the registry, change the registry
 * map, and synchronize the view with other members.
 */
public final class Registry {

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final MapCalls calls;

    private final FreshReads freshReads;

    private final TombstoneRetention retention;

    private final FirstSync firstSync;

    private final Synchronizer synchronizer;

    private final RegistryBroadcaster broadcaster;

    /**
     * Create the registry components of a newly started member.
     * @param view the local view, written only by these components
     * @param wanted tests whether an event type has a subscriber
     * @param synchronization the strategy that propagates changes to other members
     * @param tombstoneRetention how long the records of stopped children are retained
     */
    public Registry(LocalMember member, QuorumProtocol quorum, RegistryView view,
            Predicate<Class<? extends ProcessHubEvent>> wanted, SynchronizationStrategy synchronization,
            Duration retryDelay, Duration tombstoneRetention) {
        SynchronizationCalls strategy = new SynchronizationCalls(synchronization,
                new StrategyGuard("synchronization", member.outbox()), retryDelay);
        RegistryUpdates updates = new RegistryUpdates(member, view, wanted, new MigrationLogger(member),
                new StoppedStarts(quorum.voting()::isRequired));
        MapCalls calls = new MapCalls(member, updates, quorum);
        TombstoneRetention retention = new TombstoneRetention(member, view, tombstoneRetention);
        this.view = view;
        this.updates = updates;
        this.calls = calls;
        this.freshReads = new FreshReads(member, updates);
        this.retention = retention;
        this.firstSync = new FirstSync(member, view, strategy, retryDelay);
        this.synchronizer = new Synchronizer(member, updates, calls, retention, strategy, quorum, retryDelay);
        this.broadcaster = new RegistryBroadcaster(member, view, strategy);
    }

    public RegistryView view() {
        return this.view;
    }

    public MapCalls calls() {
        return this.calls;
    }

    public FreshReads freshReads() {
        return this.freshReads;
    }

    public TombstoneRetention retention() {
        return this.retention;
    }

    public FirstSync firstSync() {
        return this.firstSync;
    }

    public Synchronizer synchronizer() {
        return this.synchronizer;
    }

    public RegistryBroadcaster broadcaster() {
        return this.broadcaster;
    }

    /**
     * Store a record in this member's copy of the registry if it is newer than the stored
     * one, and queue its child for reconciliation.
     * @return whether the record was stored
     */
    public boolean apply(ChildRecord row) {
        return this.updates.apply(row);
    }

    /** Log that a child that was stopped on this member is running here again. */
    public void runsAgain(ChildKey key) {
        this.updates.migrationLogger().again(key);
    }

    public void receive(Message.Records rows) {
        this.firstSync.extendTimeout();
        this.synchronizer.apply(rows.records());
    }

    /** Apply gossiped records, and forward those that were new to this member. */
    public void receive(Message.GossipRecords rumours) {
        this.broadcaster.forward(this.synchronizer.apply(rumours.records()));
    }

    public StoppedStarts stoppedStarts() {
        return this.updates.stoppedStarts();
    }

}
