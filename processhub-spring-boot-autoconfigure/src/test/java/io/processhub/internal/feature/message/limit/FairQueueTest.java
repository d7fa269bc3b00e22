package io.processhub.internal.feature.message.limit;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.PriorityQueue;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.HubMessage.Priority;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.core.protocol.LimitMessage.Limit;
import io.processhub.internal.core.protocol.LimitMessage.TurnState;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates a {@link FairQueue} with a table of messages and the members that execute its
 * turns. One step of time is a millisecond.
 */
@Tag("messages")
class FairQueueTest {

    private static final long MILLI = 1_000_000;

    private static final class World {

        private final Random random;

        private final Limit limit;

        private final Map<Lane, NavigableSet<Row>> table = new HashMap<>();

        private final Map<List<Object>, Deque<Row>> inboxes = new HashMap<>();

        private final PriorityQueue<Map.Entry<Long, Runnable>> events = new PriorityQueue<>(Map.Entry.comparingByKey());

        private final List<Row> started = new ArrayList<>();

        private final Set<ChildKey> running = new HashSet<>();

        private Predicate<Flow> paused = (_) -> false;

        /** The receivers whose messages cannot begin, as behind a retry. */
        private Predicate<ChildKey> stuck = (_) -> false;

        private Predicate<ChildKey> unavailable = (_) -> false;

        private double faults;

        private int duration = 20;

        private int latency = 1;

        private FairQueue queue;

        private long millis = 1000;

        private int rows;

        private long rowsRead;

        private long offers;

        private int mostRunning;

        private record Row(int number, String group, Priority priority, ChildKey receiver, Lane lane, long position) {
        }

        World(long seed, Allowance total, Allowance perGroup) {
            this.random = new Random(seed);
            this.limit = new Limit("partner", List.of("mail"), total, perGroup);
            this.queue = new FairQueue(this.limit, FairQueue.MAX_LANES, now());
        }

        World(Allowance total) {
            this(1, total, Allowance.ANY);
        }

        long now() {
            return this.millis * MILLI;
        }

        /** Send messages that all have the current time. */
        void send(String group, Priority priority, int count, IntFunction<String> receivers) {
            Lane lane = Lane.of("hub", "mail", priority, group.isEmpty() ? null : group);
            for (int i = 0; i < count; i++) {
                store(group, priority, lane, ChildKey.of(receivers.apply(i)), this.millis);
            }
            this.queue.written(new Flow("mail", lane), this.millis, now(), this.millis);
        }

        void send(String group, int count) {
            send(group, Priority.NORMAL, count, (i) -> group + "/" + i);
        }

        void store(String group, Priority priority, Lane lane, ChildKey receiver, long time) {
            Row row = new Row(this.rows++, group, priority, receiver, lane,
                    Lane.position(time, Long.toString(this.random.nextLong())));
            this.table
                .computeIfAbsent(lane,
                        (_) -> new TreeSet<>(Comparator.comparingLong(Row::position).thenComparingInt(Row::number)))
                .add(row);
            this.inboxes.computeIfAbsent(List.of(receiver, lane), (_) -> new ArrayDeque<>(1)).add(row);
        }

        /** Report every row, as the sweep does once a second in a small table. */
        void sweep() {
            List<Row> all = new ArrayList<>(this.table.values()
                .stream()
                .flatMap(Set::stream)
                .sorted(Comparator.comparingInt(Row::number))
                .toList());
            Collections.shuffle(all, this.random);
            all.forEach((row) -> this.queue.found(new Flow("mail", row.lane()), Lane.timeOf(row.position()),
                    row.receiver(), false, now(), this.millis));
            this.events.add(Map.entry(this.millis + 1000, this::sweep));
        }

        /** Run for a time, and return the messages that have started in it. */
        List<Row> run(int time) {
            int before = this.started.size();
            long end = this.millis + time;
            while (this.millis < end) {
                while (!this.events.isEmpty() && this.events.element().getKey() <= this.millis) {
                    this.events.remove().getValue().run();
                }
                switch (this.queue.next(this.paused, this.unavailable, now(), this.millis)) {
                    case FairQueue.Read read -> {
                        this.millis += this.latency;
                        this.queue.batchOf(read).forEach(this::read);
                    }
                    case FairQueue.Offer offer -> offer(offer);
                    case FairQueue.Wait(long nanos) ->
                        this.millis = Math.min(Math.min(end, this.millis + Math.max(1, nanos / MILLI)),
                                this.events.isEmpty() ? end : this.events.element().getKey());
                }
            }
            return this.started.subList(before, this.started.size()).stream().toList();
        }

