package io.processhub.benchmarks.cluster;

import java.nio.file.Path;
import java.util.List;

/**
 * How members are started, and what is measured.
 *
 * @param only phases of a life that are measured
 * @param jvm flags of each member's JVM
 * @param logs folder for what members log
 * @param warmups how often all children are started and stopped before they are started
 * by warm JVMs; 0 if they are not to be
 * @param repeats how often one life measures warm starts and stops, calls, and later
 * kills
 * @param perCall how many children are started or stopped by one call at most
 */
record Settings(List<String> only, List<String> jvm, Path logs, int warmups, int repeats, int perCall) {

}
