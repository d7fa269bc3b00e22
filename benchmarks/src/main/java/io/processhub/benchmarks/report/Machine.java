package io.processhub.benchmarks.report;

import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Locale;

/**
 * Describes the machine and time of a benchmark run.
 *
 * @param processors the number of processors available to the JVM
 * @param model the processor model
 * @param memoryGiB the machine's memory
 * @param system the operating system and kernel version
 * @param java the JVM and its version
 * @param when the start of the run
 */
public record Machine(int processors, String model, long memoryGiB, String system, String java, Instant when) {

    /** Describe this machine at the current time. */
    public static Machine here() {
        return new Machine(Runtime.getRuntime().availableProcessors(), field("/proc/cpuinfo", "model name"),
                Math.round(memoryKiB() / 1024.0 / 1024.0),
                System.getProperty("os.name") + " " + System.getProperty("os.version"),
                System.getProperty("java.vm.name") + " " + System.getProperty("java.vm.version"),
                Instant.now().truncatedTo(ChronoUnit.SECONDS));
    }

    /** Return the one-minute load average, or a negative value if it is unavailable. */
    public static double load() {
        return ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage();
    }

    /** Return a one-line description. */
    public String text() {
        return String.format(Locale.ROOT, "%d × %s, %d GiB, %s, %s, %s", this.processors, this.model, this.memoryGiB,
                this.system, this.java, this.when);
    }

    private static double memoryKiB() {
        String total = field("/proc/meminfo", "MemTotal").replaceAll("[^0-9]", "");
        return total.isEmpty() ? 0 : Double.parseDouble(total);
    }

    private static String field(String file, String name) {
        try (var lines = Files.lines(Path.of(file))) {
            return lines.filter((line) -> line.startsWith(name))
                .map((line) -> line.substring(line.indexOf(':') + 1).strip())
                .findFirst()
                .orElse("unknown");
        }
        catch (IOException ex) {
            return "unknown";
        }
    }

}
