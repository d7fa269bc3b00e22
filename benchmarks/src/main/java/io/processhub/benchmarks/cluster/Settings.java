package io.processhub.benchmarks.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the cluster benchmark.
 *
 * @param only the phases to measure
 * @param jvm the JVM flags for each member
 * @param logs the directory for the members' logs
 * @param warmups how many times all children are started and stopped before the warm
 * start is measured, or 0 to skip the warm start
 * @param repeats how many times each cluster measures warm starts and stops, calls, and
 * later kills
 * @param perCall the maximum number of children that one call starts or stops
 */
record Settings(List<String> only, List<String> jvm, Path logs, int warmups, int repeats, int perCall) {

}
