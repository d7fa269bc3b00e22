package io.processhub.internal.feature.message.limit;

import java.util.ArrayList;
import java.util.List;

import io.processhub.HubMessage.Priority;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.core.protocol.LimitMessage.Limit;

/**
 * A part of a limit that has a table of permits of its own. The unreserved places are
 * such a part.
 *
 * @param scope identifies the table within the limit, and is empty for the whole limit
 */
record Quota(String scope, Allowance allowance) {

    /**
     * Return the parts of which a message needs a permit, in the order of taking them.
     */
    static List<Quota> of(Limit limit, String groupKey, Priority priority) {
        List<Quota> quotas = new ArrayList<>();
        if (!groupKey.isEmpty() && limit.perGroup().isLimited()) {
            add(quotas, groupKey, limit.perGroup(), priority);
        }
        add(quotas, "", limit.total(), priority);
        return quotas;
    }

    private static void add(List<Quota> quotas, String scope, Allowance allowance, Priority priority) {
        if (allowance.reserved() > 0 && priority != Priority.HIGH) {
            quotas.add(new Quota("unreserved-" + scope, allowance.unreserved()));
        }
        quotas.add(new Quota(scope, allowance));
    }

}
