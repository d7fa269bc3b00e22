package io.processhub.sample;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.support.Prerequisites;

/**
 * A cgroup (v1 or v2) that limits the total CPU time of its processes, as the CPU limit
 * of a container does. Skips the test if it cannot be created. If the JVM is killed, the
 * next run removes the leftovers.
 */
final class CpuLimit implements AutoCloseable {

    private static final String PREFIX = "processhub-test-";

    private static final Path V1 = Path.of("/sys/fs/cgroup/cpu");

    private static final Path V2 = Path.of("/sys/fs/cgroup");

    private static final int PERIOD_MICROS = 100_000;

    private static final AtomicInteger CREATED = new AtomicInteger();

    private final Path group;

    CpuLimit(double cores) throws IOException {
        boolean v1 = Files.exists(V1.resolve("cpu.cfs_quota_us"));
        Path root = v1 ? V1 : V2;
        Prerequisites.require(Files.isWritable(root.resolve("cgroup.procs")), "requires root and writable cgroups");
        removeLeftovers(root);
        this.group = root.resolve(PREFIX + ProcessHandle.current().pid() + "-" + CREATED.incrementAndGet());
        long quota = Math.round(cores * PERIOD_MICROS);
        try {
            Files.createDirectory(this.group);
            if (v1) {
                Files.writeString(this.group.resolve("cpu.cfs_period_us"), String.valueOf(PERIOD_MICROS));
                Files.writeString(this.group.resolve("cpu.cfs_quota_us"), String.valueOf(quota));
            }
            else {
                Files.writeString(this.group.resolve("cpu.max"), quota + " " + PERIOD_MICROS);
            }
        }
        catch (IOException ex) {
            close();
            throw Prerequisites.missing("requires the cpu controller of cgroups: " + ex);
        }
    }

    private static void removeLeftovers(Path root) throws IOException {
        try (DirectoryStream<Path> groups = Files.newDirectoryStream(root, PREFIX + "*")) {
            for (Path group : groups) {
                String owner = group.getFileName().toString().substring(PREFIX.length()).split("-")[0];
                if (ProcessHandle.of(Long.parseLong(owner)).isEmpty()
                        && Files.readString(group.resolve("cgroup.procs")).isBlank()) {
                    Files.deleteIfExists(group);
                }
            }
        }
    }

    /** Return the command prefix that runs a program in this cgroup. */
    List<String> launcher() {
        return List.of("sh", "-c", "echo $$ > \"$0\" && exec \"$@\"", this.group.resolve("cgroup.procs").toString());
    }

    /** Remove the cgroup. Its processes must have exited. */
    @Override
    public void close() throws IOException {
        Files.deleteIfExists(this.group);
    }

}
