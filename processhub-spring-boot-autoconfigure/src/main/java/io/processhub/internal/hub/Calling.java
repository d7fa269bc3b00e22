package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.call.CallRoutes;
import io.processhub.internal.call.HubCalls;
import io.processhub.internal.coordination.LeaseSettings;
import io.processhub.internal.progress.ProgressBoard;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.query.WatchNotifications;
import io.processhub.internal.store.HubStores;
import io.processhub.internal.store.TransactionalStore;
import org.jspecify.annotations.Nullable;

/**
 * The part of a member that reaches children wherever they run: calls and watches. It
 * works as long as the member listens to the cluster. It does not depend on
 * {@link Hosting}, which registers as the receiver of calls. Thread-safe.
 */
final class Calling implements CallRoutes {

    private final HubSetup setup;

    private final MemberContext member;

    /** How long the lease can be expired before this member may have been removed. */
    private final Duration maxUnnoticed;

    private final HubCalls calls;

    private final EntityStarts starts;

    private final WatchNotifications notifications;

    private final ProgressBoard progress;

    Calling(HubSetup setup, MemberContext member) {
        this.setup = setup;
        this.member = member;
        LeaseSettings lease = setup.settings().lease();
        this.maxUnnoticed = lease.removalTimeout().minus(lease.duration().multipliedBy(2));
        this.starts = new EntityStarts(member.requests(), new ConcurrentHashMap<>());
        this.calls = new HubCalls(setup.hubId(), this, setup.types().json(), setup.cluster(), member.executor(),
                member.gate()::requireCalls, setup.observer(), member.firstNumber(),
                setup.execution().maxQueuedBytes());
        this.progress = new ProgressBoard(setup.types().json());
        this.notifications = new WatchNotifications(setup.watches(), setup.cluster(), this.progress);
        this.progress.onChange(this.notifications::progressed);
    }

    @Override
    public MemberId self() {
        return this.member.id();
    }

    @Override
    public List<Member> members() {
        return (this.member.view() instanceof WorkerView workers) ? workers.membersWithSelf()
                : this.member.view().members();
    }

    @Override
    public boolean hasQuorum() {
        return this.member.view().quorum().held();
    }

    @Override
    public @Nullable ChildRecord recordOf(ChildKey key) {
        return this.member.locator().recordOf(key);
    }

    @Override
    public CompletionStage<@Nullable ChildRecord> readRecord(ChildKey key) {
        return (this.member.view() instanceof WorkerView workers) ? workers.read(key, this.member.locator())
                : this.member.locator().read(key);
    }

    @Override
    public CompletionStage<@Nullable Claim> activate(ChildKey entity) {
        return (this.member.view() instanceof WorkerView workers) ? workers.redirect(entity)
                : this.starts.start(entity);
    }

    @Override
    public @Nullable MemberId activatingMember(ChildKey key) {
        return (this.member.view() instanceof WorkerView workers) ? workers.activatingMember(key)
                : this.member.locator().activatingMember(key);
    }

    @Override
    public boolean holdsCalls() {
        if (this.member.view() instanceof WorkerView) {
            return false;
        }
        return this.member.view().isRejoining() || this.setup.isArbitrated() && this.member.gate().isOpen()
                && (!hasQuorum() || this.member.lease().hasBeenExpiredFor(this.maxUnnoticed));
    }

    @Override
    public @Nullable String findEncodingProblem(ChildKey key) {
        if (!EntityKeys.isEntity(key)) {
            return null;
        }
        HubStores stores = this.setup.states().store();
        String type = EntityKeys.type(key);
        // A type that only other members define may be kept in memory.
        return (this.setup.types().definition(type) != null && stores.isDurable(type))
                ? stores.findEncodingProblem(key.value()) : null;
    }

    @Override
    public String timeoutHint() {
        TransactionalStore database = this.setup.states().store().database();
        return (database != null && database.batchDelay().isPositive())
                ? "; the database currently takes " + database.latency().toMillis() + " ms per response" : "";
    }

    HubCalls calls() {
        return this.calls;
    }

    EntityStarts starts() {
        return this.starts;
    }

    ProgressBoard progress() {
        return this.progress;
    }

    WatchNotifications notifications() {
        return this.notifications;
    }

}