        private void read(FairQueue.Read read) {
            List<MessageStore.InLane> page = this.table.get(read.flow().lane())
                .tailSet(new Row(Integer.MAX_VALUE, "", Priority.NORMAL, ChildKey.of("any"), Lane.NONE, read.after()))
                .stream()
                .limit(read.limit())
                .map((row) -> new MessageStore.InLane(row.receiver(), row.position()))
                .toList();
            this.rowsRead += page.size();
            this.queue.read(read, fails() ? null : page, (_) -> true, now());
        }

        private boolean fails() {
            return this.random.nextDouble() < this.faults;
        }

        private void offer(FairQueue.Offer offer) {
            FairQueue offering = this.queue;
            ChildKey receiver = offer.receiver();
            BiConsumer<Integer, Supplier<TurnState>> report = (delay, state) -> this.events
                .add(Map.entry(this.millis + delay, () -> offering.report(receiver, state.get(), now(), this.millis)));
            Deque<Row> inbox = this.inboxes.get(List.of(receiver, offer.flow().lane()));
            this.offers++;
            if (inbox.isEmpty() || this.stuck.test(receiver)) {
                report.accept(2, () -> TurnState.EMPTY);
            }
            else if (fails() || !this.running.add(receiver)) {
                report.accept(2, () -> TurnState.LATER);
            }
            else {
                this.started.add(inbox.getFirst());
                this.mostRunning = Math.max(this.mostRunning, this.running.size());
                report.accept(2, () -> TurnState.RUNNING);
                report.accept(this.duration, () -> {
                    this.table.get(offer.flow().lane()).remove(inbox.remove());
                    this.running.remove(receiver);
                    return inbox.isEmpty() ? TurnState.DONE : TurnState.MORE;
                });
            }
        }

    }

    private static <K> Map<K, Long> count(List<World.Row> rows, Function<World.Row, K> key) {
        return rows.stream().collect(Collectors.groupingBy(key, Collectors.counting()));
    }

    @Test
    void groupsShareTheRateEquallyWhateverTheirSizes() {
        World world = new World(new Allowance(0, 50));
        IntStream.range(0, 9).forEach((i) -> world.send("tenant" + i, 200 + 2000 * i));
        world.send("", Priority.NORMAL, 1000, (_) -> "one");
        List<World.Row> started = world.run(22_000);
        assertThat(started).hasSizeBetween(990, 1020);
        assertThat(count(started, World.Row::group).values()).hasSize(10)
            .allMatch((count) -> count >= 95 && count <= 105);
    }

    @ParameterizedTest
    @CsvSource({ "other, NORMAL", "campaign, HIGH", "campaign, LOW" })
    void anotherGroupOrPriorityStartsWithinTwoTurns(String group, Priority priority) {
        World world = new World(new Allowance(0, 20));
        world.send("campaign", 600);
        world.run(5000);
        world.send(group, priority, 1, (_) -> "single");
        assertThat(world.run(115)).map(World.Row::receiver).contains(ChildKey.of("single"));
    }

    @Test
    void aLowerPriorityIsSlowedButNotStarved() {
        World world = new World(new Allowance(1, 0));
        world.send("a", Priority.LOW, 1000, (i) -> "low" + i);
        world.run(2000);
        world.send("a", Priority.NORMAL, 1000, (i) -> "normal" + i);
        world.send("a", Priority.HIGH, 1000, (i) -> "high" + i);
        Map<Priority, Long> counts = count(world.run(30_000).subList(0, 1300), World.Row::priority);
        assertThat(counts.get(Priority.HIGH)).isBetween(898L, 902L);
        assertThat(counts.get(Priority.LOW)).isBetween(99L, 101L);
    }

    @Test
    void whatACappedGroupCannotUseGoesToTheOthers() {
        World world = new World(1, new Allowance(0, 110), new Allowance(0, 11));
        List.of("a", "b", "").forEach((group) -> world.send(group, 2000));
        Map<String, Long> counts = count(world.run(10_000), World.Row::group);
        assertThat(List.of(counts.get("a"), counts.get("b"))).allMatch((count) -> count >= 98 && count <= 104);
        assertThat(counts.get("")).isGreaterThan(790);
    }

    @Test
    void aGroupsConcurrencyCoversAllItsPriorities() {
        World world = new World(1, Allowance.ANY, new Allowance(3, 0));
        Stream.of(Priority.values()).forEach((priority) -> world.send("a", priority, 100, (i) -> priority + "/" + i));
        assertThat(world.run(3000)).hasSize(300);
        assertThat(world.mostRunning).isEqualTo(3);
    }

