package io.processhub.internal.spring.actuate;

import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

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
public final class AuditTrail {

    private static final String ANONYMOUS = "anonymous";

    private final ApplicationEventPublisher publisher;

    public AuditTrail(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    public void write(SecurityContext context, ActionRequest request, WebEndpointResponse<Object> answer) {
        String operation = request.operation();
        Map<String, @Nullable Object> data = dataOf(request);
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
        Map<String, @Nullable Object> data = dataOf(ActionRequest.of(erasure.hub(), "erase")
            .with(ActionParameter.ID, selector.id())
            .with(ActionParameter.TYPE, selector.type())
            .with(ActionParameter.GROUP, selector.group())
            .with(ActionParameter.PREFIX, selector.prefix()));
        data.putAll(EntityActions.describe(erasure.result(), false));
        this.publisher.publishEvent(new AuditApplicationEvent("application", type("erase"), data));
    }

    private static Map<String, @Nullable Object> dataOf(ActionRequest request) {
        Map<String, @Nullable Object> data = new LinkedHashMap<>();
        data.put("hub", request.hub());
        for (ActionParameter parameter : ActionParameter.values()) {
            String value = request.get(parameter);
            if (value != null && parameter.isAudited()) {
                data.put(parameter.key(), value);
            }
        }
        return data;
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
