package io.processhub.internal.feature.message.limit;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.support.text.Suggestion;
import org.jspecify.annotations.Nullable;

/**
 * The limits that apply in the cluster, and the member that dispatches their messages.
 * Members with the same view derive the same result.
 * <p>
 * While members differ, a limit applies if any of them has it, with the strictest values.
 * A type belongs to the limit that the oldest of them has assigned it to.
 *
 * @param nodes the node of each member, so that each change of the members counts
 * @param dispatcher the oldest member that is not leaving
 */
public record ClusterLimits(Map<String, Limit> byName, Map<String, Limit> byType, Map<MemberId, String> nodes,
        @Nullable MemberId dispatcher) {

    static ClusterLimits of(List<Member> members, Map<MemberId, List<Limit>> announced, List<Limit> own) {
        List<Limit> all = new ArrayList<>();
        members.forEach((member) -> all.addAll(announced.getOrDefault(member.id(), List.of())));
        all.addAll(own);
        Map<String, String> names = new LinkedHashMap<>();
        all.forEach((limit) -> limit.types().forEach((type) -> names.putIfAbsent(type, limit.name())));
        Map<String, Limit> byName = new LinkedHashMap<>();
        for (Limit limit : all) {
            Limit known = byName.getOrDefault(limit.name(), limit);
            List<String> types = names.keySet()
                .stream()
                .filter((type) -> limit.name().equals(names.get(type)))
                .toList();
            byName.put(limit.name(), new Limit(limit.name(), types, known.total().and(limit.total()),
                    known.perGroup().and(limit.perGroup())));
        }
        Map<String, Limit> byType = new HashMap<>();
        byName.values().forEach((limit) -> limit.types().forEach((type) -> byType.put(type, limit)));
        return new ClusterLimits(byName, byType, members.stream().collect(Collectors.toMap(Member::id, Member::node)),
                Stream.concat(members.stream().filter((member) -> !member.isLeaving()), members.stream())
                    .map(Member::id)
                    .findFirst()
                    .orElse(null));
    }

    public Limit require(String name) {
        Limit limit = this.byName.get(name);
        if (limit == null) {
            throw new IllegalArgumentException(
                    "limit: " + name + " (expected: one of the limits in processhub.messages.receivers, "
                            + this.byName.keySet() + ")" + Suggestion.didYouMean(name, this.byName.keySet()));
        }
        return limit;
    }

}
