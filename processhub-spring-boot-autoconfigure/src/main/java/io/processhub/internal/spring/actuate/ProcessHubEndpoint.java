package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.Map;
import java.util.Set;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.annotation.ReadOperation;
import org.springframework.boot.actuate.endpoint.annotation.Selector;
import org.springframework.boot.actuate.endpoint.annotation.WriteOperation;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.boot.actuate.endpoint.web.annotation.WebEndpoint;
import org.springframework.util.MimeTypeUtils;

/**
 * Actuator endpoint that shows which children run where and why, and serves the
 * dashboard. If its access is unrestricted, it also accepts operator actions.
 * <p>
 * Read operations use this member's view of the cluster, and long lists are paged.
 * Arguments, states and errors are hidden unless {@code
 * management.endpoint.processhub.show-values} permits them.
 * <p>
 * {@code docs/reference/actuator.md} lists the routes, their parameters and their
 * responses.
 */
@WebEndpoint(id = "processhub", defaultAccess = Access.READ_ONLY)
public final class ProcessHubEndpoint {

    private static final int OK = 200;

    private static final int ACCEPTED = 202;

    private static final List<String> PARTS = List.of("members", "children", "child", "ended", "moves", "ring", "plan",
            "schedules", "state", "summary", "entities", "entity", "messages", "message-groups", "message-pauses",
            "progress", "busiest");

    /**
     * The actions that respond only after they have completed. All other actions respond
     * with 202 as soon as they are accepted.
     */
    private static final Set<String> DONE = Set.of("start", "stop", "pause", "resume", "move", "discard-message",
            "discard-dead-letters", "discard-messages", "pause-messages", "resume-messages", "replace-state",
            "delete-entity", "erase");

    private final List<OperatedHub> hubs;

    private final ProcessHubEndpointProperties properties;

    private final List<SanitizingFunction> sanitizing;

    private final AuditTrail audit;

    private final MoveJournal moves;

    private final Dashboard dashboard;

    public ProcessHubEndpoint(List<OperatedHub> hubs, ProcessHubEndpointProperties properties,
            List<SanitizingFunction> sanitizing, AuditTrail audit, MoveJournal moves, Dashboard dashboard) {
        this.hubs = List.copyOf(hubs);
        this.properties = properties;
        this.sanitizing = sanitizing;
        this.audit = audit;
        this.moves = moves;
        this.dashboard = dashboard;
    }

    /**
     * Return an overview of all hubs of this application.
     * @return one overview for each hub
     */
    @ReadOperation
    public HubOverview.All hubs() {
        return new HubOverview.All(this.hubs.stream().map(HubOverview::of).toList());
    }

    /**
     * Return an overview of one hub, or the dashboard's page.
     * @param hub the ID of the hub, or {@code dashboard}
     * @return the overview, or a problem with status 404 if the hub is unknown
     */
    @ReadOperation
    public WebEndpointResponse<Object> hub(@Selector String hub) {
        if (this.dashboard.isPage(hub)) {
            return this.dashboard.page();
        }
        return EndpointResponses.of(OK, () -> HubOverview.of(find(hub)));
    }

    /**
     * Respond like {@link #hub} to a client that prefers HTML. Only the dashboard's page
     * is HTML; a hub's overview remains JSON.
     * @param hub the ID of the hub, or {@code dashboard}
     * @return the page, the overview or a problem
     */
    @ReadOperation(produces = MimeTypeUtils.TEXT_HTML_VALUE)
    public WebEndpointResponse<Object> page(@Selector String hub) {
        WebEndpointResponse<Object> response = hub(hub);
        return (response.getContentType() != null) ? response
                : new WebEndpointResponse<>(response.getBody(), response.getStatus(), MimeTypeUtils.APPLICATION_JSON);
    }

