package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ProcessHubTemplate;
import io.processhub.hazelcast.ClusterSecret;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the cluster secret controls which members can join. */
@Tag("security")
@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
class SecretClusterTest {

    private static final String SECRET = "processhub.cluster.secret=";

    private final TestApplications applications = new TestApplications();

    private final LoggingSystem logging = LoggingSystem.get(getClass().getClassLoader());

    @AfterEach
    void close() {
        this.logging.setLogLevel("com.hazelcast", null);
        this.applications.close();
    }

    @Tag("extended")
    @ParameterizedTest
    @MethodSource("strangers")
    void joinWithWrongSecretOrClusterNameIsRejectedAndLoggedOnBothSides(List<String> settings, CapturedOutput output) {
        List<ProcessHubTemplate> members = this.applications.startAll(2, TestApplications.Plain.class,
                SECRET + "open sesame");
        ProcessHubTemplate stranger = this.applications
            .start(TestApplications.Plain.class, settings.toArray(String[]::new))
            .getBean(ProcessHubTemplate.class);
        assertThat(stranger.members()).hasSize(1);
        assertThat(members).allSatisfy((member) -> assertThat(member.members()).hasSize(2));
        String address = stranger.localMember().name();
        await().untilAsserted(() -> assertThat(output.toString().lines())
            .anyMatch((line) -> line.contains("invalid join request from [" + address.replace(":", "]:"))
                    && line.contains("different cluster"))
            // A member without a secret assumes an unrelated application on the same
            // machine and logs nothing.
            .anyMatch(
                    (line) -> settings.isEmpty() || line.contains("the target cluster has a different cluster-name")));
        assertThat(output).contains("in cluster '" + this.applications.cluster.name() + "' with a secret")
            .doesNotContain("sesame", "+secret:");
    }

    static Stream<List<String>> strangers() {
        return Stream.of(List.of(SECRET + "another one"), List.of(),
                List.of("processhub.cluster.name=another-one", SECRET + "open sesame"));
    }

    @Test
    void blankSecretIsRejected() {
        TestApplications.runner(SECRET)
            .run((context) -> assertThat(context).getFailure()
                .rootCause()
                .hasMessageContaining("secret: blank (expected: a long random string)"));
    }

    @Test
    void secretIsAppliedToApplicationConfig() {
        TestApplications.runner(SECRET + "open sesame")
            .withBean(Config.class, HazelcastMembers::singleMemberConfig)
            .run((context) -> assertThat(ClusterSecret
                .isIn(context.getBean(HazelcastConfiguration.OWN, HazelcastInstance.class).getConfig())).isTrue());
    }

    /**
     * By default, Hazelcast includes the cluster name in every log line and in its thread
     * names.
     */
    @Test
    @Tag("variation")
    void logDoesNotRevealTokenDerivedFromSecret(CapturedOutput output) {
        Config own = HazelcastConfigs.tellAll(HazelcastMembers.singleMemberConfig())
            .setProperty("hazelcast.logging.details.enabled", "true");
        this.logging.setLogLevel("com.hazelcast", LogLevel.INFO);
        TestApplications.runner(SECRET + "open sesame").withBean(Config.class, () -> own).run((context) -> {
            HazelcastInstance member = context.getBean(HazelcastConfiguration.OWN, HazelcastInstance.class);
            String needed = member.getConfig().getClusterName().split(":")[1];
            assertThat(needed).hasSizeGreaterThan(30);
            assertThat(output).contains("Cluster name: ").doesNotContain(needed);
            assertThat(member.getName()).doesNotContain(needed);
        });
    }

    @Test
    void applicationInstanceWithoutSecretIsRejected() {
        TestApplications.runner(SECRET + "open sesame")
            .withBean(HazelcastInstance.class, () -> HazelcastMember.start(HazelcastMembers.singleMemberConfig()),
                    (bean) -> bean.setDestroyMethodName("shutdown"))
            .run((context) -> assertThat(context).getFailure()
                .rootCause()
                .isInstanceOf(HubStartException.class)
                .hasMessageContaining("can join the instance without processhub.cluster.secret"));
    }

}
