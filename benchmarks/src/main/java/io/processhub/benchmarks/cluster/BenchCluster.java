package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

import io.processhub.internal.spring.test.FreePorts;

/** A cluster of member JVMs on the loopback interface. */
final class BenchCluster implements AutoCloseable {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

    private static final Duration SETTLED = Duration.ofMillis(1500);

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(10);

    private static final AtomicInteger CLUSTERS = new AtomicInteger();

    private final List<MemberProcess> members = new ArrayList<>();

    private final Settings settings;

    private final Subject subject;

    private final Turns turns;

    private final String name;

    private final int port = FreePorts.first(20);

    private final List<MemberProcess> launched = new ArrayList<>();

    BenchCluster(Settings settings, Subject subject) {
        this(settings, subject, Turns.of(1).getFirst());
    }

    BenchCluster(Settings settings, Subject subject, Turns turns) {
        this.settings = settings;
        this.subject = subject;
        this.turns = turns;
        this.name = "bench-" + ProcessHandle.current().pid() + "-" + CLUSTERS.incrementAndGet();
    }

    /** Start members concurrently and return their startup times in microseconds. */
    List<Long> add(int count, String... more) throws IOException {
        List<MemberProcess> added = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            added.add(launch(more));
        }
        return add(added);
    }

    /** Wait for launched members and return their startup times in microseconds. */
    List<Long> add(List<MemberProcess> added) {
        this.members.addAll(added);
        List<Long> micros = added.stream().map(MemberProcess::awaitReady).toList();
        awaitMembers();
        return micros;
    }

    /** Start a member without adding it to {@link #members()}. */
    MemberProcess launch(String... more) throws IOException {
        return launchWith(
                Subject.isCached(this.subject.name()) ? AotCaches.flags(this.settings, this.subject) : List.of(), more);
    }

    /** Like {@link #launch}, with the given JVM flags instead of those for a cache. */
    MemberProcess launchWith(List<String> flags, String... more) throws IOException {
        int number = this.launched.size();
        Files.createDirectories(this.settings.logs());
        List<String> arguments = new ArrayList<>(this.subject.arguments(this.name, this.port, number));
        arguments.addAll(List.of(more));
        List<String> jvm = new ArrayList<>(this.settings.jvm());
        jvm.addAll(this.subject.jvm());
        jvm.addAll(flags);
        MemberProcess member = MemberProcess.launch(jvm, this.subject, arguments,
                this.settings.logs().resolve(this.name + "-" + number + ".log"));
        this.launched.add(member);
        return member;
    }

    /**
     * Run a step in this cluster's turn. The turn lasts until the members are idle, so
     * that their JIT compilation does not take CPU time from the next cluster.
     */
    void inTurn(Turns.Step step) {
        if (!this.turns.areShared()) {
            this.turns.take(step);
            return;
        }
        awaitIdle();
        this.turns.take(() -> {
            step.run();
            awaitIdle();
        });
    }

    /**
     * Return the turns, for steps that are too short and frequent to wait for the JIT.
     */
    Turns turns() {
        return this.turns;
    }

    /** Wait until the members see each other and may run children. */
    void awaitMembers() {
        all("members " + this.members.size());
    }

    Settings settings() {
        return this.settings;
    }

    Subject subject() {
        return this.subject;
    }

    List<MemberProcess> members() {
        return this.members;
    }

    MemberProcess first() {
        return this.members.getFirst();
    }

    /** Send a command to all members and collect their responses. */
    List<String> all(String command) {
        this.members.forEach((member) -> member.send(command));
        return this.members.stream().map(MemberProcess::receive).toList();
    }

    /** Wait until all children are running and none has moved for a while. */
    Summary awaitSettled(int children) {
        Summary before = Summary.awaitRunning(this, children);
        LockSupport.parkNanos(SETTLED.toNanos());
        Summary now = Summary.awaitRunning(this, children);
        return now.equals(before) ? now : awaitSettled(children);
    }

    /**
     * Wait up to ten seconds for the members' CPU usage to drop. JIT compilation and
     * garbage collection continue for a while after heavy activity.
     */
    void awaitIdle() {
        long end = System.nanoTime() + IDLE_TIMEOUT.toNanos();
        long last = cpu();
        long used = Long.MAX_VALUE;
        while (used > POLL_INTERVAL.toNanos() / 5 && System.nanoTime() < end) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
            long now = cpu();
            used = now - last;
            last = now;
        }
    }

    /** Return the total CPU time of all members in nanoseconds. */
    long cpu() {
        return all("cpu").stream().mapToLong(Long::parseLong).sum();
    }

    @Override
    public void close() {
        this.launched.forEach(MemberProcess::end);
    }

}
