package io.processhub.sample;

import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.sample.Links.BlockMode;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs a series of faults and verifies that the members' logs, at the default levels,
 * show what happened, when, and to which children. The injected faults are printed for
 * comparison.
 */
@Tag("actuator")
@Tag("quorum")
@Tag("long")
class IncidentIT {

    private static final String HUB = "/actuator/processhub/uptime-monitor/";

    /** Matches the log messages that list children that have moved or resumed. */
    private static final Pattern RUNNING = Pattern
        .compile("Children (?:moved from|are running again on) .*: \\d+ \\[(.*)]");

    private static final Pattern TIME = Pattern.compile("\\d{4}-\\S+T\\S+");

    private Instant since = Instant.EPOCH;

    /** A child that fails on every member. */
    @HubProcess("order-import")
    static class OrderImport implements ChildProcess<@Nullable Void> {

        @Override
        public void run(ChildContext<@Nullable Void> child) {
            throw new IllegalStateException("there is no table ORDERS");
        }

    }

    @Test
    @Timeout(value = 10, unit = TimeUnit.MINUTES)
    void logsShowWhatHappenedWhenAndToWhichChildren() throws Exception {
        try (Net net = Net.createOrSkip(FaultCluster.SIZE);
                FaultCluster cluster = new FaultCluster(net, "majority-quorum", "--processhub.restart.max-restarts=2",
                        "--processhub.restart.within=10m", "--spring.main.sources=" + OrderImport.class.getName())) {
            cluster.start();
            Trial trial = new Trial(cluster);
            kill(trial);
            split(trial);
            park(trial);
            drain(trial);
            reset(trial);
            assertThat(cluster.log()).noneMatch((line) -> line.contains("No member responds on port"));
            assertThat(cluster.errors()).isZero();
        }
    }

    private void kill(Trial trial) throws Exception {
        String killed = id(trial, 2);
        Set<String> its = callsOf(trial, List.of(killed));
        begin("kill -9 of " + killed);
        trial.kill(List.of(2));
        awaitLine(trial, "Member " + killed + " was lost");
        awaitRunning(trial, its);
        begin("start of a replacement member");
        trial.replace(List.of(2));
        awaitLine(trial, "Member " + id(trial, 2) + " joined");
        trial.cluster.awaitHealthy();
    }

    private void split(Trial trial) throws Exception {
        List<String> fewer = List.of(id(trial, 3), id(trial, 4));
        Set<String> its = callsOf(trial, fewer);
        begin("network partition that isolates " + fewer);
        trial.split(BlockMode.DROP, List.of(List.of(0, 1, 2), List.of(3, 4)));
        awaitLine(trial, "Quorum lost: ");
        fewer.forEach((member) -> awaitLine(trial, "Member " + member + " was lost"));
        awaitRunning(trial, its);
        begin("end of the partition");
        trial.heal();
        awaitLine(trial, ": Quorum reached: ");
        trial.cluster.awaitHealthy();
    }

    private void park(Trial trial) {
        begin("start of a child that fails");
        ask(trial, 0, "start", "{\"id\": \"orders\", \"type\": \"order-import\"}");
        awaitLine(trial, "Child orders is parked");
    }

    private void drain(Trial trial) {
        String drained = id(trial, 1);
        Set<String> its = callsOf(trial, List.of(drained));
        begin("drain of " + drained);
        ask(trial, 0, "drain", "{\"member\": \"" + drained + "\"}");
        awaitLine(trial, "drain " + drained + " from endpoint user anonymous");
        awaitLine(trial, "Member " + drained + " left");
        awaitLine(trial, "Drained this member");
        awaitRunning(trial, its);
    }

    /**
     * Kill so many members that the rest must wait for an operator to reset the cluster
     * size.
     */
    private void reset(Trial trial) throws Exception {
        begin("kill -9 of " + id(trial, 0) + " and " + id(trial, 2));
        trial.kill(List.of(0, 2));
        awaitLine(trial, "Quorum lost: ");
        begin("reset of the cluster size to two");
        ask(trial, 3, "reset-cluster-size", "{\"members\": 2}");
        awaitLine(trial, "reset the cluster size to 2 from endpoint user anonymous");
        awaitRunning(trial, trial.cluster.monitors);
    }

    private void begin(String what) {
        this.since = Instant.now();
        System.out.println(this.since + " " + what);
    }

    private static void ask(Trial trial, int age, String operation, String body) {
        Api.Response answer = member(trial, age).api().post(HUB + operation, "application/json", body);
        assertThat(answer.status()).as(answer.text()).isBetween(200, 299);
    }

    private static SampleCluster.Node member(Trial trial, int age) {
        return trial.cluster.node(trial.places(List.of(age)).getFirst());
    }

    private static String id(Trial trial, int age) {
        return member(trial, age).id();
    }

    private static Set<String> callsOf(Trial trial, List<String> members) {
        Calls calls = trial.cluster.recentCalls();
        return members.stream().flatMap((id) -> calls.calledBy(id).stream()).collect(Collectors.toSet());
    }

    private void awaitLine(Trial trial, String text) {
        await().untilAsserted(() -> assertThat(recentLogLines(trial)).anyMatch((line) -> line.contains(text)));
    }

    private void awaitRunning(Trial trial, Set<String> children) {
        await().untilAsserted(() -> assertThat(recentLogLines(trial).map(RUNNING::matcher)
            .filter(Matcher::find)
            .flatMap((line) -> Stream.of(line.group(1).split(", ")))).containsAll(children));
    }

    /** Return the log lines written since the current step began. */
    private Stream<String> recentLogLines(Trial trial) {
        return trial.cluster.log().filter((line) -> {
            Matcher time = TIME.matcher(line);
            return time.lookingAt() && !OffsetDateTime.parse(time.group()).toInstant().isBefore(this.since);
        });
    }

}
