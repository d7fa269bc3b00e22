package io.processhub.benchmarks.member;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ProcessHubOperations;
import io.processhub.StartOptions;

/** The console commands of a ProcessHub member. */
public final class MemberCommands {

    private static final long POLL_NANOS = Duration.ofMillis(1).toNanos();

    /** A slower poll interval, because checking partition safety calls every member. */
    private static final long SLOW_POLL_NANOS = Duration.ofMillis(100).toNanos();

    private static final Duration TIMEOUT = Duration.ofMinutes(10);

    private final ProcessHubOperations hub;

    private final HazelcastInstance hazelcast;

    public MemberCommands(ProcessHubOperations hub, HazelcastInstance hazelcast) {
        this.hub = hub;
        this.hazelcast = hazelcast;
    }

    public void offer(Console console) {
        console.on("id", (_) -> this.hub.localMember().id().value())
            .on("age", (_) -> age())
            .on("members", (words) -> awaitMembers(number(words, 0)))
            .on("start", (words) -> start(number(words, 0), number(words, 1), words.get(2), perCall(words, 3)))
            .on("stop", (words) -> stop(number(words, 0), number(words, 1), perCall(words, 2)))
            .on("single", (words) -> single(number(words, 0)))
            .on("registered", (words) -> awaitRunning(number(words, 0), words.get(1)))
            .on("unregistered", (words) -> awaitEach(number(words, 0), (i) -> this.hub.find("c" + i).isEmpty()))
            .on("moves", (_) -> StatefulChild.moves())
            .on("work", (words) -> WorkingChild.since(Long.parseLong(words.getFirst())));
    }

    private static int number(List<String> words, int index) {
        return Integer.parseInt(words.get(index));
    }

    /** Return the batch size argument, which defaults to all children in one call. */
    private static int perCall(List<String> words, int index) {
        return (words.size() > index) ? number(words, index) : Integer.MAX_VALUE;
    }

    /** Return the number of members that are older than this one. */
    private int age() {
        return List.copyOf(this.hazelcast.getCluster().getMembers())
            .indexOf(this.hazelcast.getCluster().getLocalMember());
    }

    private long awaitMembers(int count) {
        return await(SLOW_POLL_NANOS, () -> this.hub.members().size() == count && !this.hub.isPartitioned()
                && this.hazelcast.getPartitionService().isClusterSafe());
    }

    /** Start children and return when the first call began and the last call returned. */
    private String start(int first, int count, String type, int perCall) {
        List<ChildSpec> specs = IntStream.range(first, first + count)
            .mapToObj((i) -> ChildSpec.of("c" + i, type, null))
            .toList();
        long began = Journal.now();
        parts(specs, perCall)
            .forEach((part) -> this.hub.startAll(part, StartOptions.defaults().timeout(TIMEOUT)).join().orThrow());
        return began + " " + Journal.now();
    }

    private static <T> Stream<List<T>> parts(List<T> all, int size) {
        return IntStream.range(0, Math.ceilDiv(all.size(), size))
            .mapToObj((i) -> all.subList(i * size, (int) Math.min(all.size(), (i + 1L) * size)));
    }

    private String stop(int first, int count, int perCall) {
        List<String> ids = IntStream.range(first, first + count).mapToObj((i) -> "c" + i).toList();
        long began = Journal.now();
        parts(ids, perCall).forEach((part) -> this.hub.stopAll(part).join().orThrow());
        return began + " " + Journal.now();
    }

    /**
     * Start children one at a time and return the duration of each start in nanoseconds.
     */
    private String single(int count) {
        List<String> ids = IntStream.range(0, count).mapToObj((i) -> "s" + i).toList();
        List<Long> nanos = new ArrayList<>();
        for (String id : ids) {
            long began = System.nanoTime();
            this.hub.start(ChildSpec.of(id, "idle", null)).join().orThrow();
            nanos.add(System.nanoTime() - began);
        }
        this.hub.stopAll(ids).join().orThrow();
        return nanos.stream().map(String::valueOf).collect(Collectors.joining(" "));
    }

    /**
     * Return when this member's view first showed all children running, none of them on
     * the given member.
     */
    private long awaitRunning(int count, String notOn) {
        Predicate<Claim> isRunning = (claim) -> claim.state() == Claim.State.RUNNING
                && !claim.member().value().equals(notOn);
        return awaitEach(count, (i) -> this.hub.activeReplica("c" + i).filter(isRunning).isPresent());
    }

    /**
     * Wait for a condition on each child, without rechecking children that have met it.
     */
    private static long awaitEach(int count, IntPredicate condition) {
        int[] next = { 0 };
        return await(POLL_NANOS, () -> {
            while (next[0] < count && condition.test(next[0])) {
                next[0]++;
            }
            return next[0] == count;
        });
    }

    /**
     * Wait for a condition and return when it was met, accurate to about one poll
     * interval.
     */
    private static long await(long lookNanos, BooleanSupplier condition) {
        long end = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() - end > 0) {
                throw new IllegalStateException("Condition not met within " + TIMEOUT);
            }
            LockSupport.parkNanos(lookNanos);
        }
        return Journal.now();
    }

}