    /**
     * Return one aspect of a hub. Each part accepts only the parameters listed for it.
     * @param context the security context, which determines whether argument and metadata
     * values are shown
     * @param hub the ID of the hub
     * @param part one of "members", {@code children}, {@code child}, {@code ended},
     * {@code moves}, {@code ring}, {@code plan}, {@code schedules}, {@code state},
     * {@code entities}, {@code entity}, {@code messages}, {@code message-groups},
     * {@code message-pauses}, {@code progress}, {@code busiest} and {@code summary}
     * @param tag the tag to filter by ({@code children})
     * @param member the boot ID or address of the member to filter by ({@code children},
     * {@code moves}, {@code busiest}) or whose weight would change ({@code plan})
     * @param state the state to filter by ({@code children}, {@code messages})
     * @param limit the maximum number of entries ({@code children}, {@code entities},
     * {@code messages}, {@code message-groups}, {@code moves}, {@code
     * plan})
     * @param after the {@code next} value of the previous page ({@code children},
     * {@code entities}, {@code messages}, {@code
     * plan})
     * @param id the ID of a child or entity ({@code child}, {@code entity},
     * {@code ended}, {@code moves}, {@code progress}, {@code state}), or of the receiver
     * ({@code messages})
     * @param join the address of a member that would join ({@code plan})
     * @param leave the boot ID or address of a member that would leave ({@code plan})
     * @param weight the weight of the member that would join or change ({@code plan})
     * @param type the child type to filter by ({@code children}, {@code entities},
     * {@code entity}, {@code messages}, {@code message-groups})
     * @param search a part of the child ID to filter by, in any case ({@code children}),
     * or words in the receiver, method or error ({@code messages})
     * @param prefix the beginning of the IDs to list ({@code entities})
     * @param group the group to filter by ({@code messages}, {@code message-pauses})
     * @param role {@code active} to select by the active replica and the child's own
     * state, as the counts do, or {@code standby}. By default, {@code member} and
     * {@code state} match any replica ({@code children})
     * @return the requested part, or a problem that explains why the request was rejected
     */
    @ReadOperation
    public WebEndpointResponse<Object> part(SecurityContext context, @Selector String hub, @Selector String part,
            @Nullable String tag, @Nullable String member, @Nullable String state, @Nullable String limit,
            @Nullable String after, @Nullable String id, @Nullable String join, @Nullable String leave,
            @Nullable String weight, @Nullable String type, @Nullable String search, @Nullable String prefix,
            @Nullable String group, @Nullable String role) {
        if (Dashboard.owns(hub)) {
            return this.dashboard.read(context, part);
        }
        Query query = new Query(tag, member, state, limit, after, id, join, leave, weight, type, search, prefix, group,
                role);
        return EndpointResponses.of(OK, values(context), () -> part(context, find(hub), part, query));
    }

    private Object part(SecurityContext context, OperatedHub hub, String part, Query query) {
        return switch (part) {
            case "members" -> HubOverview.members(hub.hub());
            case "children" -> ChildPage.of(hub, query, values(context));
            case "child" -> ChildDetails.find(hub, query.key(), values(context));
            case "ended" -> EndedChild.find(hub, query.key(), values(context));
            case "moves" -> MovePage.of(hub, this.moves.of(hub.id()), query);
            case "busiest" -> BusiestChildren.of(hub, query);
            case "ring" -> HubOverview.ring(hub);
            case "plan" -> PlanPage.of(hub, query);
            case "schedules" -> Map.of("schedules", hub.schedules(values(context)));
            case "state" -> StateView.of(hub, query.key(), values(context));
            case "progress" -> ProgressView.of(hub, query, values(context));
            case "entities" -> EntityView.list(hub, query, values(context));
            case "entity" -> EntityView.find(hub, query, values(context));
            case "messages" -> new MessageOperations(hub).list(query, values(context));
            case "message-groups" -> new MessageOperations(hub).groups(query);
            case "message-pauses" -> new MessagePauseOperations(hub).list(query.group());
            case "summary" -> HubSummary.of(hub, this.moves.of(hub.id()), values(context));
            default -> throw RejectedRequestException.unknown("part", part, PARTS);
        };
    }

