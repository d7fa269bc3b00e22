package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/** Members that come and go while children run, and what the children notice of it. */
final class Changes {

    private static final Duration FIRST_MOVE = Duration.ofSeconds(15);

    private static final long LOOK_NANOS = 10_000_000;

    private final BenchCluster cluster;

    private final Samples samples;

    Changes(BenchCluster cluster, Samples samples) {
        this.cluster = cluster;
        this.samples = samples;
    }

    /** When a child last began and ended, on any of some members. */
    private record Times(long begin, long end) {

        Times and(Times other) {
            return new Times(Math.max(this.begin, other.begin()), Math.max(this.end, other.end()));
        }

    }

    /**
     * Kills one of three, and later others; each time another one joins in its place.
     * @param age of the first one, 0 for the eldest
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
     * Hubs that are compared lose members of the same age, as the eldest has more to be
     * taken over. Some peers give a newcomer nothing.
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
     * Ends a member of a quiet cluster as kill -9 does, and waits until its children run
     * elsewhere.
     */
    private void kill(int index, String when) {
        int children = this.samples.children();
        this.cluster.awaitIdle();
        MemberProcess victim = this.cluster.members().remove(index);
        long cpu = this.cluster.cpu();
        long killed = victim.kill();
        boolean isHub = this.cluster.subject().isHub();
        if (isHub) {
            this.cluster.members().forEach((member) -> member.send("registered " + children + " " + victim.id()));
        }
        long registered = isHub ? this.cluster.latestAnswer() : 0;
        long lastBegin = Summary.awaitRunning(this.cluster, children).lastBegin();
        String what = "kill -9 of one of three, " + when + ": ";
        this.samples.millis(what + "all run again", lastBegin - killed);
        this.samples.millis(what + "processor time of the others", (this.cluster.cpu() - cpu) / 1000);
        if (isHub) {
            this.samples.millis(what + "seen by all", latest(this.cluster.all("changed")) - killed);
            this.samples.millis(what + "registered on every member", registered - killed);
        }
        victim.end();
    }

    private static long latest(List<String> times) {
        return times.stream().mapToLong(Long::parseLong).max().orElseThrow();
    }

    /** Lets a fourth member join, and leave in order. */
    void joinAndLeave() {
        this.cluster.awaitSettled(this.samples.children());
        this.cluster.inTurn(() -> join("join of a fourth"));
        this.cluster.inTurn(() -> leave(this.cluster.members().getLast()));
    }

    private void join(String what) throws IOException {
        int children = this.samples.children();
        long launched = MemberProcess.now();
        MemberProcess newcomer = this.cluster.launch();
        this.cluster.members().add(newcomer);
        newcomer.awaitReady();
        this.cluster.awaitMembers();
        long joined = this.cluster.all("changed")
            .stream()
            .mapToLong(Long::parseLong)
            .filter((changed) -> changed > launched)
            .min()
            .orElseThrow();
        awaitFirstMove(newcomer);
        Summary summary = this.cluster.awaitSettled(children);
        lastMoved(what + ": last child moved", summary, joined);
        double[] pauses = pauses(joined);
        this.samples.add(what + ": moved", "% of the children", 100.0 * pauses.length / children);
        this.samples.add(what + ": moved, but not to it", "% of the children",
                100.0 * begunElsewhere(newcomer, joined) / children);
        this.samples.millis(what + ": pause of a child", pauses);
    }

    /** Some peers look for a better place only now and then, some never. */
    private static void awaitFirstMove(MemberProcess newcomer) {
        long end = System.nanoTime() + FIRST_MOVE.toNanos();
        while (newcomer.ask("summary").startsWith("0 ") && System.nanoTime() - end < 0) {
            LockSupport.parkNanos(LOOK_NANOS);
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

    /** Some peers move nothing. */
    private void lastMoved(String what, Summary summary, long since) {
        if (summary.lastBegin() >= since) {
            this.samples.millis(what, summary.lastBegin() - since);
        }
    }

    private void leave(MemberProcess leaver) {
        String[] times = leaver.ask("leave").split(" ");
        long began = Long.parseLong(times[0]);
        Summary summary = this.cluster.awaitSettled(this.samples.children());
        lastMoved("graceful leave of the fourth: last child moved", summary, began);
        this.samples.millis("graceful leave of the fourth: ended", Long.parseLong(times[1]) - began);
        this.samples.millis("graceful leave of the fourth: pause of a child", pauses(began));
        this.cluster.members().remove(leaver);
        leaver.end();
    }

    /**
     * Microseconds between the end of a child and its new begin; less than none if they
     * overlap.
     */
    private double[] pauses(long since) {
        Map<String, Times> times = new HashMap<>();
        for (String answer : this.cluster.all("since " + since)) {
            Arrays.stream(answer.split(" ")).filter((text) -> !text.isEmpty()).forEach((text) -> {
                String[] parts = text.split(":");
                times.merge(parts[0], new Times(Long.parseLong(parts[1]), Long.parseLong(parts[2])), Times::and);
            });
        }
        return times.values()
            .stream()
            .filter((child) -> child.begin() >= since && child.end() >= since)
            .mapToDouble((child) -> child.begin() - child.end())
            .toArray();
    }

}
