package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.ProcessHubEvent;
import io.processhub.internal.core.key.ChildTraits;
import io.processhub.internal.core.local.Arrivals;
import io.processhub.internal.core.local.LocalChild;
import io.processhub.internal.core.local.LocalChildren;
import io.processhub.internal.core.local.RecordBatch;
import io.processhub.internal.core.local.Relocations;
import io.processhub.internal.core.local.Roles;
import io.processhub.internal.core.local.StrategyCalls;
import io.processhub.internal.core.loop.WorkQueue;
import io.processhub.internal.core.membership.LocalMember;
import io.processhub.internal.core.move.Migration;
import io.processhub.internal.core.move.MoveRequests;
import io.processhub.internal.core.move.RoleMoves;
import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.probation.Lender;
import io.processhub.internal.core.probation.Probation;
import io.processhub.internal.core.probation.UntriedTypes;
import io.processhub.internal.core.quorum.GrantConsumer;
import io.processhub.internal.core.quorum.LeaseTimes;
import io.processhub.internal.core.quorum.QuorumProtocol;
import io.processhub.internal.core.quorum.QuorumStatus;
import io.processhub.internal.core.quorum.VoterCheck;
import io.processhub.internal.core.registry.MapCalls;
import io.processhub.internal.core.registry.Registry;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.core.registry.Scoreboard;
import io.processhub.internal.core.request.LateStarts;
import io.processhub.internal.core.request.PauseRequests;
import io.processhub.internal.core.request.RequestReconciler;
import io.processhub.internal.core.request.StartRequestHandler;
import io.processhub.internal.core.request.StartRequests;
import io.processhub.internal.core.request.StopRequests;
import io.processhub.internal.core.request.UpdateRequests;
import io.processhub.internal.core.settings.EffectiveSettings;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.core.start.CrashHistory;
import io.processhub.internal.core.start.Promotions;
import io.processhub.internal.core.start.Quarantine;
import io.processhub.internal.core.start.Restarts;
import io.processhub.internal.core.start.StalledChildren;
import io.processhub.internal.core.start.StartLimits;
import io.processhub.internal.core.takeover.ClaimDecisions;
import io.processhub.internal.core.takeover.ClaimReconciler;
import io.processhub.internal.core.takeover.Claims;
import io.processhub.internal.core.takeover.FailedChildRelocator;
import io.processhub.internal.core.takeover.PausedChildren;
import io.processhub.internal.core.takeover.Rechecks;
import io.processhub.internal.core.takeover.RestoredChildren;
import io.processhub.internal.core.takeover.TakeoverRateLimiter;

/**
 * Creates and wires the components of a coordinator. Each component receives only the
 * collaborators that it needs; only {@link HubCoordinator} uses all of them.
 */
final class CoordinatorParts {

    final EffectiveSettings effectiveSettings;

    final Scoreboard scoreboard;

    final QuorumProtocol quorum;

    final Registry registry;

    final LocalChildren children;

    final Arrivals arrivals;

    final StartLimits limits;

    final Restarts restarts;

    final LateStarts lateStarts;

    final StartRequests starts;

    final StartRequestHandler startHandler;

    final StopRequests stops;

    final PauseRequests pauses;

    final UpdateRequests updates;

    final MoveRequests moveRequests;

    final MapResponseHandler mapResponses;

    final Migration migration;

    final RequestReconciler requests;

    final Reconciler reconciler;

    final ChildScan scan;

    final Rebalancing rebalancing;

    final StalledChildren stalled;

    final CrashHistory crashes;

    final Quarantine quarantine;

    final Probation probation;

    final Lender lender;

    final UntriedTypes untried;

    /**
     * How long the owners have to take over a child from a departed member before that
     * member's claim is removed. This includes the time for which the departed member's
     * lease may still be valid, because no other member may run the child until then.
     */
    final Duration freeClaimDelay;

    private final LocalMember member;

    private final Roles roles;

