package io.processhub.benchmarks.cluster;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.peers.PekkoDurableMember;
import io.processhub.benchmarks.report.Report;

/**
 * Measures what active entities cost, and how they affect pauses, crashes, joins and
 * leaves. Their states are in PostgreSQL.
 * <p>
 * The options are {@code strategies} (see {@link Subject#named}), {@code only},
 * {@code heap} per member, and these sizes: {@code members} and {@code heap-entities} for
 * the heap, and {@code entities}, {@code in-use} and ordinary {@code children} for the
 * other phases. A run fails if a healthy member loses its quorum, or a pause makes a call
 * fail.
 */
public final class EntityBenchmark {

    /** The options of {@code entities} and their defaults. */
    public static final Map<String, String> DEFAULTS = defaults("plain-state,pekko-jdbc",
            "heap,idle,first,pause,kill,join,leave", 100_000, 60);

    /** The options of {@code million} and their defaults. */
    public static final Map<String, String> MILLION = defaults("state", "pause,kill,join", 1_000_000, 300);

    /** The options of {@code memory} and their defaults. */
    public static final Map<String, String> MEMORY = Map.of("runs", "1", "only", "durable,in-memory", "entities",
            "6000", "heap", "256m");

    private static final int CALLERS = 64;

    private static final Duration PAUSE = Duration.ofMillis(2500);

    /** How long calls continue after a change, to include its delayed effects. */
    private static final Duration AFTERMATH = Duration.ofSeconds(8);

    private final BenchCluster cluster;

    private final Options options;

    private final Samples samples;

    private final String[] arguments;

    private final boolean hub;

    private interface Step {

        void run() throws IOException;

    }

    private record Outcome(double calls, double failures, double longestMillis) {

        static Outcome of(double[] response) {
            return new Outcome(response[0], response[1], response[2] / 1000);
        }

    }

    private EntityBenchmark(BenchCluster cluster, Postgres database, Options options, Samples samples) {
        this.cluster = cluster;
        this.options = options;
        this.samples = samples;
        this.hub = cluster.subject().isHub();
        this.arguments = this.hub
                ? new String[] { "--benchmark.database=" + database.url(),
                        "--processhub.max-active-entities=" + 3 * samples.children() }
                : new String[] { database.url() };
        if (!this.hub) {
            database.execute(PekkoDurableMember.SCHEMA);
        }
    }

    private static Map<String, String> defaults(String strategies, String only, int entities, int inUse) {
        return Map.of("runs", "1", "strategies", strategies, "only", only, "entities", String.valueOf(entities),
                "in-use", String.valueOf(inUse), "children", "0", "members", "1,2,4", "heap-entities", "20000", "heap",
                "1536m");
    }

    public static void measure(Options options, Report report) throws IOException {
        for (int run = 0; run < options.number("runs"); run++) {
            for (String subject : options.list("strategies")) {
                report.noteLoad();
                if (options.list("only").contains("heap")) {
                    for (int members : options.numbers("members")) {
                        inNewCluster(options, new Samples(report, subject, options.number("heap-entities")), members,
                                (benchmark) -> benchmark::costs);
                    }
                }
                if (!options.text("only").equals("heap")) {
                    inNewCluster(options, new Samples(report, subject, options.number("entities")), 3,
                            (benchmark) -> benchmark::changes);
                }
            }
        }
    }

    /**
     * Write states of 200 KB. All durable ones must be stored, and no acknowledged one
     * may be lost.
     */
    public static void measureMemory(Options options, Report report) throws IOException {
        for (int run = 0; run < options.number("runs"); run++) {
            for (String type : options.list("only")) {
                inNewCluster(options, new Samples(report, "state", options.number("entities")), 3,
                        (benchmark) -> () -> benchmark.largeStates(type));
            }
        }
    }

    private void largeStates(String type) {
        double[] counts = this.cluster.first().numbers("large " + type + " " + this.samples.children());
        String what = "States of 200 KB, " + type;
        this.samples.add(what + ": stored", "", counts[0]);
        this.samples.add(what + ": rejected", "", counts[1]);
        this.samples.add(what + ": heap per member", "MB", sum("heap") / 3e6);
        require(counts[2] == counts[0], what + ": acknowledged states were lost");
        require(counts[1] == 0 || !type.equals("durable"), what + ": writes were rejected");
    }

    private static void inNewCluster(Options options, Samples samples, int members,
            Function<EntityBenchmark, Step> phases) throws IOException {
        Settings settings = new Settings(options.list("only"),
                List.of("-Xmx" + options.text("heap"), "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError"),
                Path.of(options.text("out"), "logs"), 0, 0, 0, 0);
        try (Postgres database = new Postgres();
                BenchCluster cluster = new BenchCluster(settings, Subject.named(samples.subject()))) {
            EntityBenchmark benchmark = new EntityBenchmark(cluster, database, options, samples);
            cluster.add(members, benchmark.arguments);
            phases.apply(benchmark).run();
        }
        catch (IllegalStateException ex) {
            samples.report().fail(samples.subject(), ex);
        }
    }

    /**
     * Earlier entities pay the fixed costs, such as loaded classes and ranges or shards.
     */
    private void costs() {
        int count = this.samples.children();
        String members = ", cluster of " + this.cluster.members().size();
        visit(count, count / 2, CALLERS);
        long heap = sum("heap");
        long before = bytes();
        visit(0, count, CALLERS);
        long activated = bytes();
        this.samples.add("Heap per active entity" + members, "bytes", (sum("heap") - heap) / (double) count);
        long between = bytes();
        requireActive(count);
        if (this.hub && this.cluster.members().size() > 1) {
            this.samples.add("Sent per activation" + members, "bytes", (activated - before) / (double) count);
            this.samples.add("Sent per write" + members, "bytes", (bytes() - between) / (double) count);
        }
    }

