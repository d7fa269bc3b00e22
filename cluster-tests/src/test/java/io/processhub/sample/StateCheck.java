package io.processhub.sample;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import static org.awaitility.Awaitility.await;

/**
 * Collects the evidence for the {@link StateVerdict} of one scenario.
 *
 * @param cluster the cluster under test
 * @param saved each monitor's state that was saved before the fault
 * @param earlierLog the log lines of earlier scenarios, which cannot excuse a new loss
 * @param start the start of the scenario
 */
record StateCheck(FaultCluster cluster, Map<String, Target.State> saved, Set<String> earlierLog, long start) {

    static final String CHECKPOINT_OPTION = "--sample.checkpoint-interval=1s";

    /** Logs every lost state, because the warning is rate-limited. */
    static final String LOG_OPTION = "--logging.level.io.processhub.internal.storage.state.Checkpoints=debug";

    /** One checkpoint interval, plus a second for the checkpoint to reach its backup. */
    private static final Duration BACKUP_TIME = Duration.ofSeconds(2);

    /** How long after the cluster's recovery a state may still be missing. */
    private static final Duration RESTORE_TIMEOUT = Duration.ofSeconds(10);

    /** Record the current states, and give them time to reach their backups. */
    static StateCheck begin(FaultCluster cluster) {
        Map<String, Target.State> saved = new HashMap<>();
        await().until(() -> {
            saved.putAll(cluster.recentCalls().states());
            return saved.keySet().equals(cluster.monitors)
                    && saved.values().stream().allMatch((state) -> state.checks() > 0);
        });
        Trial.hold(BACKUP_TIME.plus(FaultCluster.INTERVAL));
        return new StateCheck(cluster, saved, cluster.log().collect(Collectors.toSet()), System.nanoTime());
    }

    /** Return the verdict as soon as it has no violations, or after the timeout. */
    StateVerdict end(Fault.StateLoss permitted) {
        long deadline = System.nanoTime() + RESTORE_TIMEOUT.toNanos();
        while (true) {
            StateVerdict verdict = StateVerdict.of(this.saved, this.cluster.target.callsAfter(this.start),
                    this.cluster.log().filter((line) -> !this.earlierLog.contains(line)).toList());
            if (verdict.violations(permitted).isEmpty() || System.nanoTime() - deadline > 0) {
                return verdict;
            }
            Trial.hold(Duration.ofMillis(500));
        }
    }

}
