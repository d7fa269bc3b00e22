package io.processhub.benchmarks.micro;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.benchmarks.simulation.PlainCluster;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Measures the coordinator's cost of starting and stopping a child, with all effects
 * executed immediately.
 */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.MICROSECONDS)
public class CoordinatorBenchmark {

    private static final int CHILDREN = 1000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final PlainCluster cluster = new PlainCluster();

    private final List<ChildSpec> specs = IntStream.range(0, CHILDREN)
        .mapToObj((i) -> ChildSpec.of("c" + i, "idle", Json.NULL))
        .toList();

    private long requests;

    @Setup
    public void join() {
        this.cluster.join(1);
        this.cluster.settle();
    }

    /** Start and stop a thousand children, in one call each. The score is per child. */
    @Benchmark
    @OperationsPerInvocation(CHILDREN)
    public void startAndStop() {
        this.cluster.tell(
                new CoordinatorInput.Start(++this.requests, this.specs, List.of(), true, TIMEOUT, false, false, false));
        this.cluster.settle();
        this.cluster.tell(new CoordinatorInput.Stop(++this.requests, this.specs.stream().map(ChildSpec::key).toList(),
                TIMEOUT, Ending.BY_APPLICATION));
        this.cluster.settle();
    }

}