    @Test
    void onlyHighMessagesUseTheReservedPlaces() {
        Allowance places = new Allowance(5, 0, 2);
        for (World world : List.of(new World(places), new World(1, Allowance.ANY, places))) {
            world.send("a", Priority.LOW, 2000, (i) -> "low" + i);
            world.send("a", Priority.NORMAL, 2000, (i) -> "normal" + i);
            world.run(1000);
            assertThat(world.mostRunning).isEqualTo(3);
            world.send("a", Priority.HIGH, 100, (i) -> "high" + i);
            world.run(1000);
            assertThat(world.mostRunning).isEqualTo(5);
        }
    }

    @Test
    void membersThatDisagreeLeaveOnePlaceUnreserved() {
        assertThat(new Allowance(10, 0, 5).and(new Allowance(3, 0))).isEqualTo(new Allowance(3, 0, 2));
    }

    @Test
    void oneReceiversBacklogHidesNoOtherInItsLane() {
        World world = new World(new Allowance(10, 0));
        world.duration = 60_000;
        world.send("", Priority.NORMAL, 100_000, (_) -> "busy");
        world.run(1);
        world.send("", Priority.NORMAL, 5, (i) -> "other" + i);
        assertThat(world.run(1000)).hasSize(6);
    }

    @ParameterizedTest
    @CsvSource({ "'', 500, false", "'', 1200, false", "'', 1200, true", "tenant, 3000, true" })
    @Tag("variation")
    void aNewReceiverWaitsForOneTurnOfEachOther(String group, int receivers, boolean alternating) {
        World world = new World(new Allowance(0, 100));
        for (int i = 0; i < 15 * receivers; i++) {
            String receiver = "r" + (alternating ? i % receivers : i / 15);
            world.send(group, Priority.NORMAL, 1, (_) -> receiver);
            world.millis++;
        }
        world.run(1000);
        world.send(group, Priority.NORMAL, 1, (_) -> "single");
        assertThat(world.run(200 * receivers).stream().map(World.Row::receiver).toList().indexOf(ChildKey.of("single")))
            .isBetween(0, receivers + 10);
    }

    @Tag("extended")
    @Test
    void aFullQueueHasRoomForTheNewReceiversOfAnotherGroup() {
        World world = new World(new Allowance(1, 0));
        for (int i = 0; i < 3 * LaneWindow.MAX_RECEIVERS; i++) {
            String receiver = "r" + i / 2;
            List.of("a", "b").forEach((group) -> world.send(group, Priority.NORMAL, 1, (_) -> group + receiver));
            world.millis++;
        }
        world.run(2000);
        world.send("small", Priority.NORMAL, 500, (_) -> "busy");
        world.run(2000);
        world.send("small", Priority.NORMAL, 1, (_) -> "single");
        assertThat(world.run(1000)).map(World.Row::receiver).contains(ChildKey.of("single"));
    }

    @Test
    void theRowsThatAreReadFollowTheStarts() {
        World world = new World(new Allowance(0, 5));
        IntStream.range(0, 10_000).forEach((i) -> world.send("tenant" + i, 10));
        world.paused = (_) -> true;
        assertThat(world.run(5000)).isEmpty();
        assertThat(world.rowsRead).isZero();
        world.paused = (_) -> false;
        List<World.Row> started = world.run(60_000);
        assertThat(started).hasSizeGreaterThan(270).map(World.Row::group).doesNotHaveDuplicates();
        assertThat(world.rowsRead).isLessThan(3L * started.size());
    }

    @Test
    void smallGroupsShareTheQueriesOfASlowDatabase() {
        World world = new World(new Allowance(100, 0));
        world.latency = 500;
        List<String> groups = IntStream.range(0, 300).mapToObj((i) -> "tenant" + i).toList();
        groups.forEach((group) -> world.send(group, 1));
        assertThat(world.run(10_000)).map(World.Row::group).containsExactlyElementsOf(groups);
    }

    @Test
    void groupsBeyondTheLimitOfLanesGetTheirTurns() {
        World world = new World(new Allowance(0, 50));
        world.queue = new FairQueue(world.limit, 10, world.now());
        IntStream.range(0, 15).forEach((i) -> world.send("tenant" + i, 300));
        world.sweep();
        List<World.Row> started = world.run(20_000);
        assertThat(count(started, World.Row::group)).hasSize(15);
    }

    @Test
    void pausedLanesLeaveRoomForOthers() {
        World world = new World(new Allowance(0, 50));
        world.queue = new FairQueue(world.limit, 10, world.now());
        world.paused = (flow) -> flow.lane().priority() == Priority.LOW;
        IntStream.range(0, 30).forEach((i) -> world.send("tenant" + i, Priority.LOW, 20, (n) -> i + "/" + n));
        world.send("other", 20);
        world.sweep();
        assertThat(world.run(3000)).hasSize(20);
        world.paused = (_) -> false;
        assertThat(world.run(90_000)).hasSize(600);
    }