    CoordinatorParts(HubSettings settings, LocalMember member, RegistryView view,
            Predicate<Class<? extends ProcessHubEvent>> wanted) {
        Duration retryDelay = settings.retryDelay();
        LeaseTimes times = settings.lease().times();
        this.member = member;
        this.effectiveSettings = new EffectiveSettings(member, settings.shared(),
                new OwnerStrategies(settings.distribution(), settings.redundancy()));
        this.scoreboard = new Scoreboard(member);
        StrategyCalls strategies = new StrategyCalls(member, view, this.scoreboard, this.effectiveSettings,
                settings.migration(), retryDelay);
        this.quorum = new QuorumProtocol(member, times, settings.partitionTolerance(), this::highestEpoch,
                new GrantedChildren());
        this.freeClaimDelay = this.quorum.voting().isRequired() ? retryDelay.plus(settings.lease().patience())
                : retryDelay;
        this.registry = new Registry(member, this.quorum, view, wanted, settings.synchronization(), retryDelay,
                settings.tombstoneRetention());
        QuorumStatus quorums = this.quorum.status();
        MapCalls calls = this.registry.calls();

        this.children = new LocalChildren(member, this.registry::runsAgain);
        this.roles = new Roles(member, this.quorum, strategies, times);
        this.arrivals = new Arrivals(member, this.children, quorums, strategies, times, this::creationFailed);
        this.crashes = new CrashHistory(member, settings.crashWindow());
        // With the database as arbiter, a single member is enough to run children.
        boolean arbitrated = this.quorum.voting().isRequired()
                && settings.partitionTolerance().arbiterOutage().isPresent();
        this.quarantine = new Quarantine(member, this.children, view, this.crashes, settings,
                () -> arbitrated ? 1 : quorums.published().required());
        this.limits = new StartLimits(member);
        Relocations relocations = new Relocations(member, this.children, view);
        this.restarts = new Restarts(member, this.children, this.registry, quorums, this.roles, this.arrivals,
                this.quarantine, this.limits, relocations, settings.restart(), retryDelay);
        this.migration = new Migration(member, this.children, view, strategies, this.roles,
                new VoterCheck(member, this.quorum.voting(), this.quorum.lease()), this.limits);

        this.lateStarts = new LateStarts(member, view, calls, settings.tombstoneRetention());
        this.starts = new StartRequests(member, this.registry, quorums, strategies, this.roles, this.lateStarts);
        this.startHandler = new StartRequestHandler(member, this.children, calls, this.quorum, strategies, this.roles,
                times, this.registry, this.limits);
        this.stops = new StopRequests(member, this.registry, this.quorum);
        this.pauses = new PauseRequests(member, this.registry, this.quorum);
        this.updates = new UpdateRequests(member, this.registry, this.quorum);
        this.moveRequests = new MoveRequests(member, this.children, view, strategies, this.effectiveSettings,
                relocations);
        this.lender = new Lender(member, this.children, strategies, this.moveRequests);
        this.probation = new Probation(member, this.children, this.registry, quorums, this.effectiveSettings,
                this.moveRequests);
        this.untried = new UntriedTypes(member, this.children, this.registry);
        this.mapResponses = new MapResponseHandler(member, this.registry, this.startHandler,
                List.of(this.stops, this.updates, this.pauses), retryDelay);

        Promotions promotions = new Promotions(member, this.children, calls, this.roles, this.quarantine, this.limits,
                this.arrivals, this.restarts);
        Claims claims = new Claims(member, this.children, calls, strategies, this.roles, promotions, this.quarantine,
                this.crashes);
        FailedChildRelocator unfit = new FailedChildRelocator(member, this.children, this.registry, strategies,
                this.roles, this.effectiveSettings, claims, this.moveRequests, relocations, new RecordBatch());
        RestoredChildren restored = new RestoredChildren(member, view, new TakeoverRateLimiter(settings.recovery()));
        RoleMoves roleMoves = new RoleMoves(member, this.roles, promotions, this.migration, this.moveRequests);
        ClaimDecisions decisions = new ClaimDecisions(member, this.children, calls, strategies, this.roles, claims,
                promotions, roleMoves, this.migration, this.moveRequests, restored, this.restarts, retryDelay,
                this.freeClaimDelay, new RecordBatch(), new Rechecks(member));
        ClaimReconciler localClaims = new ClaimReconciler(member, this.children, calls, this.quorum, this.roles,
                this.restarts, this.moveRequests, this.migration, claims, promotions, unfit, decisions,
                new PausedChildren(member, this.children, this.roles, claims, this.migration));
        this.requests = new RequestReconciler(member, this.registry, this.moveRequests, this.stops, this.lateStarts,
                this.starts, this.startHandler, this.updates, this.pauses);
        this.reconciler = new Reconciler(member, this.children, this.registry, this.quorum, this.requests, localClaims,
                this.quarantine, new WorkQueue());
        this.scan = new ChildScan(member, this.children, view, strategies, this.quorum.lease(),
                this.migration::isMoving);
        this.stalled = new StalledChildren(member, this.children, this.registry, this.quorum, this.roles, this.limits);
        this.rebalancing = new Rebalancing(member, this.scan::isSettled, retryDelay);
    }

    private void creationFailed(ChildKey key, String error) {
        this.probation.failed(key, error, false);
    }

    /** Return an upper bound for all epochs that are known to have been granted. */
    private long highestEpoch() {
        long[] highest = { Math.max(this.member.freshEpoch(), this.quorum.table().highestEpoch()) };
        this.registry.view()
            .forEach((row) -> highest[0] = Math.max(highest[0], ChildTraits.lastEpoch(row.key(), row.epoch())));
        return highest[0];
    }

    /** Gives the quorum protocol access to components that are created after it. */
    private final class GrantedChildren implements GrantConsumer {

        @Override
        public boolean needs(ChildKey key) {
            LocalChild child = CoordinatorParts.this.children.get(key);
            return child != null && CoordinatorParts.this.roles.isFenced(key, child.role())
                    || CoordinatorParts.this.registry.calls().isBusy(key);
        }

        @Override
        public void offered(ChildKey key) {
            CoordinatorParts.this.children.offer(key);
        }

    }

}
