package io.processhub.benchmarks.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * The settings of the cluster benchmark.
 *
 * @param only the phases to measure
 * @param jvm the JVM flags for each member
 * @param logs the directory for the members' logs
 * @param warmups the minimum number of bulk starts before the warm start is measured, or
 * 0 to skip the warm start
 * @param repeats how many times each cluster measures warm starts and stops, calls, and
 * later kills
 * @param perCall the maximum number of children that one call starts or stops
 * @param warmUpMillis the time after which a {@link WarmUp} ends although compilation has
 * not settled
 */
record Settings(List<String> only, List<String> jvm, Path logs, int warmups, int repeats, int perCall,
        int warmUpMillis) {

}
