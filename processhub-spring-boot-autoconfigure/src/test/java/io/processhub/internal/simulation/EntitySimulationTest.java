package io.processhub.internal.simulation;

import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.PartitionToleranceStrategy;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.key.EntityRanges;
import io.processhub.internal.core.partition.MajorityQuorum;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates activation, passivation, confirmed writes and alarms among overlapping
 * faults. Use {@code -Dprocesshub.trace=@entity/wallet/w1} to trace one entity.
 */
@Tag("entities")
@Tag("transactions")
@Tag("messages")
class EntitySimulationTest {

    private static final int SEEDS = 3;

    private static final int MOST_SEEDS = 3000;

    /** The failure message with which each mutant must be detected. */
    private static final Map<Mutant, String> SYMPTOMS = Map.of(Mutant.EPOCH_OPENED_TWICE, "was lost",
            Mutant.STATE_NOT_RESTORED, "was lost", Mutant.STATE_NOT_EXPORTED, "passivated without its state",
            Mutant.REPLY_NOT_HELD, "a reply of", Mutant.RECEIPT_NOT_FOUND, "took effect twice",
            Mutant.NEXT_ALARM_CLEARED, "has not fired", Mutant.ALARM_NOT_INDEXED, "has not fired",
            Mutant.BUILDS_ON_LOST_COMMIT, "state and SQL disagree");

    private static final Map<Mutant, String> TRANSACTION_SYMPTOMS = Map.ofEntries(
            Map.entry(Mutant.FAILED_CALL_COMMITS, "rolled-back change"),
            Map.entry(Mutant.ROLLBACK_KEEPS_STATE, "rolled-back change"),
            Map.entry(Mutant.SAVEPOINT_IGNORED, "rolled-back change"),
            Map.entry(Mutant.INNER_COMMITS_OUTER, "state and SQL disagree"),
            Map.entry(Mutant.KEY_NOT_COMMITTED, "took effect twice"),
            Map.entry(Mutant.MESSAGE_NOT_CONSUMED, "took effect twice"),
            Map.entry(Mutant.COMMIT_NOT_ADOPTED, "state and SQL disagree"),
            Map.entry(Mutant.PIPELINE_NOT_WRITTEN, "a reply contradicts"),
            Map.entry(Mutant.CONSUMED_BEFORE_COMPLETION, "messages of request"),
            Map.entry(Mutant.COMMITTED_PART_REPEATED, "took effect twice"),
            Map.entry(Mutant.NAMED_ROW_CONSUMED, "made finished work fail"));

    @Test
    void stateSqlKeysAndMessagesCommitTogether() {
        Seeds.run(30, TransactionRun::play);
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void acknowledgedCallsTakeEffectOnceAndIdleEntitiesLeaveNothingBehind(PartitionToleranceStrategy tolerance) {
        assertThat(Seeds.sum(SEEDS, (seed) -> Chaos.withEntities(seed, tolerance)))
            .as("calls answered during the faults")
            .isPositive();
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("strategies")
    void renewingTheClaimOfARangeAmongFaultsLosesNothing(PartitionToleranceStrategy tolerance) {
        assertThat(Seeds.sum(SEEDS, (seed) -> Chaos.withRenewedRanges(seed, tolerance))).isPositive();
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void renewingTheClaimOfARangeStopsNoEntity(PartitionToleranceStrategy tolerance) {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), tolerance);
        stage.simulation().setup().calmChildren();
        stage.simulation().setup().useIdleTimeout(Duration.ofMinutes(1));
        ChildKey entity = EntityKeys.of("wallet", "w0");
        stage.advance(3000);
        SimNode holder = stage.simulation()
            .alive()
            .stream()
            .filter((node) -> node.ownerOf(entity).equals(Optional.of(node.id())))
            .findFirst()
            .orElseThrow();
        holder.ranges().activate(entity, () -> {
        });
        stage.awaitActive(entity, holder);
        Long epoch = Objects.requireNonNull(holder.running().get(entity));
        long first = Objects.requireNonNull(holder.view().get(EntityRanges.of(entity))).epoch();

        stage.simulation().setup().exhaustEpochs(true);

        assertThat(stage.advanceUntil(20_000, () -> !epoch.equals(holder.running().get(entity)))).isFalse();
        assertThat(Objects.requireNonNull(holder.view().get(EntityRanges.of(entity))).epoch())
            .isGreaterThan(first + 3L * EntityRanges.EPOCHS);
    }

    @Test
    void rangeStartsDespiteASteadyStreamOfRequestsForIt() {
        ScenarioCluster stage = new ScenarioCluster(Seeds.one(), new MajorityQuorum(1, true));
        ChildKey entity = EntityKeys.of("wallet", "w0");
        assertThat(stage.advanceUntil(1000, () -> {
            stage.simulation().client().activate(stage.a(), entity, (_) -> {
            });
            return stage.simulation()
                .alive()
                .stream()
                .anyMatch((node) -> node.active().containsKey(EntityRanges.of(entity)));
        })).isTrue();
    }

    static Stream<PartitionToleranceStrategy> strategies() {
        return Stream.of(new MajorityQuorum(1, true), new DatabaseArbiter(Duration.ofSeconds(15)), new Divergence());
    }

    @Tag("long")
    @ParameterizedTest
    @MethodSource("mutants")
    void simulationDetectsMutant(Mutant mutant) throws Exception {
        MutantLoader loader = new MutantLoader(mutant);
        String symptom = Objects.requireNonNull(SYMPTOMS.getOrDefault(mutant, TRANSACTION_SYMPTOMS.get(mutant)));
        DetectingSeeds.assertDetected(mutant, MOST_SEEDS,
                (seed) -> loader.failure(seed).filter((ex) -> ex.toString().contains(symptom)).isPresent());
        assertThat(loader.changed()).as("methods changed").isEqualTo(mutant.methods().size());
    }

    static Stream<Mutant> mutants() {
        return Arrays.stream(Mutant.values()).filter(Mutant::concernsEntities);
    }

}
