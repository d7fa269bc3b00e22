package io.processhub.internal.registry;

import java.time.Duration;
import java.util.HashMap;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ProcessHubEvent;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.StrategyGuard;
import io.processhub.internal.quorum.QuorumProtocol;

/**
 * What this member knows of the registry, how it changes it, and how it keeps up with the
 * others.
 */
public final class Registry {

    private final RegistryView view;

    private final RegistryUpdates updates;

    private final MapCalls calls;

    private final Retention retention;

    private final FirstSync firstSync;

    private final Synchronizer synchronizer;

    private final RegistryBroadcaster publisher;

    private final UpdateRequests updateRequests;

    /**
     * What a member knows that has just come.
     * @param view written here only
     * @param wanted kinds of events that someone wants to hear of
     * @param synchronization how changes reach the others
     * @param tombstoneRetention how long stopped children are remembered
     */
    public Registry(LocalMember member, QuorumProtocol quorum, RegistryView view,
            Predicate<Class<? extends ProcessHubEvent>> wanted, SynchronizationStrategy synchronization,
            Duration retryDelay, Duration tombstoneRetention) {
        this.view = view;
        SynchronizationCalls strategy = new SynchronizationCalls(synchronization,
                new StrategyGuard("synchronization", member.outbox()), retryDelay);
        this.updates = new RegistryUpdates(member, view, wanted, new MigrationLogger(member), new HashMap<>());
        this.calls = new MapCalls(member, this.updates, quorum);
        this.retention = new Retention(member, view, tombstoneRetention);
        this.firstSync = new FirstSync(member, view, strategy, retryDelay);
        this.synchronizer = new Synchronizer(member, this.updates, this.calls, this.retention, strategy, quorum,
                retryDelay);
        this.publisher = new RegistryBroadcaster(member, view, strategy);
        this.updateRequests = new UpdateRequests(member, view, this.calls, quorum.quorums());
    }

    /**
     * Takes a row into the view if it is newer, and has a look at its child; answers
     * whether it was newer.
     */
    public boolean learn(ChildRecord row) {
        return this.updates.learn(row);
    }

    /** Has the log say that a child that was stopped here runs here again. */
    public void runsAgain(ChildKey key) {
        this.updates.notes().again(key);
    }

    public void receive(Message.Rows rows) {
        this.firstSync.goesOn();
        this.synchronizer.learn(rows.rows());
    }

    /** What was new to this member is passed on. */
    public void receive(Message.Rumours rumours) {
        this.publisher.passOn(this.synchronizer.learn(rumours.rows()));
    }

    /** This member's copy of all rows. */
    public RegistryView view() {
        return this.view;
    }

    /** Changes the registry. */
    public MapCalls calls() {
        return this.calls;
    }

    /** Changes of specs that the application has asked for. */
    public UpdateRequests updateRequests() {
        return this.updateRequests;
    }

    /** Says when stopped children may be forgotten. */
    public Retention retention() {
        return this.retention;
    }

    /** Gives newcomers all rows. */
    public FirstSync firstSync() {
        return this.firstSync;
    }

    /** Finds what was missed. */
    public Synchronizer synchronizer() {
        return this.synchronizer;
    }

    /** Tells the others what has changed. */
    public RegistryBroadcaster publisher() {
        return this.publisher;
    }

}
