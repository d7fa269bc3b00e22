package io.processhub.internal.actuate;

import java.security.Principal;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;

import org.jspecify.annotations.Nullable;

import org.springframework.boot.actuate.audit.listener.AuditApplicationEvent;
import org.springframework.boot.actuate.endpoint.SecurityContext;
import org.springframework.boot.actuate.endpoint.web.WebEndpointResponse;
import org.springframework.context.ApplicationEventPublisher;

/**
 * Publishes what operators did, or were refused, as audit events of type
 * {@code PROCESSHUB_STOP} and the like.
 */
public final class AuditTrail {

    private static final String NOBODY = "anonymous";

    private final ApplicationEventPublisher publisher;

    public AuditTrail(ApplicationEventPublisher publisher) {
        this.publisher = publisher;
    }

    /**
     * What someone wanted done.
     *
     * @param hub hub that was named
     * @param id child that was named, if any
     * @param member member that was named, if any
     * @param members size that was given, if any
     * @param weight share that was given, if any
     */
    public record Deed(String hub, @Nullable String id, @Nullable String member, @Nullable String members,
            @Nullable String weight) {

        private Map<String, @Nullable Object> data() {
            Map<String, @Nullable Object> data = new LinkedHashMap<>();
            data.put("hub", this.hub);
            data.put("id", this.id);
            data.put("member", this.member);
            data.put("members", this.members);
            data.put("weight", this.weight);
            data.values().removeIf(Objects::isNull);
            return data;
        }

    }

    public void write(SecurityContext context, String operation, Deed deed, WebEndpointResponse<Object> answer) {
        Map<String, @Nullable Object> data = deed.data();
        data.put("status", answer.getStatus());
        if (answer.getBody() instanceof Problem problem) {
            data.put("refused", problem.detail());
        }
        this.publisher.publishEvent(new AuditApplicationEvent(name(context), type(operation), data));
    }

    private static String type(String operation) {
        return "PROCESSHUB_" + operation.toUpperCase(Locale.ROOT).replace('-', '_');
    }

    /** Who asks, as far as that is known. */
    public static String name(SecurityContext context) {
        Principal principal = context.getPrincipal();
        return (principal == null) ? NOBODY : principal.getName();
    }

}
