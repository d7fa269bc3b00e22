package io.processhub.internal.spring.autoconfigure;

import java.util.ArrayList;
import java.util.List;

import io.processhub.HookRegistry;
import io.processhub.HubCallOperations;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests the failure reports of applications with several hubs. */
@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class SeveralHubsFailureClusterTest {

    private static final String[] TWO_HUBS = { "processhub.hubs.prices.restart.mode=transient",
            "processhub.hubs.games.restart.mode=permanent" };

    @ParameterizedTest
    @ValueSource(classes = { WantsTemplate.class, WantsCalls.class, WantsHooks.class })
    void injectionWithoutAQualifierIsExplained(Class<?> bean, CapturedOutput output) {
        String type = bean.getDeclaredConstructors()[0].getParameterTypes()[0].getSimpleName();
        fail(List.of(bean), TWO_HUBS);
        assertThat(output).contains("APPLICATION FAILED TO START", "Parameter 0 of constructor in " + bean.getName(),
                "needs a " + type + ", but this application has one for each of its hubs: games, prices.",
                "@Qualifier(\"games\") " + type + " ", "processhub.primary");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    processhub.hubs.prices.lease-durration | 1s | There is no setting 'lease-durration' here (expected: enabled, preset, hub-id, | did you mean 'lease-duration'?
                    processhub.hubs.prices.restart.with-in.x | 1s | There is no such hub setting | processhub.hubs.prices.restart.with-in.x
                    processhub.hubs.prices.restart.withn | 1s | There is no setting 'withn' here (expected: mode, max-restarts, within, escalate, backoff, crash-window) | did you mean 'within'?
                    processhub.hubs.prices.children[0].tpye | x | There is no setting 'tpye' here | did you mean 'type'?
                    processhub.hubs.prices.cluster.port | 5 | All hubs of an application share one Hazelcast member | processhub.cluster.port
                    processhub.hubs.Prices2.lease-duration | 1s | Prices2 (expected: a hub name of lower-case letters, digits and dashes | processhub.hubs.Prices2
                    processhub.hubs.other | on | A hub cannot be set to the value 'on'. Set properties under it instead | processhub.hubs.other
                    processhub.hubs.other.hub-id | games | Hub 'games' already has the ID 'games' | processhub.hubs.other.hub-id
                    processhub.primary | gamse | There is no hub 'gamse' here (expected: games, prices) | did you mean 'games'?
                    processhub.hubs.prices.restart.mode | always | there is no such value (expected: permanent, transient, temporary) | processhub.hubs.prices.restart.mode
                    processhub.hubs.games.restart.within | -1s | PT-1S (expected: more than 0 | 'processhub.hubs.games.restart.within'
                    processhub.restart.within | -1s | PT-1S (expected: more than 0 | 'processhub.restart.within'
                    processhub.hubs.games.migration.strategy | warm-swap | There is no strategy 'warm-swap' | 'processhub.hubs.games.migration.strategy'
                    processhub.hubs.games.partition-tolerance.strategy | static-quorum | not set (expected: 1 or more) | 'processhub.hubs.games.partition-tolerance.static-quorum.quorum-size'
                    processhub.hubs.games.children[0].type | tikker | not set (expected: 1 to 512 characters) | 'processhub.hubs.games.children[0].id'
                    """)
    void invalidHubPropertyIsReported(String property, String value, String reason, String more,
            CapturedOutput output) {
        fail(List.of(), TestCluster.merge(List.of(TWO_HUBS), property + "=" + value));
        assertThat(output).contains("APPLICATION FAILED TO START", reason, more);
    }

    @Test
    void childTypeOfUnknownHubIsReportedWithKnownHubs(CapturedOutput output) {
        fail(List.of(MisspelledHubChild.class), TWO_HUBS);
        assertThat(output).contains("APPLICATION FAILED TO START",
                "Child type 'lost', " + MisspelledHubChild.class.getName()
                        + ", belongs to hub 'gamse', which does not exist",
                "[games, prices]", "did you mean 'games'?", "processhub.hubs.gamse");
    }

    @Test
    void childTypeOfUnknownHubIsReportedWithSingleHub(CapturedOutput output) {
        fail(List.of(MisspelledHubChild.class));
        assertThat(output).contains("belongs to hub 'gamse', which does not exist (expected: one of [default])");
    }

    @Test
    void startupFailsWhenNoHubIsEnabled(CapturedOutput output) {
        fail(List.of(), "processhub.hubs.prices.enabled=false");
        assertThat(output).contains("APPLICATION FAILED TO START", "No hub is enabled");
    }

    @Test
    void conflictingTimeoutsAreReportedWithTheirHub(CapturedOutput output) {
        fail(List.of(), "processhub.hubs.prices.restart.mode=transient",
                "processhub.hubs.games.partition-tolerance.strategy=majority-quorum",
                "processhub.hubs.games.lease-duration=7s");
        assertThat(output).contains("APPLICATION FAILED TO START", "Hub 'games': processhub.cluster.heartbeat-timeout");
    }

    private void fail(List<Class<?>> more, String... properties) {
        List<Class<?>> sources = new ArrayList<>(List.of(TestApplications.Plain.class, Ticker.class));
        sources.addAll(more);
        assertThatException().isThrownBy(() -> new TestApplications().start(sources, properties).close());
    }

    static final class WantsTemplate {

        WantsTemplate(ProcessHubTemplate hub) {
            hub.members();
        }

    }

    static final class WantsCalls {

        WantsCalls(HubCallOperations hub) {
        }

    }

    static final class WantsHooks {

        WantsHooks(HookRegistry hooks) {
            hooks.hooks();
        }

    }

    @HubProcess(value = "lost", hub = "gamse")
    static class MisspelledHubChild extends SleepingChild {

    }

}