    @Test
    void turnsDoNotVisitThePausedGroups() {
        World world = new World(new Allowance(0, 1000));
        IntStream.range(0, 10_000).forEach((i) -> world.send("tenant" + i, 1));
        world.send("other", 500);
        String other = Lane.groupKey("other");
        AtomicInteger checks = new AtomicInteger();
        world.paused = (flow) -> checks.incrementAndGet() > 0 && !flow.lane().groupKey().equals(other);
        assertThat(world.run(1000)).hasSize(500);
        // The pauses are checked four times per second, however many turns there are.
        assertThat(checks).hasValueLessThan(10 * 10_000);
        assertThat(world.queue.hasDueMessages()).isTrue();

        world.paused = (_) -> false;
        assertThat(world.run(300)).isNotEmpty();
        world.run(20_000);
        assertThat(world.started).hasSize(10_500);
    }

    @Test
    void anUnavailableMemberDelaysOnlyItsOwnReceivers() {
        World world = new World(new Allowance(0, 50));
        world.unavailable = (receiver) -> receiver.value().hashCode() % 3 == 0;
        world.send("campaign", 1500);
        assertThat(world.run(15_000)).hasSizeGreaterThan(670)
            .noneMatch((row) -> world.unavailable.test(row.receiver()));
        world.unavailable = (_) -> false;
        world.run(20_000);
        assertThat(world.started).hasSize(1500);
    }

    @Test
    void aLongPostponementEndsOnTimeWithoutPolling() {
        World world = new World(new Allowance(0, 50));
        Lane lane = Lane.of("hub", "mail", Priority.NORMAL, "quiet");
        world.store("quiet", Priority.NORMAL, lane, ChildKey.of("r"), world.millis + 300_000);
        world.queue.written(new Flow("mail", lane), world.millis + 300_000, world.now(), world.millis);
        assertThat(world.run(299_990)).isEmpty();
        assertThat(world.run(100)).hasSize(1);
    }

    @Test
    void messagesThatCannotBeginAreRarelyOfferedAgain() {
        World world = new World(new Allowance(0, 5));
        world.stuck = (receiver) -> receiver.value().startsWith("stuck");
        world.send("stuck", 3000);
        world.sweep();
        world.run(10_000);
        world.offers = 0;
        world.send("other", 100);
        assertThat(world.run(10_000)).hasSizeGreaterThan(44);
        assertThat(world.offers).isLessThan(400);
    }

    @Test
    @Tag("scaled")
    void everyMessageStartsOnceDespiteLostHintsLateCommitsAndNewDispatchers() {
        Seeds.run(10, (seed) -> {
            World world = new World(seed, new Allowance(5, 200), new Allowance(2, 0));
            Random random = new Random(seed);
            world.faults = 0.1;
            world.sweep();
            for (int round = 0; round < 40; round++) {
                String group = List.of("", "a", "b").get(random.nextInt(3));
                Priority priority = Priority.values()[random.nextInt(3)];
                switch (random.nextInt(5)) {
                    case 0 -> world.queue = new FairQueue(world.limit, random.nextInt(3, 20), world.now());
                    case 1 ->
                        world.store(group, priority, Lane.of("hub", "mail", priority, group.isEmpty() ? null : group),
                                ChildKey.of("late"), world.millis + random.nextInt(-900, 3000));
                    case 2 -> world.store("", Priority.NORMAL, Lane.NONE, ChildKey.of("old" + random.nextInt(3)),
                            world.millis);
                    default -> world.send(group, priority, random.nextInt(1, 60), (_) -> "r" + random.nextInt(20));
                }
                world.run(random.nextInt(300));
            }
            world.run(60_000);
            assertThat(world.started).hasSize(world.rows).doesNotHaveDuplicates();
        });
    }

    @Test
    void whileMembersDifferTheStrictestValuesApply() {
        List<Member> members = Stream.of("leaving", "b", "c")
            .map((name) -> new Member(new MemberId(name), name, name)
                .withStatus(name.equals("leaving") ? Member.Status.DRAINING : Member.Status.UP))
            .toList();
        Limit first = new Limit("partner", List.of("mail"), new Allowance(10, 0), Allowance.ANY);
        Limit second = new Limit("partner", List.of("sms"), new Allowance(20, 5), new Allowance(1, 0));
        ClusterLimits limits = ClusterLimits.of(members, Map.of(new MemberId("leaving"), List.of(first),
                new MemberId("b"), List.of(), new MemberId("c"), List.of(second)), List.of());
        assertThat(limits.byType().get("sms"))
            .isEqualTo(new Limit("partner", List.of("mail", "sms"), new Allowance(10, 5), new Allowance(1, 0)));
        assertThat(limits.dispatcher()).isEqualTo(new MemberId("b"));
    }

}
