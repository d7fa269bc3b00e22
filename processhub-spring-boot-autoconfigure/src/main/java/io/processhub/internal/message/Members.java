package io.processhub.internal.message;

import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.ConnectionPressure;
import org.jspecify.annotations.Nullable;

/**
 * The members that share the limits, as this one sees them.
 *
 * @param allKnown whether every node has introduced its member
 * @param responsible returns the member that delivers a child's messages
 * @param ready whether this member may activate entities
 * @param leaving whether this member begins no more background work
 * @param connections this member's connections, without which a permit is wasted
 */
public record Members(MemberId self, Supplier<List<Member>> all, BooleanSupplier allKnown,
        Function<ChildKey, @Nullable MemberId> responsible, Cluster cluster, BooleanSupplier ready,
        BooleanSupplier leaving, ConnectionPressure connections) {

    Set<String> present() {
        return this.all.get().stream().map((member) -> member.id().value()).collect(Collectors.toSet());
    }

}
