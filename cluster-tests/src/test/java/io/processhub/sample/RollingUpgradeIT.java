package io.processhub.sample;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

import io.processhub.sample.Platform.Instance;
import io.processhub.sample.TenantLoad.Mix;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import static org.assertj.core.api.Assertions.assertThat;

/** Deploys a second version of an application under load, and rolls it back. */
@Tag("upgrades")
@Tag("root")
@Tag("long")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class RollingUpgradeIT {

    @Test
    void anUpgradeAndARollbackFailNoCall() throws Exception {
        upgradeAndRollBack(2, TenantDeployment::useSmallJvms);
    }

    @Tag("weekly")
    @Test
    void anUpgradeAndARollbackOfThreeProductionJvmsFailNoCall() throws Exception {
        upgradeAndRollBack(3, (_) -> {
        });
    }

    private static void upgradeAndRollBack(int members, Consumer<TenantDeployment> preparation) throws Exception {
        List<Outcome> outcomes = new ArrayList<>();
        try (TenantDeployment platform = new TenantDeployment("upgrade-" + members, 3 * members)) {
            preparation.accept(platform);
            platform.useVersion("1");
            platform.deploy(members).forEach((worker) -> assertRuns(worker, "1"));
            platform.warmUp(Mix.WRITES_AND_TRANSACTIONS);
            for (String version : List.of("2", "1")) {
                platform.useVersion(version);
                for (int i = 1; i <= members; i++) {
                    outcomes
                        .add(platform.measure((version.equals("1") ? "rollback " : "upgrade ") + i + " of " + members,
                                () -> assertRuns(platform.replaceOldest(), version)));
                }
            }
        }
        outcomes.forEach(Outcome::reportSlowestCall);
        assertThat(outcomes).allMatch((outcome) -> outcome.recovered() && outcome.failures().isEmpty()
                && outcome.verdict().overlaps().isEmpty());
    }

    private static void assertRuns(Instance worker, String version) {
        assertThat(worker.api().get("/version").text()).isEqualTo(version);
    }

}
