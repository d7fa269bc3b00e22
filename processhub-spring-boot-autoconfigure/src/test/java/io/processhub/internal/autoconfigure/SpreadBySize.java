package io.processhub.internal.autoconfigure;

import java.time.Duration;
import java.util.List;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.synchronization.Gossip;

import org.springframework.stereotype.Component;

/** Up to twenty members are told of every change at once; more tell it each other. */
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
