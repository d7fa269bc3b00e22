package io.processhub.internal.spring.actuate;

import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.MemberId;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.query.StateReader;
import io.processhub.internal.member.hub.HubInspector;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.member.setup.HubConfigSummary;
import io.processhub.internal.spring.schedule.ScheduleState;
import io.processhub.internal.spring.schedule.ScheduleStatus;
import io.processhub.internal.storage.store.EntityCatalog;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.support.health.TlsStatus;
import org.jspecify.annotations.Nullable;

/**
 * The views of one hub that the endpoint needs.
 */
public final class OperatedHub {

    private final HubConfigSummary config;

    private final LocalHub hub;

    private final ProcessHubOperations operations;

    private final @Nullable TlsStatus tls;

    private final Supplier<Map<String, Object>> clusterProblems;

    /** The operators' running and recent erasures, newest first. */
    private final Deque<OperatorErasure> erasures = new ConcurrentLinkedDeque<>();

    /**
     * Create an instance.
     * @param config a summary of the hub's settings
     * @param hub the hub on this member
     * @param operations the hub's application API
     * @param tls the state of TLS between members, or {@code null} if it is unknown
     * @param clusterProblems see {@link HubParts}
     */
    public OperatedHub(HubConfigSummary config, LocalHub hub, ProcessHubOperations operations, @Nullable TlsStatus tls,
            Supplier<Map<String, Object>> clusterProblems) {
        this.config = config;
        this.hub = hub;
        this.operations = operations;
        this.tls = tls;
        this.clusterProblems = clusterProblems;
    }

    HubConfigSummary config() {
        return this.config;
    }

    LocalHub hub() {
        return this.hub;
    }

    ProcessHubOperations operations() {
        return this.operations;
    }

    @Nullable TlsStatus tls() {
        return this.tls;
    }

    Supplier<Map<String, Object>> clusterProblems() {
        return this.clusterProblems;
    }

    Deque<OperatorErasure> erasures() {
        return this.erasures;
    }

    public static OperatedHub of(HubParts parts, @Nullable TlsStatus tls) {
        return new OperatedHub(parts.configSummary(), parts.hub(), parts.operations(), tls, parts.clusterProblems());
    }

    /**
     * Return what is stored for a child, or {@code null} if it is not a stored entity.
     */
    EntityCatalog.@Nullable Listed storedEntity(ChildKey key) {
        EntityCatalog.Listed stored = EntityKeys.isEntity(key) ? readStates((states) -> states.find(key)) : null;
        return (stored != null && (stored.state() != null || stored.alarm() != null)) ? stored : null;
    }

    /** Read stored states. Those in memory are spread over all members. */
    <T extends @Nullable Object> T readStates(Function<StateReader, T> query) {
        try {
            return query.apply(this.hub.states());
        }
        catch (ProcessHubException ex) {
            List<String> silent = silentMembers();
            if (silent.isEmpty() || this.hub.messages().database() != null) {
                throw ex;
            }
            throw new RejectedRequestException(RejectedRequestException.UNAVAILABLE,
                    "The stored entities could not be read, so nothing was changed. Some of them are in the memory of "
                            + String.join(", ", silent) + ", which does not respond.");
        }
    }

    /** Return the IDs of the members that are in the hub, but are silent. */
    List<String> silentMembers() {
        return this.hub.inspector().silentMembers().keySet().stream().map(MemberId::value).toList();
    }

    /** Return the IDs of the silent members that hold any of the given children. */
    List<String> silentHolders(Collection<ChildKey> keys) {
        HubInspector inspector = this.hub.inspector();
        return inspector.silentMembers()
            .keySet()
            .stream()
            .filter((member) -> keys.stream().anyMatch((key) -> inspector.claimantsOf(key).contains(member)))
            .map(MemberId::value)
            .toList();
    }

    /** Return the entity types of this member, in alphabetical order. */
    List<String> entityTypes() {
        return this.hub.localMember().application().types().stream().filter(this.hub::isEntityType).sorted().toList();
    }

    public String id() {
        return this.config.hubId();
    }

    public List<ScheduleStatus> schedules(SanitizedValues values) {
        return ScheduleStatus.of(operations(), this::storedSchedule)
            .stream()
            .map((one) -> one.withErrors((error) -> values.error(error, null)))
            .toList();
    }

    private CompletableFuture<@Nullable ScheduleState> storedSchedule(ChildRecord row) {
        return this.hub.inspector().storedState(row).<@Nullable ScheduleState>thenApply((stored) -> {
            byte[] state = StateEnvelope.decode(stored).state();
            return (state != null) ? this.hub.states().decode(row.key(), row.spec().type(), state, ScheduleState.class)
                    : null;
        });
    }

}
