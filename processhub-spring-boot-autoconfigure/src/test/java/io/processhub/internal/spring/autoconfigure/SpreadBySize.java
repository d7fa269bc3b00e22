package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.synchronization.Gossip;

import org.springframework.stereotype.Component;

/** Broadcasts changes directly to up to twenty members, and gossips beyond that. */
@Component("spread-by-size")
class SpreadBySize implements SynchronizationStrategy {

    private static final int FEW = 20;

    private final Gossip gossip = new Gossip();

    @Override
    public List<Member> recipients(List<Member> others, long seed) {
        return (others.size() < FEW) ? others : this.gossip.recipients(others, seed);
    }

    @Override
    public int rounds(int members) {
        return (members <= FEW) ? 0 : this.gossip.rounds(members);
    }

    @Override
    public Duration syncInterval() {
        return Duration.ofSeconds(10);
    }

}
