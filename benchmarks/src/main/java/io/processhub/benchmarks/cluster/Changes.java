package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Measures how children are affected when members join, leave or crash. */
final class Changes {

    static final String DOWNTIME = "downtime of a moved child";

    private static final Duration FIRST_MOVE = Duration.ofSeconds(15);

    private static final long POLL_NANOS = 10_000_000;

    private final BenchCluster cluster;

    private final Samples samples;

    Changes(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    /** When a child last started and stopped, on any member. */
    private record Times(long begin, long end) {

        Times and(Times other) {
            return new Times(Math.max(this.begin, other.begin()), Math.max(this.end, other.end()));
        }

    }

    /**
     * Repeatedly kill one of three members and start a replacement.
     * @param age the age of the first member to kill, with 0 as the oldest
     */
    void kills(int age) {
        for (int i = 0; i <= this.cluster.settings().repeats(); i++) {
            int victim = victim(age + i, i == 0);
            String when = (i == 0) ? "first" : "later";
            this.cluster.awaitSettled(this.samples.children());
            this.cluster.inTurn(() -> kill(victim, when));
            this.cluster.inTurn(() -> join("join of a third"));
        }
    }

    /**
     * Choose the member to kill. Hubs lose members of the same age, to be comparable,
     * because more has to be taken over from the oldest. Ignite and Pekko lose the member
     * with the most children after the first kill, because a new member may have none.
     */
    private int victim(int age, boolean first) {
        if (this.cluster.subject().isHub()) {
            return this.cluster.all("age").indexOf(String.valueOf(age % 3));
        }
        return first ? age % 3 : fullest();
    }

    private int fullest() {
        List<Long> children = this.cluster.all("summary")
            .stream()
            .map((summary) -> Long.valueOf(summary.split(" ")[0]))
            .toList();
        return children.indexOf(Collections.max(children));
    }

    /**
     * Kill a member of an idle cluster with SIGKILL and wait until its children run
     * elsewhere.
     */
    void kill(int index, String when) {
        int children = this.samples.children();
        this.cluster.awaitIdle();
        MemberProcess victim = this.cluster.members().remove(index);
        long cpu = this.cluster.cpu();
        long killed = victim.kill();
        long lastBegin = Summary.awaitRunning(this.cluster, children).lastBegin();
        String what = "kill -9 of one of three, " + when + ": ";
        this.samples.millis(what + "all run again", lastBegin - killed);
        this.samples.millis(what + "CPU time of the others", (this.cluster.cpu() - cpu) / 1000);
        this.samples.millis(what + DOWNTIME,
                times(killed).filter((child) -> child.begin() >= killed)
                    .mapToDouble((child) -> child.begin() - killed)
                    .toArray());
        if (this.cluster.subject().isHub()) {
            this.samples.millis(what + "seen by all", latest(this.cluster.all("changed")) - killed);
            this.cluster.all("registered " + children + " " + victim.id());
        }
        victim.end();
    }

    private static long latest(List<String> times) {
        return times.stream().mapToLong(Long::parseLong).max().orElseThrow();
    }

    /** Add a fourth member and then shut it down gracefully. */
    void joinAndLeave() {
        this.cluster.awaitSettled(this.samples.children());
        this.cluster.inTurn(() -> join("join of a fourth"));
        this.cluster.inTurn(() -> leave(this.cluster.members().getLast()));
    }

    private void join(String what) throws IOException {
        int children = this.samples.children();
        this.cluster.awaitIdle();
        long launched = MemberProcess.now();
        MemberProcess newcomer = this.cluster.launch();
        this.cluster.members().add(newcomer);
        newcomer.awaitReady();
        awaitFirstMove(newcomer);
        // Checking the membership sends requests, so it must not overlap the moves.
        this.cluster.awaitSettled(children);
        this.cluster.awaitMembers();
        long joined = this.cluster.all("changed")
            .stream()
            .mapToLong(Long::parseLong)
            .filter((changed) -> changed > launched)
            .min()
            .orElseThrow();
        Summary summary = this.cluster.awaitSettled(children);
        lastMoved(what + ": last child moved", summary, joined);
        double[] downtimes = downtimes(joined);
        this.samples.add(what + ": moved", "% of the children", 100.0 * downtimes.length / children);
        this.samples.add(what + ": moved between existing members", "% of the children",
                100.0 * begunElsewhere(newcomer, joined) / children);
        this.samples.millis(what + ": " + DOWNTIME, downtimes);
    }

    /**
     * Wait for the first move, with a timeout: other systems rebalance periodically or
     * never.
     */
    private static void awaitFirstMove(MemberProcess newcomer) {
        long end = System.nanoTime() + FIRST_MOVE.toNanos();
        while (newcomer.ask("summary").startsWith("0 ") && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private long begunElsewhere(MemberProcess newcomer, long since) {
        return this.cluster.members()
            .stream()
            .filter((member) -> member != newcomer)
            .flatMap((member) -> Arrays.stream(member.ask("since " + since).split(" ")))
            .filter((text) -> !text.isEmpty() && Long.parseLong(text.split(":")[1]) >= since)
            .count();
    }

    /** Record the time of the last move, if any. Some systems move no children. */
    private void lastMoved(String what, Summary summary, long since) {
        if (summary.lastBegin() >= since) {
            this.samples.millis(what, summary.lastBegin() - since);
        }
    }

    private void leave(MemberProcess leaver) {
        this.cluster.awaitIdle();
        String[] times = leaver.ask("leave").split(" ");
        long began = Long.parseLong(times[0]);
        Summary summary = this.cluster.awaitSettled(this.samples.children());
        lastMoved("graceful leave of the fourth: last child moved", summary, began);
        this.samples.millis("graceful leave of the fourth: shutdown complete", Long.parseLong(times[1]) - began);
        this.samples.millis("graceful leave of the fourth: " + DOWNTIME, downtimes(began));
        this.cluster.members().remove(leaver);
        leaver.end();
    }

    /**
     * Return the microseconds between each moved child's stop and its next start. A value
     * is negative if the two instances overlapped.
     */
    private double[] downtimes(long since) {
        return times(since).filter((child) -> child.begin() >= since && child.end() >= since)
            .mapToDouble((child) -> child.begin() - child.end())
            .toArray();
    }

    private Stream<Times> times(long since) {
        Map<String, Times> times = new HashMap<>();
        for (String answer : this.cluster.all("since " + since)) {
            Arrays.stream(answer.split(" ")).filter((text) -> !text.isEmpty()).forEach((text) -> {
                String[] parts = text.split(":");
                times.merge(parts[0], new Times(Long.parseLong(parts[1]), Long.parseLong(parts[2])), Times::and);
            });
        }
        return times.values().stream();
    }

}
