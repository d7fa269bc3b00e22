package io.processhub.internal.hub;

import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.coordination.LeaseSettings;
import io.processhub.internal.call.CallRoutes;
import io.processhub.internal.call.HubCalls;
import io.processhub.internal.query.WatchNotifications;

/**
 * The part of a member that reaches children wherever they run: calls and watches. It
 * works as long as the member listens to the cluster. It does not depend on
 * {@link Hosting}, which registers as the receiver of calls. Thread-safe.
 */
final class Calling {

    private final HubSetup setup;

    private final MemberContext member;

    private final HubCalls calls;

    private final EntityStarts starts;

    private final WatchNotifications notifications;

    Calling(HubSetup setup, MemberContext member) {
        this.setup = setup;
        this.member = member;
        this.starts = new EntityStarts(member.locator(), member.requests(), new ConcurrentHashMap<>());
        CallRoutes routes = (member.view() instanceof WorkerView workers) ? workers.routes(member.locator())
                : routesOfWorker();
        this.calls = new HubCalls(setup.hubId(), routes, setup.types().json(), setup.cluster(), member.executor(),
                member.gate()::requireCalls, setup.observer(), member.firstNumber(),
                setup.execution().maxQueuedBytes());
        this.notifications = new WatchNotifications(setup.watches(), setup.cluster());
    }

    private CallRoutes routesOfWorker() {
        HubView view = this.member.view();
        ChildLocator locator = this.member.locator();
        LeaseSettings lease = this.setup.settings().lease();
        Duration maxUnnoticed = lease.removalTimeout().minus(lease.duration().multipliedBy(2));
        return new CallRoutes(this.member.id(), locator::recordOf, view::members, () -> view.quorum().held(),
                locator::read, this.starts::start, locator::activatingMember, () -> holdsCalls(maxUnnoticed));
    }

    /**
     * Return whether calls wait on this member, because the others may have removed it
     * and would not respond.
     * @param maxUnnoticed how long the lease can be expired before that may have happened
     */
    private boolean holdsCalls(Duration maxUnnoticed) {
        return this.member.view().isRejoining() || this.setup.isArbitrated() && this.member.gate().isOpen()
                && (!this.member.view().quorum().held() || this.member.lease().hasBeenExpiredFor(maxUnnoticed));
    }

    HubCalls calls() {
        return this.calls;
    }

    EntityStarts starts() {
        return this.starts;
    }

    WatchNotifications notifications() {
        return this.notifications;
    }

}
