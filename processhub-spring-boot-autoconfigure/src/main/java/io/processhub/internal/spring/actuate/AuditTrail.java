package io.processhub.internal.spring.actuate;

import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

import io.processhub.ErasureSelector;
import io.processhub.internal.execution.event.CompletedErasure;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.ApplicationEventPublisher;
import org.springframework.context.event.EventListener;

/**
 * Publishes operator actions, including rejected ones, as audit events with types such as
 * {@code PROCESSHUB_STOP}.
 */
public record AuditTrail(ApplicationEventPublisher publisher) {

    private static final String ANONYMOUS = "anonymous";

    /**
     * The parameters of an operator action, as they were given.
     *
     * @param hub the ID of the hub
     * @param id the ID of the child, if any
     * @param member the member, if any
     * @param members the cluster size, if any
     * @param weight the weight, if any
     * @param tag the tag that selects children, if any
     * @param type the child type, if any
     * @param search the words that select messages, if any
     * @param limit the limit that selects messages, if any
     * @param group the group that selects messages, if any
     * @param duration the duration of a pause, if any
     * @param prefix the beginning of the erased IDs, if any
     * @param interrupt whether to interrupt running messages, if specified
     * @param dryRun whether the action only counts, if specified
     */
    public record ActionParameters(String hub, @Nullable String id, @Nullable String member, @Nullable String members,
            @Nullable String weight, @Nullable String tag, @Nullable String type, @Nullable String search,
            @Nullable String limit, @Nullable String group, @Nullable String duration, @Nullable String prefix,
            @Nullable String interrupt, @Nullable String dryRun) {

        private Map<String, @Nullable Object> data() {
            Map<String, @Nullable Object> data = new LinkedHashMap<>();
            data.put("hub", this.hub);
            data.put("id", this.id);
            data.put("member", this.member);
            data.put("members", this.members);
            data.put("weight", this.weight);
            data.put("tag", this.tag);
            data.put("type", this.type);
            data.put("search", this.search);
            data.put("limit", this.limit);
            data.put("group", this.group);
            data.put("duration", this.duration);
            data.put("prefix", this.prefix);
            data.put("interrupt", this.interrupt);
            data.put("dryRun", this.dryRun);
            data.values().removeIf(Objects::isNull);
            return data;
        }

    }

    public void write(SecurityContext context, String operation, ActionParameters deed,
            WebEndpointResponse<Object> answer) {
        Map<String, @Nullable Object> data = deed.data();
        data.put("status", answer.getStatus());
        if (answer.getBody() instanceof Problem problem) {
            // The reason why a state was rejected can quote that state.
            data.put("refused", operation.equals("replace-state") ? problem.title() : problem.detail());
        }
        else if (operation.equals("erase") && answer.getBody() instanceof Map<?, ?> counts) {
            counts.forEach((name, value) -> data.put(name.toString(), value));
        }
        this.publisher.publishEvent(new AuditApplicationEvent(name(context), type(operation), data));
    }

    @EventListener
    public void erased(CompletedErasure erasure) {
        ErasureSelector selector = erasure.selector();
        Map<String, @Nullable Object> data = new ActionParameters(erasure.hub(), selector.id(), null, null, null, null,
                selector.type(), null, null, selector.group(), null, selector.prefix(), null, null)
            .data();
        data.putAll(EntityActions.describe(erasure.result(), false));
        this.publisher.publishEvent(new AuditApplicationEvent("application", type("erase"), data));
    }

    private static String type(String operation) {
        return "PROCESSHUB_" + operation.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Return the name of the principal, or {@code anonymous} if there is none. */
    public static String name(SecurityContext context) {
        Principal principal = context.getPrincipal();
        return (principal == null) ? ANONYMOUS : principal.getName();
    }

}
