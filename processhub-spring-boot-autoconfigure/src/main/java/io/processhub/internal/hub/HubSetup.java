package io.processhub.internal.hub;

import java.time.Duration;

import io.processhub.coordination.HubSettings;
import io.processhub.internal.event.HubListener;
import io.processhub.internal.mailbox.ChildObserver;
import io.processhub.internal.monitor.ExecutionSettings;
import io.processhub.internal.query.Watches;
import io.processhub.internal.runtime.Arbiter;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.RegistryMap;
import io.processhub.internal.state.StateSettings;
import io.processhub.internal.type.ChildTypes;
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
record HubSetup(HubSettings settings, Cluster cluster, RegistryMap map, StateSettings states, ChildTypes types,
        QuorumGuard guard, Arbiter arbiter, HubListener listener, ChildObserver observer, ExecutionSettings execution,
        Watches watches, boolean isArbitrated) {

    /** Return how long another member, or the database, may be silent. */
    Duration removalTimeout() {
        return this.settings.lease().removalTimeout();
    }

    String hubId() {
        return this.settings.hubId();
    }

}
