package io.processhub.internal.simulation;

import java.lang.reflect.InvocationTargetException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

import io.processhub.PartitionToleranceStrategy;
import io.processhub.partition.DatabaseArbiter;
import io.processhub.partition.Divergence;
import io.processhub.partition.MajorityQuorum;
import io.processhub.support.Seeds;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Simulates activation, passivation, confirmed writes and alarms among overlapping
 * faults. Use {@code -Dprocesshub.trace=@entity/wallet/w3} to trace one entity.
 */
class EntitySimulationTest {

    private static final int SEEDS = 3;

    private static final int MOST_SEEDS = 3000;

    /**
     * How each mutant must be detected, and a seed that detected it previously. The
     * search starts there only to save time.
     */
    private static final Map<Mutant, Symptom> SYMPTOMS = Map.of(Mutant.EPOCH_OPENED_TWICE, new Symptom("was lost", 342),
            Mutant.STATE_NOT_RESTORED, new Symptom("was lost", 0), Mutant.STATE_NOT_EXPORTED,
            new Symptom("passivated without its state", 0), Mutant.GRANT_RETAINED,
            new Symptom("retains an entity in GrantTable", 0), Mutant.ENDED_ENTITY_RETAINED,
            new Symptom("retains an entity in LocalChildren", 26), Mutant.REPLY_NOT_HELD, new Symptom("a reply of", 0),
            Mutant.RECEIPT_NOT_FOUND, new Symptom("took effect twice", 0), Mutant.NEXT_ALARM_CLEARED,
            new Symptom("has not fired", 0), Mutant.ALARM_NOT_INDEXED, new Symptom("has not fired", 0));

    private record Symptom(String message, long seed) {
    }

    @ParameterizedTest
    @MethodSource("strategies")
    void acknowledgedCallsTakeEffectOnceAndIdleEntitiesLeaveNothingBehind(PartitionToleranceStrategy tolerance) {
        assertThat(Seeds.sum(SEEDS, (seed) -> Chaos.withEntities(seed, tolerance)))
            .as("calls answered during the faults")
            .isPositive();
    }

    static Stream<PartitionToleranceStrategy> strategies() {
        return Stream.of(new MajorityQuorum(1, true), new DatabaseArbiter(Duration.ofSeconds(15)), new Divergence());
    }

    @ParameterizedTest
    @MethodSource("mutants")
    void simulationDetectsMutant(Mutant mutant) throws ReflectiveOperationException {
        MutantLoader loader = new MutantLoader(mutant);
        Symptom symptom = Objects.requireNonNull(SYMPTOMS.get(mutant));
        long found = symptom.seed();
        long end = found + MOST_SEEDS;
        while (found < end && !failure(loader, found).contains(symptom.message())) {
            found++;
        }
        System.out.println(mutant + " found by seed " + found);
        assertThat(loader.changed()).as("methods changed").isEqualTo(mutant.methods().size());
        assertThat(found).as("seed that finds %s", mutant).isLessThan(end);
    }

    static Stream<Mutant> mutants() {
        return Arrays.stream(Mutant.values()).filter(Mutant::concernsEntities);
    }

    private static String failure(MutantLoader loader, long seed) throws ReflectiveOperationException {
        try {
            loader.run(seed);
            return "";
        }
        catch (InvocationTargetException ex) {
            return String.valueOf(ex.getCause());
        }
    }

}