    private SanitizedValues values(SecurityContext context) {
        return new SanitizedValues(this.sanitizing, this.properties.shows(context));
    }

    /**
     * Perform an operator action and publish an audit event for it. Each action accepts
     * only some of the parameters, which {@code
     * docs/reference/actuator.md#operator-actions} lists.
     * @param context the security context, which identifies the operator
     * @param hub the ID of the hub
     * @param operation the action, such as {@code start}, {@code move} or {@code drain}
     * @param id the ID of a child, message or entity, or the name of a schedule
     * @param member the boot ID or address of the destination of a move, or of the
     * affected member, which defaults to this member
     * @param members the new cluster size
     * @param weight the member's new weight
     * @param force {@code true} to allow a cluster size greater than the number of
     * visible members
     * @param type the child type
     * @param args the child's arguments as JSON
     * @param tags the tags of a new child, separated by commas
     * @param tag the tag of the affected children
     * @param slot the slot of a pending named message
     * @param revision the revision of the state to replace
     * @param json the new state
     * @param search words that a message's receiver, method or error must contain
     * @param limit the name of a limit of messages
     * @param group the group of messages
     * @param duration how long a pause of messages lasts, such as {@code 30m}
     * @param prefix the beginning of the IDs of the entities to erase
     * @param interrupt {@code true} to interrupt the methods of running messages
     * @param dryRun {@code true} to only count the selected children or data
     * @return the result with status 200 if the action has completed or 202 if it has
     * only been accepted, or a problem that explains why it was rejected
     */
    @WriteOperation
    public WebEndpointResponse<Object> act(SecurityContext context, @Selector String hub, @Selector String operation,
            @Nullable String id, @Nullable String member, @Nullable String members, @Nullable String weight,
            @Nullable String force, @Nullable String type, @Nullable String args, @Nullable String tags,
            @Nullable String tag, @Nullable String slot, @Nullable String revision, @Nullable String json,
            @Nullable String search, @Nullable String limit, @Nullable String group, @Nullable String duration,
            @Nullable String prefix, @Nullable String interrupt, @Nullable String dryRun) {
        if (Dashboard.owns(hub)) {
            return this.dashboard.write(operation);
        }
        ActionRequest request = ActionRequest.of(hub, operation)
            .with(ActionParameter.ID, id)
            .with(ActionParameter.MEMBER, member)
            .with(ActionParameter.MEMBERS, members)
            .with(ActionParameter.WEIGHT, weight)
            .with(ActionParameter.FORCE, force)
            .with(ActionParameter.TYPE, type)
            .with(ActionParameter.ARGS, args)
            .with(ActionParameter.TAGS, tags)
            .with(ActionParameter.TAG, tag)
            .with(ActionParameter.SLOT, slot)
            .with(ActionParameter.REVISION, revision)
            .with(ActionParameter.JSON, json)
            .with(ActionParameter.SEARCH, search)
            .with(ActionParameter.LIMIT, limit)
            .with(ActionParameter.GROUP, group)
            .with(ActionParameter.DURATION, duration)
            .with(ActionParameter.PREFIX, prefix)
            .with(ActionParameter.INTERRUPT, interrupt)
            .with(ActionParameter.DRY_RUN, dryRun);
        return execute(context, request);
    }

    private WebEndpointResponse<Object> execute(SecurityContext context, ActionRequest request) {
        int status = DONE.contains(request.operation()) ? OK : ACCEPTED;
        WebEndpointResponse<Object> response = EndpointResponses.of(status, values(context), () -> {
            OperatedHub hub = find(request.hub());
            return hub.hub()
                .runAsOperator(AuditTrail.name(context), new HubActions(hub, request, values(context))::act);
        });
        this.audit.write(context, request, response);
        return response;
    }

    private OperatedHub find(String id) {
        List<String> known = this.hubs.stream().map(OperatedHub::id).toList();
        return this.hubs.stream()
            .filter((hub) -> hub.id().equals(id))
            .findFirst()
            .orElseThrow(() -> RejectedRequestException.unknown("hub", id, known));
    }

}
