package io.processhub.internal.core.registry;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.loop.Effect;
import io.processhub.internal.core.loop.Outbox;
import io.processhub.internal.core.loop.StrategyGuard;
import io.processhub.internal.core.protocol.Message;

/**
 * Simulates how gossip spreads one record among many members, using the hub's own gossip
 * and view classes. A message either arrives in the round in which it is sent or is lost.
 */
final class GossipModel {

    private static final ChildRecord ROW = new ChildRecord(ChildSpec.of("child", "worker", Json.NULL), 1, 1, List.of(),
            1, 0);

    private final List<List<Member>> others;

    private final SynchronizationCalls strategies;

    private final int rounds;

    GossipModel(int members, SynchronizationStrategy strategy) {
        List<Member> all = IntStream.range(0, members)
            .mapToObj((i) -> new Member(new MemberId("m" + i), Integer.toString(i), "m" + i))
            .toList();
        this.others = all.stream().map((self) -> all.stream().filter((member) -> member != self).toList()).toList();
        this.strategies = new SynchronizationCalls(strategy, new StrategyGuard("synchronization", new Outbox()),
                Duration.ofSeconds(1));
        this.rounds = this.strategies.rounds(members);
    }

    /**
     * The result of one run.
     *
     * @param reached the number of members that received the record
     * @param lastReached the round in which the last of them received it
     * @param silent the last round in which a member forwarded it
     * @param copies the total number of messages
     * @param mostCopies the maximum number of messages sent by one member
     */
    record RunResult(int reached, int lastReached, int silent, int copies, int mostCopies) {
    }

    private static final class GossipMember {

        private final RegistryView view = new RegistryView();

        private final GossipQueue rumours;

        private int sent;

        GossipMember(SynchronizationCalls strategies, long seed) {
            this.rumours = new GossipQueue(strategies, this.view, seed);
        }

        boolean hear(ChildRecord row, int rounds) {
            boolean news = this.view.apply(row);
            if (news) {
                this.rumours.add(row.key(), rounds);
            }
            return news;
        }

    }

    /**
     * Spread a record that the first member writes.
     * @param loss the fraction of messages that are lost
     */
    RunResult play(long seed, double loss) {
        Random random = new Random(seed);
        List<GossipMember> people = this.others.stream()
            .map((all) -> new GossipMember(this.strategies, random.nextLong()))
            .toList();
        people.getFirst().hear(ROW, this.rounds);
        int reached = 1;
        int lastReached = 0;
        int round = 0;
        while (people.stream().anyMatch((person) -> !person.rumours.isEmpty())) {
            round++;
            int news = 0;
            for (Effect.Send send : sends(people)) {
                Message.GossipRecords rumours = (Message.GossipRecords) send.message();
                boolean arrives = random.nextDouble() >= loss;
                GossipMember reader = people.get(Integer.parseInt(send.node()));
                news += (arrives && reader.hear(rumours.records().getFirst(), this.rounds)) ? 1 : 0;
            }
            reached += news;
            lastReached = (news > 0) ? round : lastReached;
        }
        return new RunResult(reached, lastReached, round, people.stream().mapToInt((person) -> person.sent).sum(),
                people.stream().mapToInt((person) -> person.sent).max().orElseThrow());
    }

    /** Collect all messages of a round before any is delivered. */
    private List<Effect.Send> sends(List<GossipMember> people) {
        List<Effect.Send> sends = new ArrayList<>();
        for (int i = 0; i < people.size(); i++) {
            if (!people.get(i).rumours.isEmpty()) {
                List<Effect> said = people.get(i).rumours.round(this.others.get(i));
                people.get(i).sent += said.size();
                said.forEach((effect) -> sends.add((Effect.Send) effect));
            }
        }
        return sends;
    }

}
