package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildMoveException;
import io.processhub.ChildPausedException;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubOperations;
import io.processhub.StartResult;
import io.processhub.StopResult;
import io.processhub.UpdateResult;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.internal.spring.schedule.ScheduleStatus;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

import org.springframework.util.StringUtils;

/**
 * Executes an operator action on a hub. It implements the actions on children and on the
 * whole hub, and passes those on members, messages and entities to their own classes.
 */
public final class HubActions {

    private static final List<String> KNOWN = List.of("start", "stop", "pause", "resume", "restart", "restart-parked",
            "move", "cordon", "uncordon", "weight", "drain", "pause-moves", "resume-moves", "rebalance",
            "reset-cluster-size", "trigger", "retry-message", "discard-message", "retry-dead-letters",
            "discard-dead-letters", "discard-messages", "pause-messages", "resume-messages", "replace-state",
            "delete-entity", "erase");

    /** After these failures of a call, an action may still take effect. */
    private static final Set<ChildCallException.Reason> UNCONFIRMED = Set.of(ChildCallException.Reason.TIMED_OUT,
            ChildCallException.Reason.MEMBER_GONE, ChildCallException.Reason.CHILD_STOPPED);

    private final OperatedHub hub;

    private final ActionRequest request;

    private final SanitizedValues values;

    /**
     * Prepare an action.
     * @param values determines which values the operator may search and replace
     */
    public HubActions(OperatedHub hub, ActionRequest request, SanitizedValues values) {
        this.hub = hub;
        this.request = request;
        this.values = values;
    }

    /** Execute the action, and return the body of the response. */
    public Object act() {
        try {
            return execute();
        }
        catch (ChildCallException ex) {
            if (ex.wasNotExecuted() || !UNCONFIRMED.contains(ex.reason())) {
                throw ex;
            }
            throw new RejectedRequestException(RejectedRequestException.TIMED_OUT, String.valueOf(ex.getMessage()));
        }
    }

    private Object execute() {
        MemberActions members = new MemberActions(this.hub, get(ActionParameter.MEMBER));
        return switch (this.request.operation()) {
            case "start" -> start();
            case "stop" -> stop();
            case "pause" -> setPaused(true);
            case "resume" -> setPaused(false);
            case "restart" -> restart();
            case "restart-parked" -> restartParked();
            case "move" -> move();
            case "cordon" -> members.cordon(true);
            case "uncordon" -> members.cordon(false);
            case "weight" -> members.changeWeight(get(ActionParameter.WEIGHT));
            case "drain" -> members.drain();
            case "pause-moves" -> pauseMoves(true);
            case "resume-moves" -> pauseMoves(false);
            case "rebalance" -> rebalance();
            case "reset-cluster-size" -> resetClusterSize();
            case "trigger" -> trigger();
            case "retry-message" -> new MessageOperations(this.hub).retry(get(ActionParameter.ID));
            case "discard-message" ->
                interruptingMessages().discard(get(ActionParameter.ID), get(ActionParameter.SLOT));
            case "retry-dead-letters" ->
                new MessageOperations(this.hub).retryAll(get(ActionParameter.SEARCH), this.values);
            case "discard-dead-letters" ->
                new MessageOperations(this.hub).discardAll(get(ActionParameter.SEARCH), this.values);
            case "discard-messages" -> interruptingMessages().discardPending(get(ActionParameter.TYPE),
                    get(ActionParameter.LIMIT), get(ActionParameter.GROUP), get(ActionParameter.SEARCH), this.values);
            case "pause-messages" ->
                new MessagePauseOperations(this.hub).pause(selectedMessages(), get(ActionParameter.DURATION));
            case "resume-messages" -> new MessagePauseOperations(this.hub).resume(selectedMessages());
            case "replace-state" ->
                entities().replace(get(ActionParameter.REVISION), get(ActionParameter.JSON), this.values);
            case "delete-entity" -> entities().delete();
            case "erase" ->
                entities().erase(get(ActionParameter.PREFIX), get(ActionParameter.GROUP), get(ActionParameter.DRY_RUN));
            default -> throw RejectedRequestException.unknown("operation", this.request.operation(), KNOWN);
        };
    }

