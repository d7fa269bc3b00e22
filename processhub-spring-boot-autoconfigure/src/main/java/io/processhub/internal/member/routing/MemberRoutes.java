package io.processhub.internal.member.routing;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.settings.LeaseSettings;
import io.processhub.internal.execution.call.CallRoutes;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.member.request.EntityStarts;
import io.processhub.internal.member.setup.HubSetup;
import io.processhub.internal.member.view.WorkerView;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.TransactionalStore;
import org.jspecify.annotations.Nullable;

/** Locates children for the calls of this member. Thread-safe. */
final class MemberRoutes implements CallRoutes {

    private final HubSetup setup;

    private final MemberContext member;

    private final EntityStarts starts;

    MemberRoutes(HubSetup setup, MemberContext member, EntityStarts starts) {
        this.setup = setup;
        this.member = member;
        this.starts = starts;
    }

    @Override
    public MemberId self() {
        return this.member.id();
    }

    @Override
    public List<Member> members() {
        return this.member.view().membersWithSelf();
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
                && (!hasQuorum() || this.member.lease().hasBeenExpiredFor(maxUnnoticed()));
    }

    /**
     * Return how long the lease can be expired before this member may have been removed.
     */
    private Duration maxUnnoticed() {
        LeaseSettings lease = this.setup.settings().lease();
        return lease.removalTimeout().minus(lease.duration().multipliedBy(2));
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

}
