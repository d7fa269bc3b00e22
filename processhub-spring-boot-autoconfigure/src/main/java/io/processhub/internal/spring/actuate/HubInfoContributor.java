package io.processhub.internal.spring.actuate;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

import io.processhub.internal.member.hub.HubParts;

import org.springframework.boot.actuate.info.Info;
import org.springframework.boot.actuate.info.InfoContributor;

/**
 * Adds each hub's local member, strategies and expected failover time to the {@code info}
 * endpoint.
 */
public final class HubInfoContributor implements InfoContributor {

    private final List<HubParts> hubs;

    public HubInfoContributor(List<HubParts> hubs) {
        this.hubs = List.copyOf(hubs);
    }

    @Override
    public void contribute(Info.Builder builder) {
        Map<String, Object> all = new LinkedHashMap<>();
        this.hubs.forEach((parts) -> all.put(parts.configSummary().hubId(), details(parts)));
        builder.withDetail("processhub", all);
    }

    private static Map<String, Object> details(HubParts parts) {
        Map<String, Object> details = new LinkedHashMap<>();
        details.put("member", parts.hub().localMember().id().value());
        details.put("strategies", parts.configSummary().strategies());
        details.put("expectedFailover", parts.configSummary().expectedFailover());
        return details;
    }

}