    private @Nullable String get(ActionParameter parameter) {
        return this.request.get(parameter);
    }

    private MessageOperations interruptingMessages() {
        return new MessageOperations(this.hub).interrupting(get(ActionParameter.INTERRUPT));
    }

    private MessageSelector selectedMessages() {
        return new MessageSelector(get(ActionParameter.TYPE), get(ActionParameter.LIMIT), get(ActionParameter.GROUP));
    }

    private EntityActions entities() {
        return new EntityActions(this.hub, get(ActionParameter.TYPE), get(ActionParameter.ID));
    }

    private Object start() {
        String args = get(ActionParameter.ARGS);
        ChildKey key = key();
        ChildSpec spec = ChildSpec.of(key.value(), Query.required("type", get(ActionParameter.TYPE), "a child type"),
                (args != null) ? new Json(args) : null);
        for (String name : StringUtils.commaDelimitedListToSet(get(ActionParameter.TAGS))) {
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
        String id = get(ActionParameter.ID);
        String tag = get(ActionParameter.TAG);
        List<ChildRecord> selected = selected();
        Set<ChildKey> changing = selected.stream()
            .filter((row) -> row.isPaused() != paused && !Pauses.isDeclared(row.spec()))
            .map(ChildRecord::key)
            .collect(Collectors.toSet());
        if (Query.flag("dryRun", get(ActionParameter.DRY_RUN))) {
            return Map.of("changed", changing.size());
        }
        List<ChildKey> keys = (id != null) ? List.of(key()) : selected.stream().map(ChildRecord::key).toList();
        UpdateResult result = await(this.hub.hub().setPaused(keys, paused));
        if (id != null) {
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
                            + (paused ? "paused" : "resumed") + ". First error: " + describe(errors.getFirst()));
        }
        if (result.updated().isEmpty() && result.errors().stream().noneMatch(HubActions::isStillPaused)) {
            throw RejectedRequestException.notFound(
                    "no child has the " + ((tag != null) ? "tag '" + tag : "type '" + get(ActionParameter.TYPE)) + "'");
        }
        return withUnresponsive(
                Map.of("ids", result.ids(), "changed", result.updated().stream().filter(changing::contains).count()),
                this.hub.silentHolders(keys));
    }

    private static boolean isStillPaused(ChildError error) {
        return error instanceof ChildError.Refused refused
                && refused.cause() == ChildError.Refused.Cause.DECLARED_PAUSE;
    }

    /** Return the children that a pause or resume selects. */
    private List<ChildRecord> selected() {
        String id = get(ActionParameter.ID);
        String tag = get(ActionParameter.TAG);
        String type = get(ActionParameter.TYPE);
        long given = Stream.of(id, tag, type).filter(Objects::nonNull).count();
        if (given != 1) {
            throw new IllegalArgumentException("id, tag, type: " + given + " are set (expected: exactly one)");
        }
        if (type != null && this.hub.hub().isEntityType(type)) {
            throw RejectedRequestException.conflict("type '" + type
                    + "' is an entity type, and entities cannot be paused or resumed. Use pause-messages or resume-messages for their messages.");
        }
        ProcessHubOperations operations = this.hub.operations();
        if (id != null) {
            return operations.find(id).stream().toList();
        }
        return (tag != null) ? operations.withTag(tag)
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
                : new RejectedRequestException(status(error), describe(error));
    }

