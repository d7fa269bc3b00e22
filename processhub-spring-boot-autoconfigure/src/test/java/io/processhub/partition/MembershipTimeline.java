package io.processhub.partition;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;

/**
 * Simulates membership changes as one side of a partition sees them, and evaluates a
 * strategy's quorum.
 */
final class MembershipTimeline {

    private final PartitionToleranceStrategy strategy;

    private int present;

    private Duration now = Duration.ZERO;

    private final List<Duration> losses = new ArrayList<>();

    MembershipTimeline(PartitionToleranceStrategy strategy, int present) {
        this.strategy = strategy;
        this.present = present;
    }

    /**
     * Add members. If the strategy remembers lost members indefinitely, the new members
     * replace them.
     */
    MembershipTimeline joins(int members) {
        this.present += members;
        if (this.strategy.memory().isEmpty()) {
            this.losses.subList(0, Math.min(members, this.losses.size())).clear();
        }
        return this;
    }

    /** Remove members that crashed or became unreachable. */
    MembershipTimeline loses(int members) {
        this.present -= members;
        for (int i = 0; i < members; i++) {
            this.losses.add(this.now);
        }
        return this;
    }

    /** Remove members that left gracefully. */
    MembershipTimeline drains(int members) {
        this.present -= members;
        return this;
    }

    MembershipTimeline waits(Duration time) {
        this.now = this.now.plus(time);
        return this;
    }

    /** Return the number of members that count toward the cluster size. */
    int members() {
        Optional<Duration> memory = this.strategy.memory();
        return this.present + (int) this.losses.stream()
            .filter((loss) -> memory.isEmpty() || loss.plus(memory.get()).compareTo(this.now) > 0)
            .count();
    }

    int required() {
        return this.strategy.quorum(members());
    }

    boolean hasQuorum() {
        return this.present >= required();
    }

}
