package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.Optional;

import io.processhub.PartitionToleranceStrategy;

import org.springframework.stereotype.Component;

/**
 * Requires more than two thirds of the members to be connected. Members that were lost
 * within the last five minutes still count toward the total.
 */
@Component("two-thirds")
class TwoThirds implements PartitionToleranceStrategy {

    @Override
    public int quorum(int members) {
        return 2 * members / 3 + 1;
    }

    @Override
    public Optional<Duration> memory() {
        return Optional.of(Duration.ofMinutes(5));
    }

}
