package io.processhub.internal.member.setup;

import java.time.Duration;

import io.processhub.internal.cluster.arbiter.Arbiter;
import io.processhub.internal.cluster.records.RegistryMap;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.execution.event.HubListener;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.query.Watches;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.StateSettings;
import io.processhub.runtime.QuorumGuard;

/**
 * What the application provides to every start of a hub.
 *
 * @param states how the state of children is stored
 * @param guard receives the required quorum size
 * @param arbiter decides which members are voters under the database strategy
 * @param listener receives the hub's events
 * @param observer observes children and calls; never throws
 * @param execution how the code of children is run
 * @param isArbitrated whether an arbiter is used; read once, because a strategy may throw
 */
public record HubSetup(HubSettings settings, Cluster cluster, RegistryMap map, StateSettings states, ChildTypes types,
        QuorumGuard guard, Arbiter arbiter, HubListener listener, ChildObserver observer, ExecutionSettings execution,
        Watches watches, boolean isArbitrated) {

    /** Return how long another member, or the database, may be silent. */
    public Duration removalTimeout() {
        return this.settings.lease().removalTimeout();
    }

    public String hubId() {
        return this.settings.hubId();
    }

}