    private void changes() throws IOException {
        int count = this.samples.children();
        phase("idle", () -> idle("Idle without entities"));
        populate(count);
        phase("idle", () -> idle("Idle"));
        phase("first", () -> {
            long began = MemberProcess.now();
            visit(count, 500, 1);
            this.samples.millis("First call to a new ID, mean", (MemberProcess.now() - began) / 500);
        });
        if (this.hub) {
            phase("pause", this::pause);
            phase("kill", this::kill);
        }
        if (selected("join") && this.cluster.members().size() == 3) {
            // Every subject grows from two members to three.
            stop(this.cluster.members().removeLast());
        }
        phase("join", () -> {
            underCalls("Join", this.cluster.members(), this::join);
            this.cluster.awaitMembers();
        });
        phase("leave", () -> {
            visit(0, count, CALLERS);
            MemberProcess leaver = this.cluster.members().removeLast();
            underCalls("Graceful stop", this.cluster.members(),
                    () -> this.samples.millis("Graceful stop: process exited", stop(leaver)));
        });
    }

    private void populate(int count) {
        long began = MemberProcess.now();
        long cpu = this.cluster.cpu();
        long losses = losses(this.cluster.members());
        if (this.hub && this.options.number("children") > 0) {
            this.cluster.first().ask("start 0 " + this.options.number("children") + " resident");
        }
        Outcome outcome = visit(0, count, CALLERS);
        long micros = MemberProcess.now() - began;
        this.samples.add("Activation: rate", "/s", count * 1e6 / micros);
        this.samples.add("Activation: CPU", "% of a core", (this.cluster.cpu() - cpu) / 10.0 / micros);
        report("Activation", outcome, sum("activations"), losses(this.cluster.members()) - losses);
        requireActive(Math.min(count, 1000));
    }

    /** Call the least recently used entities, which would have been passivated first. */
    private void requireActive(int count) {
        long before = sum("activations");
        visit(0, count, CALLERS);
        long again = sum("activations") - before;
        require(again == 0, again + " of " + count + " entities were no longer active");
    }

    private void idle(String what) {
        this.cluster.awaitIdle();
        IdleCpu.measure(this.cluster, this.samples, what);
    }

    private void pause() throws IOException {
        MemberProcess sleeper = this.cluster.members().getLast();
        long before = bytes();
        Outcome outcome = underCalls("Pause of 2.5 s", this.cluster.members().subList(0, 2), () -> {
            sleeper.signal("STOP");
            LockSupport.parkNanos(PAUSE.toNanos());
            sleeper.signal("CONT");
        });
        this.samples.add("Pause of 2.5 s: sent, including the calls", "MB", (bytes() - before) / 1e6);
        require(outcome.failures() == 0, "Calls failed because of a pause");
    }

    private void kill() throws IOException {
        MemberProcess victim = this.cluster.members().removeLast();
        underCalls("Kill", this.cluster.members(), victim::end);
    }

    private void join() throws IOException {
        long began = MemberProcess.now();
        MemberProcess joining = this.cluster.launch(this.arguments);
        joining.awaitReady();
        while (joining.ask("activations").equals("0")) {
            if (MemberProcess.now() - began > 120_000_000) {
                throw new IllegalStateException("No entity moved to the new member within two minutes");
            }
            LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
        }
        this.samples.millis("Join: from launch to the first entity", MemberProcess.now() - began);
        this.cluster.members().add(joining);
    }

    private static long stop(MemberProcess member) throws IOException {
        long began = member.signal("TERM");
        member.awaitEnd();
        return MemberProcess.now() - began;
    }

    private Outcome underCalls(String what, List<MemberProcess> healthy, Step change) throws IOException {
        long activations = sum("activations");
        long losses = losses(healthy);
        this.cluster.first().ask("load " + this.options.number("in-use"));
        LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
        change.run();
        LockSupport.parkNanos(AFTERMATH.toNanos());
        Outcome outcome = Outcome.of(this.cluster.first().numbers("unload"));
        report(what, outcome, sum("activations") - activations, losses(healthy) - losses);
        return outcome;
    }

    private void report(String what, Outcome outcome, long activations, long losses) {
        this.samples.add(what + ": calls", "", outcome.calls());
        this.samples.add(what + ": failed calls", "", outcome.failures());
        this.samples.add(what + ": longest wait for an answer", "ms", outcome.longestMillis());
        this.samples.add(what + ": activations", "", (double) activations);
        if (this.hub) {
            this.samples.add(what + ": quorum losses of healthy members", "", (double) losses);
            require(losses == 0, what + ": a healthy member lost its quorum");
        }
    }

    private void require(boolean condition, String failure) {
        if (!condition) {
            this.samples.report().fail(this.samples.subject(), new IllegalStateException(failure));
        }
    }

    private boolean selected(String phase) {
        return this.options.list("only").contains(phase);
    }

    private void phase(String name, Step step) throws IOException {
        if (selected(name)) {
            step.run();
        }
    }

    private Outcome visit(int first, int count, int callers) {
        return Outcome.of(this.cluster.first().numbers("visit " + first + " " + count + " " + callers));
    }

    private long losses(List<MemberProcess> members) {
        return this.hub ? members.stream().mapToLong((member) -> Long.parseLong(member.ask("quorum-losses"))).sum() : 0;
    }

    private long bytes() {
        return this.hub ? sum("bytes") : 0;
    }

    private long sum(String command) {
        return this.cluster.all(command).stream().mapToLong(Long::parseLong).sum();
    }

}
