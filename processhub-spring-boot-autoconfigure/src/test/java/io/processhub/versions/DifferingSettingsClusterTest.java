package io.processhub.versions;

import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.Hub;
import io.processhub.support.Children;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that all members follow the oldest member's settings during a rolling
 * configuration change.
 */
@Tag("configuration")
@Tag("upgrades")
@Tag("distribution")
@Tag("replicas")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class DifferingSettingsClusterTest {

    private static final int CHILDREN = 100;

    @AutoClose
    private final TestApplications members = new TestApplications();

    @Test
    void differingRingSettingsAreReportedAndDoNotCauseFlapping(CapturedOutput output) {
        String name = "processhub.distribution.consistent-hashing.virtual-nodes";
        ConfigurableApplicationContext eldest = start();
        Children.start(eldest.getBean(ProcessHubTemplate.class), "child-", SleepingChild.class, CHILDREN);
        ConfigurableApplicationContext other = start(name + "=64");
        assertOwnersAgree(eldest, other, 1);
        await().untilAsserted(() -> {
            assertThat(eldest.getBean(Hub.class).differingSettings()).singleElement()
                .asString()
                .startsWith(name + " is 256 here and 64 on ");
            assertThat(other.getBean(Hub.class).differingSettings()).singleElement()
                .asString()
                .startsWith(name + " is 64 here and 256 on ");
            assertThat(output).containsOnlyOnce(name + " is 256 here and 64 on ")
                .containsOnlyOnce(name + " is 64 here and 256 on ");
            assertThat(TestApplications.health(other).getDetails()).containsEntry("differingSettings",
                    other.getBean(Hub.class).differingSettings());
        });
        eldest.close();
        await().untilAsserted(() -> assertThat(other.getBean(Hub.class).differingSettings()).isEmpty());
        assertThat(TestApplications.health(other).getDetails()).doesNotContainKey("differingSettings");
    }

    @Test
    void replicationTakesEffectAfterOldestMemberLeaves() {
        ConfigurableApplicationContext eldest = start();
        Children.start(eldest.getBean(ProcessHubTemplate.class), "child-", SleepingChild.class, CHILDREN);
        String[] replicas = { "processhub.redundancy.strategy=replication" };
        ConfigurableApplicationContext second = start(replicas);
        ConfigurableApplicationContext third = start(replicas);
        assertOwnersAgree(eldest, third, 1);
        eldest.close();
        assertOwnersAgree(second, third, 2);
    }

    private ConfigurableApplicationContext start(String... properties) {
        return this.members.start(Application.class, properties);
    }

    /**
     * Wait until both members compute the same owners and every child runs on them, so
     * that no further moves are due.
     */
    private static void assertOwnersAgree(ConfigurableApplicationContext one, ConfigurableApplicationContext other,
            int copies) {
        await().untilAsserted(() -> {
            Map<ChildKey, List<MemberId>> owners = owners(one);
            assertThat(owners).hasSize(CHILDREN)
                .allSatisfy((key, members) -> assertThat(members).hasSize(copies))
                .isEqualTo(owners(other))
                .isEqualTo(holders(one))
                .isEqualTo(holders(other));
        });
    }

    private static Map<ChildKey, List<MemberId>> owners(ConfigurableApplicationContext member) {
        Hub hub = member.getBean(Hub.class);
        List<ChildSpec> specs = member.getBean(ProcessHubTemplate.class)
            .children()
            .stream()
            .map(ChildRecord::spec)
            .toList();
        return hub.ownership()
            .owners(specs, hub.members())
            .entrySet()
            .stream()
            .collect(Collectors.toMap(Map.Entry::getKey,
                    (owners) -> owners.getValue().stream().map(Member::id).sorted().toList()));
    }

    private static Map<ChildKey, List<MemberId>> holders(ConfigurableApplicationContext member) {
        return member.getBean(ProcessHubTemplate.class)
            .children()
            .stream()
            .collect(Collectors.toMap(ChildRecord::key,
                    (row) -> row.claims().stream().map(Claim::member).sorted().toList()));
    }

    @PlainApplication
    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    @Import(SleepingChild.class)
    static class Application {

    }

}
