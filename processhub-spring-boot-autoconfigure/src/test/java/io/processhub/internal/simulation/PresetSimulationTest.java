package io.processhub.internal.simulation;

import java.util.List;
import java.util.concurrent.atomic.LongAdder;

import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Simulates the database preset, as applications run it in production. */
@Tag("supervision")
@Tag("replicas")
@Tag("database")
class PresetSimulationTest {

    /** The long run has about as many seeds as all other randomized runs together. */
    private static final int SEEDS = Integer.getInteger("processhub.preset-seeds", LongRun.size(18, 500));

    @Test
    void invariantsHoldWithAnySubsetOfFeaturesAndFaults() {
        LongAdder seconds = new LongAdder();

        List<String> failures = Seeds.failures(SEEDS, (seed) -> seconds.add(PresetRun.play(seed)));

        System.out.printf("Preset: %d runs, %d simulated hours, %d failures%n", Seeds.count(SEEDS),
                seconds.sum() / 3600, failures.size());
        assertThat(failures).as("failed runs of " + Seeds.count(SEEDS)).isEmpty();
    }

    /** Fixed seeds, because only one run in thousands reaches each of these cases. */
    @ParameterizedTest(name = "{1}")
    @CsvSource({ "413148, a frozen member holds a start while the child is stopped",
            "203721, a loan returns to the member that received its move order",
            "300352, the owners change while the moves of loans are slow",
            "504259, a loan arrives after its member has become ready",
            "900864, the only child has once failed to export its state" })
    void invariantsHoldInRareCases(long seed, String description) {
        assertThat(PresetRun.play(seed)).as("simulated seconds when " + description).isPositive();
    }

}
