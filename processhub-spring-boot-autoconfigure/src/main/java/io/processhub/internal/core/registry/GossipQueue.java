package io.processhub.internal.core.registry;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.protocol.Message;

/**
 * The records that this member has recently received or written and is still spreading by
 * gossip. Each gossip round sends the record's current version, not the one that was
 * queued.
 */
public final class GossipQueue {

    private final SynchronizationCalls strategies;

    private final RegistryView view;

    private final long seed;

    private final Map<ChildKey, Integer> roundsLeft = new LinkedHashMap<>();

    private long choices;

    /**
     * Create an empty instance.
     * @param view the view from which the records are read
     * @param seed the seed for choosing recipients, which must differ between members
     */
    GossipQueue(SynchronizationCalls strategies, RegistryView view, long seed) {
        this.strategies = strategies;
        this.view = view;
        this.seed = seed;
    }

    boolean isEmpty() {
        return this.roundsLeft.isEmpty();
    }

    /** Gossip a child's record in the given number of further rounds, which may be 0. */
    void add(ChildKey key, int rounds) {
        if (rounds > 0) {
            this.roundsLeft.put(key, rounds);
        }
    }

    /** Choose the next recipients, deriving the strategy's seed with SplitMix64. */
    List<Member> recipients(List<Member> others) {
        long z = this.seed + ++this.choices * 0x9E3779B97F4A7C15L;
        z = (z ^ (z >>> 30)) * 0xBF58476D1CE4E5B9L;
        z = (z ^ (z >>> 27)) * 0x94D049BB133111EBL;
        return this.strategies.recipients(others, z ^ (z >>> 31));
    }

    /** Run one gossip round, in which all records go to the same members. */
    List<Effect> round(List<Member> others) {
        List<ChildRecord> rows = this.roundsLeft.keySet()
            .stream()
            .map(this.view::get)
            .flatMap(Stream::ofNullable)
            .toList();
        this.roundsLeft.replaceAll((key, rounds) -> rounds - 1);
        this.roundsLeft.values().removeIf((rounds) -> rounds == 0);
        return rows.isEmpty() ? List.of() : to(recipients(others), rows, Message.GossipRecords::new);
    }

    /** Return the actions that send the records to the members. */
    static List<Effect> to(List<Member> members, List<ChildRecord> rows, Function<List<ChildRecord>, Message> format) {
        List<Effect> sends = new ArrayList<>();
        for (List<ChildRecord> chunk : Outbox.chunks(rows)) {
            Message message = format.apply(chunk);
            members.forEach((member) -> sends.add(new Effect.Send(member.node(), message)));
        }
        return sends;
    }

}
