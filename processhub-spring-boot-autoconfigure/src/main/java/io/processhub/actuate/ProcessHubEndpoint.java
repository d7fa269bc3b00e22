package io.processhub.actuate;

import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.MessageSelector;
import io.processhub.internal.actuate.AuditTrail;
import io.processhub.internal.actuate.BusiestChildren;
import io.processhub.internal.actuate.ChildDetails;
import io.processhub.internal.actuate.ChildPage;
import io.processhub.internal.actuate.Dashboard;
import io.processhub.internal.actuate.EndedChild;
import io.processhub.internal.actuate.EndpointResponses;
import io.processhub.internal.actuate.EntityActions;
import io.processhub.internal.actuate.EntityView;
import io.processhub.internal.actuate.HubActions;
import io.processhub.internal.actuate.HubOverview;
import io.processhub.internal.actuate.HubSummary;
import io.processhub.internal.actuate.MessageOperations;
import io.processhub.internal.actuate.MessagePauseOperations;
import io.processhub.internal.actuate.MoveJournal;
import io.processhub.internal.actuate.MovePage;
import io.processhub.internal.actuate.OperatedHub;
import io.processhub.internal.actuate.PlanPage;
import io.processhub.internal.actuate.ProcessHubEndpointProperties;
import io.processhub.internal.actuate.ProgressView;
import io.processhub.internal.actuate.Query;
import io.processhub.internal.actuate.RejectedRequestException;
import io.processhub.internal.actuate.SanitizedValues;
import io.processhub.internal.actuate.StateView;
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
 * Actuator endpoint that shows which children run where and why. If its access is
 * unrestricted, it also accepts operator actions.
 * <p>
 * Read operations use this member's view of the cluster, and long lists are paged. The
 * {@code start}, {@code stop}, {@code pause}, {@code resume} and {@code move} actions
 * block until they complete or time out.
 * <p>
 * For active entities and recent failures, a member also queries the other members.
 * <p>
 * The responses have the following content:
 * <ul>
 * <li>A hub's overview has its members, the number of children in total and by state
 * ({@code states}), the quorum, the strategies and the expected failover time. Under the
 * {@code load-balancer} strategy, {@code members} includes each member's load.</li>
 * <li>In {@code child}, the owners are the members selected to run the child. The
 * replicas are its running copies, each with its state, epoch, restarts and last error.
 * The child's state is {@code PAUSED}, {@code PENDING} or that of its active replica. A
 * paused child has replicas only until they have ended.</li>
 * <li>A stored entity that is not active is {@code PASSIVATED}. Stopping, restarting or
 * moving it returns 409.</li>
 * <li>A child that ended recently returns 404 with the field {@code ended}. An ending has
 * {@code id}, {@code type}, {@code outcome}, {@code error}, {@code by}, {@code at} and
 * {@code member}. If the hub is not running here, an unknown child returns 503.</li>
 * <li>Each of the {@code moves} has the child, both members, the time at which this
 * member learned of it, the reason ({@code TAKEOVER}, {@code DRAIN} or {@code PLAN}), the
 * replica's {@code role}, and whether a standby became active. The new member also
 * reports how long the start took.</li>
 * <li>An {@code entity} has its state ({@code json}), whether that can be shown
 * ({@code status}), its size ({@code bytes}), {@code revision} and {@code version} (1 by
 * default). It also has {@code active}, {@code alarm}, {@code writtenAt} if that is
 * known, {@code lastError}, which remains after a repair, and {@code unreadable}, the
 * reason why this member cannot read the state. Lists omit {@code json} and
 * {@code revision}.</li>
 * <li>Each of the {@code messages} has its receiver, method, arguments, failed attempts
 * and last error.</li>
 * <li>A {@code plan} also has the number of children that would be {@code stopping}, and
 * whether the {@code quorum} would be {@code KEPT} or {@code LOST}. On a member that only
 * calls, that is {@code UNKNOWN}.</li>
 * <li>{@code pause} and {@code resume} return the selected {@code ids} and how many of
 * them {@code changed}, or 404 if no child matches. A dry run returns only that number.
 * If only some children fail, the others stay changed, and the request can be
 * repeated.</li>
 * </ul>
 * <p>
 * A member retains the recent failures of up to 5,000 children, and they are lost with
 * that member. A page of {@code messages} searches about 10,000 messages, so it can be
 * empty although {@code next} leads to further ones. A schedule that does not respond
 * within 2 seconds is shown as unavailable. {@code erase} returns 400 for an {@code id}
 * or {@code prefix} that begins with <code>&#64;entity/</code>, and its audit event
 * contains the counts and {@code dryRun}. An erasure continues if its request is
 * disconnected, and the dashboard of that member shows its result for ten minutes.
 * <p>
 * The row of a discarded pending message remains, without its arguments, for
 * {@code processhub.durability.key-retention} or until it is erased.
 * {@code retry-dead-letters}, {@code discard-dead-letters} and {@code discard-messages}
 * return the {@code count}, and {@code "more": true} if they stopped after about 100,000
 * messages. A {@code discard-messages} request is logged once.
 * <p>
 * If moves are paused on one side of a partition and resumed on the other, the later
 * request wins, according to the members' clocks.
 * <p>
 * The actions on children and members are also methods of {@code ProcessHubOperations},
 * where an action on a member always applies to the local one. To receive the audit
 * events, listen for {@code AuditApplicationEvent}, because Spring Boot's own audit event
 * store requires Spring Security.
 *
 * <h2>Hidden and masked values</h2>
 * <p>
 * {@code SanitizingFunction} beans receive keys such as {@code args.password},
 * {@code state.token} and {@code progress}. A message's plain argument has the key
 * {@code args}.
 * <p>
 * The error of a child, message or stored entity can quote its values, so it is hidden if
 * any of those values is hidden or masked. The error can also quote other data. To hide
 * it always, mask the key {@code error}. A message's {@code errorSummary}, and the class
 * of a child's exception, are always shown. Where the values are not at hand, as for a
 * child that has ended, any {@code SanitizingFunction} hides the exception's message.
 * <p>
 * The endpoint shows the stored state, which can be older than the one in memory. It does
 * so only if the state is JSON of at most 256 KB.
 *
 * <h2>The dashboard</h2>
 * <p>
 * The dashboard uses the endpoint's port and path, and works behind a proxy's prefix. If
 * a hub is named {@code dashboard}, the last segment of the page's path is
 * <code>&#64;dashboard</code> instead.
 * <p>
 * The page polls its member every 2 seconds. If the member is drained or does not respond
 * within 5 seconds, the page grays out and disables its actions. The top bar selects the
 * hub, and a search for children can be shared by its URL. An entity's page shows the
 * last move of its range, which may have happened before the entity was created.
 * <p>
 * When the operator confirms an action, the page determines its outcome again. It asks
 * again if the kind of outcome has changed, or if a count has changed by over a tenth.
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

    ProcessHubEndpoint(List<OperatedHub> hubs, ProcessHubEndpointProperties properties,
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
     * only the parameters listed for it.
     * @param context the security context, which identifies the operator
     * @param hub the ID of the hub
     * @param operation one of {@code start}, {@code stop}, {@code pause}, {@code resume},
     * {@code restart}, {@code restart-parked}, {@code move}, {@code cordon},
     * {@code uncordon}, {@code weight}, {@code drain}, {@code
     * pause-moves}, {@code resume-moves}, {@code rebalance}, {@code trigger},
     * {@code retry-message}, {@code discard-message}, {@code retry-dead-letters},
     * {@code discard-dead-letters}, {@code discard-messages}, {@code pause-messages},
     * {@code resume-messages}, {@code replace-state}, {@code delete-entity},
     * {@code erase} and {@code reset-cluster-size}
     * @param id the ID of the child ({@code start}, {@code stop}, {@code pause},
     * {@code resume}, {@code restart}, {@code
     * move}), of the message or entity, or the name of the schedule ({@code trigger})
     * @param member the boot ID or address of the destination ({@code move}), or of the
     * affected member, which defaults to this member ({@code cordon}, {@code uncordon},
     * {@code weight}, {@code drain})
     * @param members the new cluster size ({@code reset-cluster-size})
     * @param weight the member's new weight ({@code weight})
     * @param force {@code true} to allow a size greater than the number of visible
     * members ({@code reset-cluster-size})
     * @param type the child type ({@code replace-state}, {@code delete-entity},
     * {@code start}, {@code pause}, {@code resume}, {@code restart-parked}, and the
     * actions that take a {@code group})
     * @param args the child's arguments as JSON ({@code start})
     * @param tags the child's tags, separated by commas ({@code start})
     * @param tag the tag of the affected children ({@code pause}, {@code resume},
     * {@code restart-parked})
     * @param slot the slot of a pending named message ({@code discard-message})
     * @param revision the revision of the state to replace ({@code replace-state})
     * @param json the new state ({@code replace-state})
     * @param search words that the receiver, method or error must contain
     * ({@code retry-dead-letters}, {@code discard-dead-letters},
     * {@code discard-messages})
     * @param limit the name of a limit of messages (the actions that take a
     * {@code group})
     * @param group the group of messages ({@code pause-messages},
     * {@code resume-messages}, {@code discard-messages})
     * @param duration how long the pause lasts, such as {@code 30m}
     * ({@code pause-messages})
     * @param prefix the beginning of the entities' IDs ({@code erase}, which also takes
     * {@code type}, {@code id} and {@code group})
     * @param interrupt {@code true} to interrupt the methods of running messages
     * ({@code discard-message}, {@code discard-messages})
     * @param dryRun {@code true} to only count the selected data ({@code erase},
     * {@code pause}, {@code resume})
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
        int status = DONE.contains(operation) ? OK : ACCEPTED;
        WebEndpointResponse<Object> answer = EndpointResponses.of(status, values(context), () -> {
            OperatedHub named = find(hub);
            return named.hub().runAsOperator(AuditTrail.name(context), () -> switch (operation) {
                case "retry-message" -> new MessageOperations(named).retry(id);
                case "discard-message" -> new MessageOperations(named).interrupting(interrupt).discard(id, slot);
                case "retry-dead-letters" -> new MessageOperations(named).retryAll(search, values(context));
                case "discard-dead-letters" -> new MessageOperations(named).discardAll(search, values(context));
                case "discard-messages" -> new MessageOperations(named).interrupting(interrupt)
                    .discardPending(type, limit, group, search, values(context));
                case "pause-messages" ->
                    new MessagePauseOperations(named).pause(new MessageSelector(type, limit, group), duration);
                case "resume-messages" ->
                    new MessagePauseOperations(named).resume(new MessageSelector(type, limit, group));
                case "replace-state" -> new EntityActions(named, type, id).replace(revision, json, values(context));
                case "delete-entity" -> new EntityActions(named, type, id).delete();
                case "erase" -> new EntityActions(named, type, id).erase(prefix, group, dryRun);
                default -> new HubActions(named, id, member, members, weight, force, type, args, tags, tag, dryRun)
                    .act(operation);
            });
        });
        this.audit.write(context, operation, new AuditTrail.ActionParameters(hub, id, member, members, weight, tag,
                type, search, limit, group, duration, prefix, interrupt, dryRun), answer);
        return answer;
    }

    private OperatedHub find(String id) {
        List<String> known = this.hubs.stream().map(OperatedHub::id).toList();
        return this.hubs.stream()
            .filter((hub) -> hub.id().equals(id))
            .findFirst()
            .orElseThrow(() -> RejectedRequestException.unknown("hub", id, known));
    }

}
