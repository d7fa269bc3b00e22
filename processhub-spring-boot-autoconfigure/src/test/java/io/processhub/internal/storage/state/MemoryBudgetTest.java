package io.processhub.internal.storage.state;

import java.util.stream.IntStream;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("entities")
class MemoryBudgetTest {

    private final MemoryBudget budget = new MemoryBudget(1000);

    @BeforeEach
    void fill() {
        this.budget.resize(0, 600);
        this.budget.resize(0, 600);
    }

    private void failToPassivate(int times) {
        IntStream.range(0, times).forEach((_) -> this.budget.recordPassivationRun(true));
    }

    @Test
    void activationWaitsForEntitiesThatAreBrieflyBusy() {
        for (int i = 0; i < 3; i++) {
            failToPassivate(MemoryBudget.BLOCKED_RUNS - 1);
            assertThat(this.budget.hasRoom(2)).isFalse();
            assertThat(this.budget.rejectActivation()).isNull();
            this.budget.recordPassivationRun(false);
        }
        assertThat(this.budget.problem()).isNull();
    }

    @Test
    void activationIsRejectedUntilAnEntityEnds() {
        failToPassivate(MemoryBudget.BLOCKED_RUNS);
        assertThat(this.budget.rejectActivation()).contains("processhub.max-state-memory");

        this.budget.resize(600, 0);
        this.budget.resize(0, 600);
        assertThat(this.budget.rejectActivation()).isNull();
    }

}
