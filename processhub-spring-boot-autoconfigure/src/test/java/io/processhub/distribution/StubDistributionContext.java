package io.processhub.distribution;

import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;

/**
 * A distribution context that assigns each child to the owners that a strategy selects.
 */
public final class StubDistributionContext implements DistributionContext {

    private final int copies;

    private final Map<ChildKey, ChildSpec> children = new LinkedHashMap<>();

    private final Map<ChildKey, List<Member>> owners = new HashMap<>();

    private final Map<MemberId, Double> loads = new HashMap<>();

    private List<Member> members;

    public StubDistributionContext(List<Member> members, int copies) {
        this.members = members;
        this.copies = copies;
    }

    public static List<Member> members(int count) {
        return IntStream.rangeClosed(1, count).mapToObj((number) -> member(number, 1, Map.of())).toList();
    }

    public static Member member(int number, double weight, Map<String, String> labels) {
        String name = "127.0.0.1:" + (5700 + number);
        return new Member(new MemberId(name + "#boot"), "node-" + number, name, weight, labels, Member.Status.UP,
                Member.Application.UNKNOWN, name);
    }

    public static List<ChildSpec> specs(int count) {
        return IntStream.range(0, count).mapToObj((i) -> ChildSpec.of("child-" + i, "worker", null)).toList();
    }

    /** Add children and assign them to the owners that the strategy selects. */
    public StubDistributionContext start(DistributionStrategy strategy, Collection<ChildSpec> specs) {
        Map<ChildKey, List<Member>> named = strategy.owners(specs, this);
        specs.forEach((spec) -> this.children.put(spec.key(), spec));
        this.owners.putAll(named);
        return this;
    }

    /** Replace the members, reassign all children and return how many moved. */
    public long change(DistributionStrategy strategy, List<Member> now) {
        this.members = now;
        Map<ChildKey, List<Member>> next = strategy.owners(this.children.values(), this);
        long moved = next.entrySet().stream().filter((e) -> !e.getValue().equals(this.owners.get(e.getKey()))).count();
        this.owners.putAll(next);
        return moved;
    }

    void load(Member member, double load) {
        this.loads.put(member.id(), load);
    }

    Map<Member, Long> shares() {
        Map<Member, Long> shares = new TreeMap<>((a, b) -> a.id().compareTo(b.id()));
        this.members.forEach((member) -> shares.put(member, 0L));
        this.owners.values().forEach((owning) -> owning.forEach((member) -> shares.merge(member, 1L, Long::sum)));
        return shares;
    }

    long share(Member member) {
        return shares().getOrDefault(member, 0L);
    }

    public Map<ChildKey, List<Member>> owners() {
        return Map.copyOf(this.owners);
    }

    @Override
    public List<Member> members() {
        return this.members;
    }

    @Override
    public int copies() {
        return this.copies;
    }

    @Override
    public List<MemberId> holders(ChildKey key) {
        return this.owners.getOrDefault(key, List.of()).stream().map(Member::id).toList();
    }

    @Override
    public Collection<ChildSpec> children() {
        return this.children.values();
    }

    @Override
    public double load(MemberId member) {
        return this.loads.getOrDefault(member, 0.0);
    }

}
