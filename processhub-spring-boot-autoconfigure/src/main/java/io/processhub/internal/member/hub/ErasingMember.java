package io.processhub.internal.member.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.ProcessHubException;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.protocol.EntityMessage;
import io.processhub.internal.core.protocol.Withdrawal;
import io.processhub.internal.execution.mailbox.HubCommand;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.feature.erasure.ErasureHost;
import io.processhub.internal.feature.message.ErasedMessages;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.storage.store.StatementLimit;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.background.WorkKind;

/**
 * Connects an erasure to the parts of a running member.
 */
final class ErasingMember implements ErasureHost {

    private static final WorkKind ERASURE = WorkKind.of("erasure", 4, 50);

    /** Outlasts an activation and a deletion on a slow database. */
    private static final Duration DELETE_TIMEOUT = Duration.ofMinutes(1);

    private final HubRun run;

    private final ChildTypes types;

    private final Cluster cluster;

    private final StatementLimit statements;

    private final String firstNode;

    /**
     * Create an instance.
     * @param firstNode the member's node when the erasure began, or an empty text
     */
    ErasingMember(HubRun run, ChildTypes types, Cluster cluster, StatementLimit statements, String firstNode) {
        this.run = run;
        this.types = types;
        this.cluster = cluster;
        this.statements = statements;
        this.firstNode = firstNode;
    }

    @Override
    public StatementLimit statements() {
        return this.statements;
    }

    @Override
    public void requireChanges() {
        this.run.gate().requireChanges();
        this.run.awaitTrustedDatabase();
        if (this.run.member().lease().isExpired() || hasRejoined()) {
            throw new ProcessHubException("This member has lost contact with the cluster.");
        }
    }

    @Override
    public boolean hasRejoined() {
        return !this.firstNode.isEmpty() && !this.firstNode.equals(node());
    }

    ErasingMember forNewErasure() {
        return new ErasingMember(this.run, this.types, this.cluster, this.statements, node());
    }

    @Override
    public String node() {
        return this.run.view().membersWithSelf().stream().filter(this::isSelf).map(Member::node).findFirst().orElse("");
    }

    private boolean isSelf(Member member) {
        return member.id().equals(this.run.member().id());
    }

    @Override
    public List<Member> workers() {
        return this.run.view().members();
    }

    @Override
    public boolean requiresLease() {
        return this.run.view().quorum().required() > 0;
    }

    @Override
    public Set<String> entityTypes() {
        Set<String> found = new TreeSet<>(this.types.entityTypes(Object.class));
        this.run.view()
            .members()
            .stream()
            .flatMap((member) -> member.application().types().stream())
            .filter((type) -> !this.types.names().contains(type) && !type.contains("/"))
            .forEach(found::add);
        return found;
    }

    @Override
    public List<ChildKey> listActive(String prefix) {
        EntityMessage.EntityFilter filter = new EntityMessage.EntityFilter("", prefix, "", Integer.MAX_VALUE);
        List<ChildRecord> active = new ArrayList<>(
                this.run.childRuntime().entityRequests().directory().listAll(filter));
        this.run.childRuntime().registry().forEachRecord((row) -> {
            if (!row.isRemoved() && filter.matches(row.key())) {
                active.add(row);
            }
        });
        return active.stream().map(ChildRecord::key).toList();
    }

    @Override
    public Set<ChildKey> findActive(Collection<ChildKey> children) {
        Set<ChildKey> active = new HashSet<>(children);
        this.run.childRuntime().registry().findEntities(children).forEach((key, row) -> {
            if (row.flatMap(ChildRecord::active)
                .filter((claim) -> claim.state() != Claim.State.FAILED && claim.state() != Claim.State.RESTARTING)
                .isEmpty()) {
                active.remove(key);
            }
        });
        return active;
    }

    @Override
    public List<ChildKey> rememberedIn(ChildKey range) {
        return this.run.childRuntime().ranges().rememberedIn(range);
    }

    @Override
    public CompletableFuture<?> delete(ChildKey entity) {
        return this.run.member().background().submit(ERASURE, EntityKeys.type(entity), () -> {
            requireChanges();
            return this.run.calls()
                .call(entity, HubCommand.DELETE.signature(void.class), new Object[0], DELETE_TIMEOUT)
                .thenApply((_) -> true);
        });
    }

    @Override
    public void deleted(ChildKey entity) {
        this.run.childAccess().notifications().written(entity);
    }

    @Override
    public void passivate(List<ChildKey> entities) {
        // The next pass finds an entity that has not ended.
        this.run.childRuntime().entityRequests().stop(entities).join();
    }

    @Override
    public void announceWithdrawals() {
        this.run.childRuntime().delivery().cancellations().announce(Withdrawal.ANY);
    }

    @Override
    public Map<StoredMessage, MessageWait> explain(List<String> slots) {
        MessageDelivery delivery = this.run.childRuntime().delivery();
        List<StoredMessage> messages = delivery.requireDatabase().messages().findAll(slots);
        Iterator<MessageWait> waits = delivery.inspector().explain(messages).iterator();
        Map<StoredMessage, MessageWait> explained = new LinkedHashMap<>();
        messages.forEach((message) -> explained.put(message, waits.next()));
        return explained;
    }

    @Override
    public SharedTexts texts() {
        return this.cluster.texts();
    }

    @Override
    public ErasedMessages messages() {
        return this.run.childRuntime().delivery().erased();
    }

}
