package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Imports many monitors into fresh members with the default database. */
@Tag("supervision")
@Tag("project")
@Tag("long")
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class ImportIT {

    private static final int MEMBERS = 3;

    @Test
    void freshMembersStartTenThousandImportedMonitors(@TempDir Path directory) throws Exception {
        try (Target target = new Target();
                SampleCluster cluster = new SampleCluster("import", "--sample.directory=" + directory)) {
            importAll(cluster, target, 10_000, "1m");
        }
    }

    @Tag("root")
    @Tag("weekly")
    @Test
    void freshMembersThatShareOneCoreStartEveryImportedMonitor(@TempDir Path directory) throws Exception {
        try (CpuLimit core = new CpuLimit(1);
                Target target = new Target();
                SampleCluster cluster = new SampleCluster("slow-import",
                        () -> TenantDeployment.productionJvm(SampleApplication.class).prefix(core.launcher()),
                        "--sample.directory=" + directory)) {
            // At an interval of a second, the checks alone would need the whole core.
            importAll(cluster, target, 1000, "10s");
        }
    }

    private static void importAll(SampleCluster cluster, Target target, int count, String interval) throws IOException {
        String file = IntStream.range(0, count)
            .mapToObj((i) -> "site-" + i + "," + target.url("/" + i) + "," + interval)
            .collect(Collectors.joining("\n", "id,url,interval\n", ""));
        Api api = cluster.start(MEMBERS).getFirst().api();
        long begin = System.nanoTime();
        Api.Response response = api.postCsv(file, Duration.ofMinutes(10));
        System.out.printf("The import of %d monitors took %d ms and ended with status %d%n", count,
                (System.nanoTime() - begin) / 1_000_000, response.status());
        assertThat(response.status()).as(response.detail()).isEqualTo(201);
        await().until(() -> target.calls().children().size() == count);
    }

}
