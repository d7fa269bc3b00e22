package io.processhub.internal.spring.autoconfigure;

import com.hazelcast.instance.BuildInfoProvider;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.internal.hazelcast.bridge.HazelcastInternals;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
class HazelcastVersionCheckTest {

    private final ApplicationContextRunner runner = new ApplicationContextRunner()
        .withConfiguration(AutoConfigurations.of(ProcessHubAutoConfiguration.class))
        .withPropertyValues(new TestCluster().properties("processhub.cluster.join.mode=single"));

    @ParameterizedTest
    @ValueSource(strings = { "4.2.8", "5.5.0", "5.6.0" })
    void earlierVersionIsRejected(String version) {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> HazelcastVersionCheck.check(version))
            .withMessageContaining("this is Hazelcast " + version)
            .satisfies((ex) -> assertThat(ex.action()).contains("<hazelcast.version>5.7.0</hazelcast.version>"));
    }

    @ParameterizedTest
    @ValueSource(strings = { "5.7.0", "5.7.3-SNAPSHOT" })
    void testedVersionIsAcceptedSilently(String version, CapturedOutput output) {
        HazelcastVersionCheck.check(version);
        assertThat(output).doesNotContain(version);
    }

    @ParameterizedTest
    @ValueSource(strings = { "5.8.0", "5.10.0", "6.0.0-BETA-1" })
    void laterVersionCausesAWarning(String version, CapturedOutput output) {
        HazelcastVersionCheck.check(version);
        assertThat(output).contains("Hazelcast " + version + " is newer");
    }

    /**
     * {@code .ci/boot-4.1} also runs this with the version that Spring Boot 4.1 manages.
     */
    @Test
    @Tag("variation")
    void versionOnTheClassPathDecidesWhetherAHubStarts() {
        String version = BuildInfoProvider.getBuildInfo().getVersion();
        assertThat(HazelcastInternals.version()).isEqualTo(version);
        this.runner.run((context) -> {
            if (version.equals("5.5.0")) {
                assertThat(context).getFailure()
                    .isInstanceOf(HubStartException.class)
                    .hasMessageContaining("hazelcast.version");
            }
            else {
                assertThat(context).hasNotFailed();
            }
        });
    }

    @Test
    void applicationWithoutAHubIsNotChecked() {
        this.runner.withPropertyValues("processhub.enabled=false")
            .run((context) -> assertThat(context).hasNotFailed().doesNotHaveBean(HazelcastVersionCheck.class));
    }

}
