package io.processhub.benchmarks.micro;

import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

import io.processhub.benchmarks.Options;
import io.processhub.benchmarks.report.Report;
import org.openjdk.jmh.infra.BenchmarkParams;
import org.openjdk.jmh.profile.GCProfiler;
import org.openjdk.jmh.results.BenchmarkResult;
import org.openjdk.jmh.results.RunResult;
import org.openjdk.jmh.runner.Runner;
import org.openjdk.jmh.runner.RunnerException;
import org.openjdk.jmh.runner.options.OptionsBuilder;
import org.openjdk.jmh.runner.options.TimeValue;

/** Runs the JMH microbenchmarks. */
public final class MicroBenchmarks {

    /** The options and their defaults; {@code only} is a regular expression. */
    public static final Map<String, String> DEFAULTS = Map.of("only", "io.processhub", "iterations", "3", "millis",
            "1000");

    private MicroBenchmarks() {
    }

    /** Run the benchmarks, each repetition in its own JVM. */
    public static void measure(Options options, Report report) throws RunnerException {
        TimeValue time = TimeValue.milliseconds(options.number("millis"));
        new Runner(new OptionsBuilder().include(options.text("only"))
            .forks(options.number("runs"))
            .warmupIterations(options.number("iterations"))
            .warmupTime(time)
            .measurementIterations(options.number("iterations"))
            .measurementTime(time)
            // Newly allocated objects are scattered until a garbage collection compacts
            // them.
            .shouldDoGC(true)
            .addProfiler(GCProfiler.class)
            .build()).run().forEach((result) -> add(report, result));
    }

    /** Add a result. A benchmark named "xLimit" is the baseline for benchmark "x". */
    private static void add(Report report, RunResult result) {
        BenchmarkParams params = result.getParams();
        String name = params.getBenchmark().replaceFirst(".*\\.(.*)Benchmark\\.", "$1: ");
        String subject = name.endsWith("Limit") ? "limit" : "ProcessHub";
        String what = params.getParamsKeys()
            .stream()
            .map((key) -> ", " + key + " " + params.getParam(key))
            .collect(Collectors.joining("", name.replaceFirst("Limit$", ""), ""));
        for (BenchmarkResult fork : result.getBenchmarkResults()) {
            report.add(what, subject, 0, fork.getPrimaryResult().getScoreUnit(), fork.getPrimaryResult().getScore());
            // Take the minimum, because some iterations include the hub's shutdown.
            fork.getIterationResults()
                .stream()
                .map((iteration) -> iteration.getSecondaryResults().get("gc.alloc.rate.norm"))
                .filter(Objects::nonNull)
                .mapToDouble((allocated) -> allocated.getScore())
                .min()
                .ifPresent((bytes) -> report.add(what + ": allocated", subject, 0, "B/op", bytes));
        }
    }

}
