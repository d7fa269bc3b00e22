package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildMoveException;
import io.processhub.ChildPausedException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.ProcessHubOperations;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.member.request.StatusOverlayRegistry;
import io.processhub.internal.spring.schedule.ScheduleStatus;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Executes an operator action on a hub. The components are the request's parameters.
 *
 * @param id the ID of the child
 * @param member the address or boot ID of the member, or {@code null} for this member
 * @param members the new cluster size
 * @param weight the member's new weight
 * @param force whether the cluster size may exceed the number of visible members
 * @param type the type of the child to start, or of the children to pause, resume or
 * restart
 * @param args the child's arguments as JSON
 * @param tags the child's tags, separated by commas
 * @param tag the tag of the children to pause, resume or restart
 * @param dryRun whether a pause or resume only counts the children that it would change
 */
public record HubActions(OperatedHub hub, @Nullable String id, @Nullable String member, @Nullable String members,
        @Nullable String weight, @Nullable String force, @Nullable String type, @Nullable String args,
        @Nullable String tags, @Nullable String tag, @Nullable String dryRun) {

    private static final List<String> KNOWN = List.of("start", "stop", "pause", "resume", "restart", "restart-parked",
            "move", "cordon", "uncordon", "weight", "drain", "pause-moves", "resume-moves", "rebalance",
            "reset-cluster-size", "trigger", "retry-message", "discard-message", "retry-dead-letters",
            "discard-dead-letters", "discard-messages", "pause-messages", "resume-messages", "replace-state",
            "delete-entity", "erase");

    public Object act(String operation) {
        return switch (operation) {
            case "start" -> start();
            case "stop" -> stop();
            case "pause" -> setPaused(true);
            case "resume" -> setPaused(false);
            case "restart" -> restart();
            case "restart-parked" -> Map.of("count", this.hub.hub().restartParked(this::isSelected).size());
            case "move" -> move();
            case "cordon" -> cordon(true);
            case "uncordon" -> cordon(false);
            case "weight" -> changeWeight();
            case "drain" -> drain();
            case "pause-moves" -> pauseMoves(true);
            case "resume-moves" -> pauseMoves(false);
            case "rebalance" -> rebalance();
            case "reset-cluster-size" -> resetClusterSize();
            case "trigger" -> trigger();
            default -> throw RejectedRequestException.unknown("operation", operation, KNOWN);
        };
    }

    private Object start() {
        ChildKey key = key();
        ChildSpec spec = ChildSpec.of(key.value(), Query.required("type", this.type, "a child type"),
                (this.args != null) ? new Json(this.args) : null);
        for (String name : StringUtils.commaDelimitedListToSet(this.tags)) {
            spec = spec.tag(name.strip());
        }
        StartResult result = await(this.hub.operations().start(spec));
        result.errors().forEach(this::reject);
        return Map.of("id", key.value(), "startedOn",
                result.started().getOrDefault(key, List.of()).stream().map((claim) -> claim.member().value()).toList());
    }

    private Object stop() {
        ChildKey key = key();
        StopResult result = await(this.hub.operations().stop(key.value()));
        result.errors().forEach(this::reject);
        return Map.of("id", key.value(), "stoppedOn",
                result.stopped().getOrDefault(key, List.of()).stream().map(MemberId::value).toList());
    }

    private Object setPaused(boolean paused) {
        List<ChildRecord> selected = selected();
        Set<ChildKey> changing = selected.stream()
            .filter((row) -> row.isPaused() != paused && !Pauses.isDeclared(row.spec()))
            .map(ChildRecord::key)
            .collect(Collectors.toSet());
        if (Query.flag("dryRun", this.dryRun)) {
            return Map.of("changed", changing.size());
        }
        List<ChildKey> keys = (this.id != null) ? List.of(key()) : selected.stream().map(ChildRecord::key).toList();
        UpdateResult result = await(this.hub.hub().setPaused(keys, paused));
        if (this.id != null) {
            result.errors().forEach(this::reject);
        }
        // A selected child that has ended in the meantime needs no pause or resume, and
        // the response omits one whose spec declares a pause.
        List<ChildError> errors = result.errors()
            .stream()
            .filter((error) -> !(error instanceof ChildError.NotFound) && !isStillPaused(error))
            .toList();
        if (!errors.isEmpty()) {
            throw new RejectedRequestException(status(errors.getFirst()),
                    errors.size() + " of " + (errors.size() + result.updated().size()) + " children could not be "
                            + (paused ? "paused" : "resumed") + ". First error: " + errors.getFirst().message());
        }
        if (result.updated().isEmpty() && result.errors().stream().noneMatch(HubActions::isStillPaused)) {
            throw RejectedRequestException
                .notFound("no child has the " + ((this.tag != null) ? "tag '" + this.tag : "type '" + this.type) + "'");
        }
        return Map.of("ids", result.ids(), "changed", result.updated().stream().filter(changing::contains).count());
    }

    private static boolean isStillPaused(ChildError error) {
        return error instanceof ChildError.Refused refused
                && refused.cause() == ChildError.Refused.Cause.DECLARED_PAUSE;
    }

    /** Return the children that a pause or resume selects. */
    private List<ChildRecord> selected() {
        long given = Stream.of(this.id, this.tag, this.type).filter(Objects::nonNull).count();
        if (given != 1) {
            throw new IllegalArgumentException("id, tag, type: " + given + " are set (expected: exactly one)");
        }
        if (this.type != null && this.hub.hub().isEntityType(this.type)) {
            throw RejectedRequestException.conflict("type '" + this.type
                    + "' is an entity type, and entities cannot be paused or resumed. Use pause-messages or resume-messages for their messages.");
        }
        ProcessHubOperations operations = this.hub.operations();
        if (this.id != null) {
            return operations.find(this.id).stream().toList();
        }
        return (this.tag != null) ? operations.withTag(this.tag)
                : operations.children().stream().filter((row) -> isSelected(row.spec())).toList();
    }

    /**
     * Wait for the result of a request to the hub. No timeout is needed here, because the
     * hub has its own and also fails any request that it can no longer complete.
     */
    static <T> T await(CompletableFuture<T> done) {
        try {
            return done.join();
        }
        catch (CompletionException ex) {
            throw (ex.getCause() instanceof RuntimeException cause) ? cause : ex;
        }
    }

    private void reject(ChildError error) {
        if (error instanceof ChildError.UnknownType || error instanceof ChildError.InvalidArgs) {
            throw new IllegalArgumentException(error.message());
        }
        throw (error instanceof ChildError.NotFound) ? EndedChild.notFound(this.hub, error.key())
                : new RejectedRequestException(status(error), error.message());
    }

    private static int status(ChildError error) {
        return switch (error) {
            case ChildError.NotFound _ -> RejectedRequestException.NOT_FOUND;
            case ChildError.NoQuorum _, ChildError.NotStored _ -> RejectedRequestException.UNAVAILABLE;
            case ChildError.TimedOut _ -> RejectedRequestException.TIMED_OUT;
            case ChildError.AlreadyExists _, ChildError.Duplicate _, ChildError.UnknownType _, ChildError.InvalidArgs _,
                    ChildError.Refused _ ->
                RejectedRequestException.CONFLICT;
        };
    }

    private Object restart() {
        ChildKey key = key();
        ChildRecord row = this.hub.hub().registry().find(key).orElseThrow(() -> EndedChild.notFound(this.hub, key));
        if (row.isPaused()) {
            throw RejectedRequestException.conflict("child '" + key + "': cannot be restarted because it is paused; "
                    + (Pauses.isDeclared(row.spec()) ? "change that in its source" : "resume it instead"));
        }
        if (row.claims().isEmpty()) {
            throw RejectedRequestException.conflict(
                    "child '" + key + "': cannot be restarted because no member holds it; it is waiting to start");
        }
        this.hub.operations().restart(key.value());
        return Map.of("id", key.value(), "asked", CoordinatorInput.Restart.all(row).holder().value());
    }

    private boolean isSelected(ChildSpec spec) {
        return (this.type == null || this.type.equals(spec.type()))
                && (this.tag == null || spec.tags().contains(this.tag));
    }

    private Object trigger() {
        List<String> names = ScheduleStatus.names(this.hub.operations());
        String name = Query.required("id", this.id, "the name of a schedule");
        if (!names.contains(name)) {
            throw RejectedRequestException
                .notFound("schedule '" + name + "': not found" + Suggestion.didYouMean(name, names));
        }
        try {
            await(ScheduleStatus.trigger(this.hub.operations(), name));
        }
        catch (ChildPausedException ex) {
            throw RejectedRequestException
                .conflict("schedule '" + name + "': cannot be triggered because it is paused; resume it first");
        }
        return Map.of("triggered", name);
    }

    private Object move() {
        ChildKey key = key();
        if (this.hub.hub().registry().find(key).isEmpty()) {
            throw EndedChild.notFound(this.hub, key);
        }
        MemberId target = Query.member("member", (this.member == null) ? "not set" : this.member,
                this.hub.hub().members());
        try {
            await(this.hub.operations().move(key.value(), target));
        }
        catch (ChildMoveException ex) {
            throw RejectedRequestException.conflict(String.valueOf(ex.getMessage()));
        }
        return Map.of("id", key.value(), "member", target.value());
    }

    /** Return the member named in the request, or this member by default. */
    private MemberId target() {
        return (this.member == null) ? this.hub.hub().localMember().id()
                : Query.member("member", this.member, this.hub.hub().members());
    }

    private Object cordon(boolean on) {
        MemberId target = target();
        this.hub.hub().cordon(target, on);
        return Map.of("member", target.value(), "cordoned", on);
    }

    private Object changeWeight() {
        MemberId target = target();
        double share = Query.number((this.weight == null) ? "not set" : this.weight);
        this.hub.hub().changeWeight(target, share);
        return Map.of("member", target.value(), "weight", share);
    }

    private Object pauseMoves(boolean on) {
        this.hub.hub().pauseMoves(on);
        return Map.of("movesPaused", on);
    }

    private Object rebalance() {
        this.hub.operations().rebalance();
        return Map.of("members", this.hub.hub().members().size());
    }

    /**
     * Ask a member to move its children away and leave the hub, without waiting for it to
     * finish. The operator can follow the progress on the remaining members.
     */
    private Object drain() {
        MemberId target = target();
        int[] held = { 0 };
        StatusOverlayRegistry.count(this.hub.hub().registry(),
                (row, count) -> held[0] += (!row.isRemoved() && row.claimOf(target) != null) ? count : 0);
        this.hub.hub().drain(target);
        return Map.of("draining", target.value(), "children", held[0]);
    }

    private Object resetClusterSize() {
        int size = size();
        int seen = this.hub.hub().members().size();
        if (size > seen && !Boolean.parseBoolean(this.force)) {
            throw new IllegalArgumentException("members: " + size + " is more than the number of visible members ("
                    + seen + "), which may stop children on all members. Set force=true to override this check.");
        }
        this.hub.operations().resetClusterSize(size);
        return Map.of("members", size);
    }

    private ChildKey key() {
        return ChildKey.of(Query.required("id", this.id, "the ID of a child"));
    }

    private int size() {
        try {
            return Integer.parseInt(String.valueOf(this.members));
        }
        catch (NumberFormatException ex) {
            throw Query.invalid("members", (this.members == null) ? "not set" : this.members, "1 or more", "");
        }
    }

}
