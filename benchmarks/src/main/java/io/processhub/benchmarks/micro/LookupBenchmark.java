package io.processhub.benchmarks.micro;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import io.processhub.ChildRecord;
import org.jspecify.annotations.Nullable;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.BenchmarkMode;
import org.openjdk.jmh.annotations.Mode;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.OutputTimeUnit;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Compares hub lookups with lookups in a plain map that has the same keys. */
@State(Scope.Benchmark)
@BenchmarkMode(Mode.AverageTime)
@OutputTimeUnit(TimeUnit.NANOSECONDS)
public class LookupBenchmark {

    private static final int CALLS = 1000;

    private static final int PAGE = 100;

    private final ConcurrentHashMap<String, Integer> map = new ConcurrentHashMap<>();

    private final List<String> present = shuffled("c");

    private final List<String> absent = shuffled("absent");

    private int next;

    private static List<String> names(String prefix) {
        return IntStream.range(0, OneHub.CHILDREN).mapToObj((i) -> prefix + i).toList();
    }

    /** Shuffle the names, so that lookups do not follow the insertion order. */
    private static List<String> shuffled(String prefix) {
        List<String> names = new ArrayList<>(names(prefix));
        Collections.shuffle(names, new Random(1));
        return names;
    }

    /**
     * Fill the map with equal but distinct strings, as in a hub. Identical strings would
     * match without a comparison of their contents.
     */
    @Setup
    public void fill() {
        names("c").forEach((name) -> this.map.put(name, name.length()));
    }

    /** Cycle through the names, so that lookups do not always hit the CPU cache. */
    private String next(List<String> names) {
        this.next = (this.next + 1) % OneHub.CHILDREN;
        return names.get(this.next);
    }

    @Benchmark
    public @Nullable Integer findHitLimit() {
        return this.map.get(next(this.present));
    }

    @Benchmark
    public @Nullable Integer findMissLimit() {
        return this.map.get(next(this.absent));
    }

    @Benchmark
    public Optional<ChildRecord> findHit(OneHub one) {
        return one.hub().find(next(this.present));
    }

    @Benchmark
    public Optional<ChildRecord> findMiss(OneHub one) {
        return one.hub().find(next(this.absent));
    }

    /**
     * Measure the cost of a call itself. Calling a single child from a virtual thread
     * excludes cache misses and the wake-up of a platform thread.
     */
    @Benchmark
    @OperationsPerInvocation(CALLS)
    public void client(OneHub one) throws InterruptedException {
        Thread.startVirtualThread(() -> {
            for (int i = 0; i < CALLS; i++) {
                one.echo().echo("ping");
            }
        }).join();
    }

    @Benchmark
    public List<ChildRecord> withTagOfTen(OneHub one) {
        return one.hub().withTag("ten");
    }

    /** List all children in pages of 100, which should cost little more than one list. */
    @Benchmark
    public int listInPages(OneHub one) {
        int count = 0;
        List<ChildRecord> page = one.hub().children(io.processhub.Scope.GLOBAL, "", PAGE);
        while (!page.isEmpty()) {
            count += page.size();
            page = one.hub().children(io.processhub.Scope.GLOBAL, page.getLast().key().value(), PAGE);
        }
        return count;
    }

    @Benchmark
    public List<ChildRecord> listAtOnce(OneHub one) {
        return one.hub().children();
    }

}
