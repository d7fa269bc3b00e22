package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.internal.support.text.Suggestion;

import org.springframework.boot.actuate.endpoint.EndpointId;
import org.springframework.boot.actuate.endpoint.OperationType;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvoker;
import org.springframework.boot.actuate.endpoint.invoke.OperationInvokerAdvisor;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameter;
import org.springframework.boot.actuate.endpoint.invoke.OperationParameters;

/**
 * Rejects endpoint requests that have unknown parameters. Actuator ignores them, so a
 * misspelled filter would silently match everything.
 */
public final class UnknownParameterAdvisor implements OperationInvokerAdvisor {

    /** The accepted parameters, by the last segment of the request path. */
    private static final Map<String, Set<String>> BY_PATH = Map.ofEntries(Map.entry("members", Set.of()),
            Map.entry("ring", Set.of()), Map.entry("busiest", Set.of("member")), Map.entry("summary", Set.of()),
            Map.entry("state", Set.of("id")), Map.entry("progress", Set.of("id", "limit")),
            Map.entry("schedules", Set.of()), Map.entry("trigger", Set.of("id")), Map.entry("child", Set.of("id")),
            Map.entry("children", Set.of("tag", "type", "search", "member", "state", "role", "limit", "after")),
            Map.entry("ended", Set.of("id")), Map.entry("pause", Set.of("id", "tag", "type", "dryRun")),
            Map.entry("resume", Set.of("id", "tag", "type", "dryRun")),
            Map.entry("moves", Set.of("id", "member", "limit")),
            Map.entry("plan", Set.of("join", "leave", "member", "weight", "limit", "after")),
            Map.entry("start", Set.of("id", "type", "args", "tags")), Map.entry("stop", Set.of("id")),
            Map.entry("restart", Set.of("id")), Map.entry("restart-parked", Set.of("type", "tag")),
            Map.entry("move", Set.of("id", "member")), Map.entry("cordon", Set.of("member")),
            Map.entry("uncordon", Set.of("member")), Map.entry("drain", Set.of("member")),
            Map.entry("weight", Set.of("member", "weight")), Map.entry("pause-moves", Set.of()),
            Map.entry("resume-moves", Set.of()), Map.entry("rebalance", Set.of()),
            Map.entry("reset-cluster-size", Set.of("members", "force")),
            Map.entry("messages", Set.of("id", "state", "type", "group", "search", "limit", "after")),
            Map.entry("message-groups", Set.of("type", "limit")), Map.entry("message-pauses", Set.of("group")),
            Map.entry("pause-messages", Set.of("type", "limit", "group", "duration")),
            Map.entry("resume-messages", Set.of("type", "limit", "group")),
            Map.entry("discard-messages", Set.of("type", "limit", "group", "search", "interrupt")),
            Map.entry("retry-dead-letters", Set.of("search")), Map.entry("discard-dead-letters", Set.of("search")),
            Map.entry("retry-message", Set.of("id")), Map.entry("discard-message", Set.of("id", "slot", "interrupt")),
            Map.entry("entities", Set.of("type", "prefix", "limit", "after")),
            Map.entry("entity", Set.of("type", "id")),
            Map.entry("replace-state", Set.of("type", "id", "revision", "json")),
            Map.entry("delete-entity", Set.of("type", "id")),
            Map.entry("erase", Set.of("type", "id", "prefix", "group", "dryRun")));

    private static final EndpointId ENDPOINT = EndpointId.of("processhub");

    private final Supplier<Dashboard> dashboard;

    public UnknownParameterAdvisor(Supplier<Dashboard> dashboard) {
        this.dashboard = dashboard;
    }

    @Override
    public OperationInvoker apply(EndpointId endpoint, OperationType type, OperationParameters parameters,
            OperationInvoker invoker) {
        if (!endpoint.equals(ENDPOINT)) {
            return invoker;
        }
        List<String> selectors = parameters.stream()
            .map(OperationParameter::getName)
            .filter(Set.of("hub", "part", "operation")::contains)
            .toList();
        return (context) -> {
            Map<String, Object> given = context.getArguments();
            // Spring Security adds a parameter to the page's URL after a login.
            if (this.dashboard.get().isPage(String.valueOf(given.get("hub")))) {
                return invoker.invoke(context);
            }
            // The endpoint would receive a JSON null like an absent field, and erase.
            if (given.containsKey("dryRun") && given.get("dryRun") == null) {
                return EndpointResponses.of(0, () -> Query.flag("dryRun", "null"));
            }
            Object path = given.getOrDefault("part", given.getOrDefault("operation", ""));
            Set<String> known = BY_PATH.getOrDefault(path.toString(), Set.of());
            Set<String> unknown = new TreeSet<>(given.keySet());
            unknown.removeAll(known);
            selectors.forEach(unknown::remove);
            // Pass a request for an unknown path on to the endpoint, which reports the
            // path instead of the parameters.
            return (unknown.isEmpty() || !path.equals("") && !BY_PATH.containsKey(path.toString()))
                    ? invoker.invoke(context) : EndpointResponses.of(0, () -> reject(unknown.iterator().next(), known));
        };
    }

    private static Object reject(String name, Set<String> known) {
        throw new IllegalArgumentException(name + ": unknown parameter"
                + (known.isEmpty() ? "; this request takes no parameters"
                        : " (expected: " + known.stream().sorted().collect(Collectors.joining(", ")) + ")")
                + Suggestion.didYouMean(name, known));
    }

}
