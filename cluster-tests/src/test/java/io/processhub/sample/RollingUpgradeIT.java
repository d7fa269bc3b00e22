package io.processhub.sample;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.processhub.sample.Platform.Instance;
import io.processhub.sample.TenantLoad.Mix;
import io.processhub.support.PreviousRelease;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Upgrades members with the database preset under load, and rolls them back. */
@Tag("upgrades")
@Tag("root")
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RollingUpgradeIT {

    @Test
    void anUpgradeAndARollbackFailNoCall() throws Exception {
        upgradeAndRollBack(2, TenantDeployment::useSmallJvmsWithoutCache);
    }

    @Tag("weekly")
    @Test
    void anUpgradeAndARollbackOfThreeProductionJvmsFailNoCall() throws Exception {
        upgradeAndRollBack(3, (_) -> {
        });
    }

    private static void upgradeAndRollBack(int members, Consumer<TenantDeployment> preparation) throws Exception {
        Path released = PreviousRelease.build(PreviousRelease.COMMIT);
        // The current sample may use API that the release lacks.
        List<String> earlier = PreviousRelease.replaceIn(PreviousRelease.replaceIn(TestJvm.classPath(), released),
                SampleApplication.class, PreviousRelease.buildSample(PreviousRelease.COMMIT));
        List<Outcome> outcomes = new ArrayList<>();
        try (TenantDeployment platform = new TenantDeployment("upgrade-" + members, 3 * members)) {
            preparation.accept(platform);
            platform.useClassPath(earlier);
            platform.deploy(members).forEach((worker) -> assertUses(worker, released));
            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            for (Path library : List.of(PreviousRelease.current(), released)) {
                platform.useClassPath(library.equals(released) ? earlier : TestJvm.classPath());
                for (int i = 1; i <= members; i++) {
                    outcomes.add(platform.measure(
                            (library.equals(released) ? "rollback " : "upgrade ") + i + " of " + members,
                            () -> assertUses(platform.replaceOldest(), library)));
                }
            }
        }
        outcomes.forEach(Outcome::reportSlowestCall);
        assertThat(outcomes).allMatch((outcome) -> outcome.recovered() && outcome.failures().isEmpty()
                && outcome.verdict().overlaps().isEmpty());
    }

    private static void assertUses(Instance worker, Path library) {
        assertThat(Path.of(worker.api().get("/library").text())).isEqualTo(library);
    }

}
