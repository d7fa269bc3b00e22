package io.processhub.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.ToDoubleFunction;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionContext;
import io.processhub.Member;
import io.processhub.MemberId;

/**
 * A {@link DistributionContext} that combines the current children with a hypothetical
 * set of members.
 *
 * @param members the members that would accept children, oldest first
 * @param copies the number of owners that each child would have
 * @param registry the current children and their holders
 * @param loads a function that returns a member's load
 */
record PlannedContext(List<Member> members, int copies, Hub.Registry registry,
        ToDoubleFunction<MemberId> loads) implements DistributionContext {

    @Override
    public List<MemberId> holders(ChildKey key) {
        return this.registry.find(key)
            .map((row) -> row.claims().stream().map(Claim::member).toList())
            .orElse(List.of());
    }

    @Override
    public Collection<ChildSpec> children() {
        List<ChildSpec> children = new ArrayList<>(this.registry.size());
        this.registry.forEach((row) -> {
            if (!row.isRemoved()) {
                children.add(row.spec());
            }
        });
        return children;
    }

    @Override
    public double load(MemberId member) {
        return this.loads.applyAsDouble(member);
    }

}