    /** The message of a timeout is worded for callers of the Java API. */
    private String describe(ChildError error) {
        if (!(error instanceof ChildError.TimedOut timeout)) {
            return error.message();
        }
        List<String> silent = this.hub.silentMembers();
        return "child '" + timeout.key() + "': timed out waiting for " + timeout.waitedFor() + ". "
                + (silent.isEmpty() ? "" : String.join(", ", silent) + " does not respond. ")
                + "The action may still take effect, so check the child's state.";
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
        ChildRecord row = ChildPage.findLive(this.hub, key).orElseThrow(() -> EndedChild.notFound(this.hub, key));
        if (row.isPaused()) {
            throw RejectedRequestException.conflict("child '" + key + "': cannot be restarted because it is paused; "
                    + (Pauses.isDeclared(row.spec()) ? "change that in its source" : "resume it instead"));
        }
        if (row.claims().isEmpty()) {
            throw RejectedRequestException.conflict(
                    "child '" + key + "': cannot be restarted because no member holds it; it is waiting to start");
        }
        this.hub.operations().restart(key.value());
        return withUnresponsive(Map.of("id", key.value(), "asked", CoordinatorInput.Restart.all(row).holder().value()),
                this.hub.silentHolders(List.of(key)));
    }

    private Object restartParked() {
        Set<ChildKey> restarted = this.hub.hub().restartParked(this::isSelected);
        return withUnresponsive(Map.of("count", restarted.size()), this.hub.silentHolders(restarted));
    }

    private boolean isSelected(ChildSpec spec) {
        String tag = get(ActionParameter.TAG);
        String type = get(ActionParameter.TYPE);
        return (type == null || type.equals(spec.type())) && (tag == null || spec.tags().contains(tag));
    }

    private Object trigger() {
        List<String> names = ScheduleStatus.names(this.hub.operations());
        String name = Query.required("id", get(ActionParameter.ID), "the name of a schedule");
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
        if (ChildPage.findLive(this.hub, key).isEmpty()) {
            throw EndedChild.notFound(this.hub, key);
        }
        MemberId target = Query.member("member", Objects.requireNonNullElse(get(ActionParameter.MEMBER), "not set"),
                this.hub.hub().members());
        try {
            await(this.hub.operations().move(key.value(), target));
        }
        catch (ChildMoveException ex) {
            throw new RejectedRequestException(
                    ex.mayStillMove() ? RejectedRequestException.TIMED_OUT : RejectedRequestException.CONFLICT,
                    String.valueOf(ex.getMessage()));
        }
        return Map.of("id", key.value(), "member", target.value());
    }

    private Object pauseMoves(boolean on) {
        this.hub.hub().pauseMoves(on);
        return withUnresponsive(Map.of("movesPaused", on), this.hub.silentMembers());
    }

    private Object rebalance() {
        this.hub.operations().rebalance();
        return withUnresponsive(Map.of("members", this.hub.hub().members().size()), this.hub.silentMembers());
    }

    /** Name the silent members on which an accepted action has not taken effect yet. */
    private static Object withUnresponsive(Map<String, ?> result, List<String> unresponsive) {
        Map<String, Object> all = new LinkedHashMap<>(result);
        if (!unresponsive.isEmpty()) {
            all.put("unresponsive", unresponsive);
        }
        return all;
    }

    private Object resetClusterSize() {
        int size = size();
        int seen = this.hub.hub().members().size();
        if (size > seen && !Boolean.parseBoolean(get(ActionParameter.FORCE))) {
            throw new IllegalArgumentException("members: " + size + " is more than the number of visible members ("
                    + seen + "), which may stop children on all members. Set force=true to override this check.");
        }
        this.hub.operations().resetClusterSize(size);
        return Map.of("members", size);
    }

    private ChildKey key() {
        return ChildKey.of(Query.required("id", get(ActionParameter.ID), "the ID of a child"));
    }

    private int size() {
        try {
            return Integer.parseInt(String.valueOf(get(ActionParameter.MEMBERS)));
        }
        catch (NumberFormatException ex) {
            throw Query.invalid("members", Objects.requireNonNullElse(get(ActionParameter.MEMBERS), "not set"),
                    "1 or more", "");
        }
    }

}
