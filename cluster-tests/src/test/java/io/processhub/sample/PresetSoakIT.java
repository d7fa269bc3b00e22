package io.processhub.sample;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;

import io.processhub.sample.Platform.Disturbance;
import io.processhub.sample.Platform.Instance;
import io.processhub.sample.TenantLoad.Mix;
import io.processhub.support.Timings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import org.springframework.boot.convert.DurationStyle;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Disturbs three members with the database preset, on half a core each, in a random
 * order. {@code -Dsoak.duration} (default: {@code 1h}) and {@code -Dsoak.seed} select the
 * run.
 */
@Tag("quorum")
@Tag("handover")
@Tag("root")
@Tag("long")
class PresetSoakIT {

    private static final Duration DURATION = DurationStyle.detectAndParse(System.getProperty("soak.duration", "1h"));

    private static final int MEMBERS = 3;

    private final Random random = new Random(Long.getLong("soak.seed", 1));

    private final List<String> violations = new ArrayList<>();

    private int disturbances;

    private long slowestMillis;

    @Test
    @Timeout(value = 7, unit = TimeUnit.DAYS)
    void noCallFailsAndOnlyMovesRestartAChild() throws Exception {
        try (TenantDeployment platform = new TenantDeployment("soak", 2 * MEMBERS);
                SynchronousStandby standby = new SynchronousStandby(platform.postgres)) {
            platform.limitCpu(0.5);
            platform.deploy(MEMBERS);
            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            // The children can still be moving to the member that became ready last.
            check(platform, "start of all ranges", true, platform::startAllRanges);
            long end = System.nanoTime() + DURATION.toNanos();
            while (System.nanoTime() - end < 0) {
                disturb(platform, standby);
                Trial.hold(Duration.ofMillis(this.random.nextInt(3000)));
                replaceExitedWorkers(platform);
            }
        }
        System.out.printf("%d disturbances, %d violations%n", this.disturbances, this.violations.size());
        Timings.report("soak: slowest call", Duration.ofMillis(this.slowestMillis), TenantLoad.DEFAULT_TIMEOUT);
        assertThat(this.violations).isEmpty();
    }

    private void disturb(TenantDeployment platform, SynchronousStandby standby) {
        Instance worker = platform.workers.get(this.random.nextInt(MEMBERS) % platform.workers.size());
        Duration time = Duration.ofMillis(this.random.nextInt(500, 7501));
        String target = " of instance " + worker.place() + " for " + time.toMillis() + " ms";
        switch (this.random.nextInt(8)) {
            case 0, 1, 2 -> check(platform, "pause" + target, false, () -> platform.pause(worker, time));
            case 3, 4, 5 -> check(platform, "network drop" + target, false, () -> platform.isolate(worker, time));
            case 6 -> check(platform, "commits of 1 to 3 s for 15 s", false,
                    () -> standby.slowCommits(Duration.ofSeconds(15), this.random));
            default -> check(platform, "replacement of instance " + platform.workers.getFirst().place(), true,
                    platform::replaceOldest);
        }
    }

    /**
     * Restore the size of the cluster after a violation, so that the run can continue.
     */
    private void replaceExitedWorkers(TenantDeployment platform) {
        for (Instance worker : List.copyOf(platform.workers)) {
            if (!worker.jvm().isAlive()) {
                report(worker.jvm().ending());
                platform.kill(worker);
            }
        }
        if (platform.workers.size() < MEMBERS) {
            check(platform, "replacement of exited members", true,
                    () -> platform.deploy(MEMBERS - platform.workers.size()));
        }
    }

    private void check(TenantDeployment platform, String title, boolean mayMove, Disturbance disturbance) {
        String numbered = "#" + ++this.disturbances + " " + title;
        try {
            Outcome outcome = platform.measure(numbered, disturbance);
            this.slowestMillis = Math.max(this.slowestMillis, outcome.slowestCall().toMillis());
            Verdict verdict = outcome.verdict();
            List<String> restarts = mayMove ? outcome.restartsInPlace() : verdict.starts();
            if (!outcome.recovered() || !outcome.failures().isEmpty() || !verdict.overlaps().isEmpty()
                    || !restarts.isEmpty()) {
                verdict.overlaps().stream().limit(3).forEach(System.out::println);
                report(outcome.toString());
            }
        }
        catch (Exception | AssertionError ex) {
            report("%s: %.500s".formatted(numbered, ex));
        }
    }

    private void report(String violation) {
        System.out.printf("VIOLATION %.200s%n", violation);
        this.violations.add(violation);
    }

}
