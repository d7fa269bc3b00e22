package io.processhub.internal.spring.actuate;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.status.BlockedCode;
import io.processhub.internal.core.status.ChildHistory;
import org.jspecify.annotations.Nullable;

/**
 * The endpoint's detailed description of one child.
 *
 * @param state see {@link ChildStates}; {@code PASSIVATED} for an entity that is only
 * stored, and {@code UNREACHABLE} for any entity whose member does not respond
 * @param args the arguments, with sensitive values masked
 * @param metadata the metadata, with sensitive values masked
 * @param restart the child's own restart policy, or {@code null} if it uses the hub's
 * @param shutdown the grace period, in ISO-8601 format
 * @param epoch the highest epoch that has been issued for the child
 * @param owners the members on which the child should run, in order of preference
 * @param why an explanation of the child's placement
 * @param blocked the child's calls and callbacks that have not returned in time
 * @param failures the latest failures on the current members, newest first
 * @param source the name of the {@link ChildSource} bean that the child belongs to
 * @param configured whether the child comes from {@code processhub.children}
 */
public record ChildDetails(String id, String type, String state, @Nullable Object args, Collection<String> tags,
        Map<String, Object> metadata, @Nullable Restart restart, String shutdown, long epoch,
        List<ChildPage.Replica> replicas, List<String> owners, String why, List<BlockedCode> blocked,
        List<ChildHistories.Failure> failures, @Nullable String source, boolean configured) {

    private static final int MAX_STACKS = 10;

    /** A summary of a restart policy. */
    public record Restart(RestartPolicy.Mode mode, int maxRestarts, String within) {
    }

    /**
     * Describe a child or a passivated entity, or reject the request if there is none.
     */
    public static ChildDetails find(OperatedHub hub, ChildKey key, SanitizedValues values) {
        EntityLookups entities = new EntityLookups(hub.hub());
        Optional<ChildRecord> found = ChildPage.find(hub, key, entities);
        if (hub.hub().isAlive() && !entities.isComplete()) {
            return withoutInstance(key, Query.UNREACHABLE, entities.describeUnknown(key));
        }
        return found.map((row) -> of(hub, row, values)).orElseGet(() -> passivated(hub, key));
    }

    private static ChildDetails passivated(OperatedHub hub, ChildKey key) {
        if (!hub.hub().isAlive() || hub.storedEntity(key) == null) {
            throw EndedChild.notFound(hub, key);
        }
        return withoutInstance(key, "PASSIVATED",
                "The entity is passivated. The next call, message or alarm activates it.");
    }

    private static ChildDetails withoutInstance(ChildKey key, String state, String why) {
        ChildSpec spec = EntityKeys.spec(key);
        return new ChildDetails(key.value(), spec.type(), state, null, List.of(), Map.of(), restart(spec.restart()),
                spec.shutdown().toString(), 0, List.of(), List.of(), why, List.of(), List.of(), null, false);
    }

    private static ChildDetails of(OperatedHub hub, ChildRecord row, SanitizedValues values) {
        PlacementReport whereabouts = new PlacementReport(hub);
        List<MemberId> owners = whereabouts.owners(row);
        ChildSpec spec = row.spec();
        ChildHistories histories = new ChildHistories(hub, List.of(row), ChildHistory.MAX_FAILURES, values);
        String source = spec.metadata().get(ChildSource.METADATA);
        boolean configured = Ending.CONFIGURATION.equals(source);
        return new ChildDetails(row.key().value(), spec.type(), ChildStates.seenBy(hub.hub()).of(row),
                values.args(spec.args()), spec.tags(), values.metadata(spec.metadata()), restart(spec.restart()),
                spec.shutdown().toString(), row.epoch(), histories.replicas(row),
                owners.stream().map(MemberId::value).toList(), whereabouts.why(row, owners, values),
                blocked(hub, row.key()), histories.failures(row), configured ? null : source, configured);
    }

    private static List<BlockedCode> blocked(OperatedHub hub, ChildKey key) {
        List<BlockedCode> local = hub.hub().monitor().blocked(key::equals, MAX_STACKS);
        return !local.isEmpty() ? local
                : hub.hub()
                    .inspector()
                    .stalls()
                    .stream()
                    .flatMap((report) -> report.blocked().stream())
                    .filter((code) -> code.child().equals(key.value()))
                    .toList();
    }

    private static @Nullable Restart restart(@Nullable RestartPolicy policy) {
        return (policy == null) ? null : new Restart(policy.mode(), policy.maxRestarts(), policy.within().toString());
    }

}
