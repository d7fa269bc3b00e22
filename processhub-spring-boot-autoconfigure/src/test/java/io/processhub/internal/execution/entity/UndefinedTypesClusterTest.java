package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.util.List;
import java.util.Objects;

import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.actuate.HubHealthAutoConfiguration;
import io.processhub.internal.execution.entity.Purses.Amount;
import io.processhub.internal.execution.entity.Purses.FirstRelease;
import io.processhub.internal.execution.entity.Purses.MailApi;
import io.processhub.internal.execution.entity.Purses.MoneyApi;
import io.processhub.internal.execution.entity.Purses.NoteApi;
import io.processhub.internal.execution.entity.Purses.SecondRelease;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;

import static io.processhub.internal.execution.entity.Purses.CLOCK;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Stored data whose type no member defines is reported, and waits for that type. */
@Tag("entities")
@Tag("actuator")
@Tag("messages")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class UndefinedTypesClusterTest {

    private static final String WARNING = "no member defines the types";

    /** Keeps the clock from reaching the daily repetition of the warning. */
    private static final Duration STEP = Duration.ofMillis(200);

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url(),
            "processhub.messages.max-attempts=1");

    @AfterEach
    void close() {
        this.cluster.close();
    }

    @Test
    void typeIsReportedOnceUntilItsRowsAreDeleted(CapturedOutput output) {
        ProcessHubTemplate member = this.cluster.startHub(WithHealth.class);
        member.entity(MoneyApi.class, "a").add(1);
        insert("default", "wallet");
        insert("other", "foreign");
        awaitReported(member, "[wallet]");
        assertThat(TestApplications.health(this.cluster.context(member)).getStatus()).isEqualTo(Status.UP);
        await().untilAsserted(() -> assertThat(output).contains(WARNING + " [wallet]", "Restore each name"));

        insert("default", "wallets");
        awaitReported(member, "[wallet, wallets]");
        this.cluster.jdbc().update("delete from PROCESSHUB_ENTITY where child_key like '@entity/wallets/%'");
        awaitReported(member, "[wallet]");
        this.cluster.jdbc().update("delete from PROCESSHUB_ENTITY where child_key like '@entity/wallet/%'");
        await().pollInterval(STEP).until(() -> advanceAndReadDetail(member).isEmpty());
        assertThat(output.getAll()).containsOnlyOnce(WARNING + " [wallet]");
    }

    @Tag("long")
    @Test
    void typesAreReportedOnlyWhileNoMemberHasThem(CapturedOutput output) {
        ProcessHubTemplate first = this.cluster.startHub(FirstRelease.class);
        first.entity(MoneyApi.class, "a").add(1);
        first.entity(NoteApi.class, "a").add(1);
        first.start(ChildSpec.of("m", "meter", null)).join();
        first.client(Amount.class, "m").add(1);
        first.send(HubMessage.toEntity(MailApi.class, "later", (mail) -> mail.add(1)).after(Duration.ofDays(365)));
        ProcessHubTemplate second = this.cluster.startHub(SecondRelease.class);
        ProcessHubTemplate caller = this.cluster.startHub(SecondRelease.class, "processhub.cluster.call-only=true");
        // The report of this type proves that a search has run during the deployment.
        insert("default", "ancient");
        awaitReported(second, "[ancient]");

        Duration soon = Duration.ofSeconds(5);
        first.send(HubMessage.toEntity(MoneyApi.class, "a", (money) -> money.add(10)).after(soon));
        first.send(HubMessage.toChild(Amount.class, "m", (meter) -> meter.add(10)).after(soon));
        this.cluster.context(first).close();
        await().until(() -> second.members().size() == 1);
        CLOCK.advance(soon);
        await().untilAsserted(() -> assertThat(causes()).containsExactly("no member defines the type 'wallet'",
                "no member defines the type 'meter'"));
        // A member with these types may be about to join.
        assertThat(detail(second)).contains("[ancient]");
        assertThat(output).doesNotContain("waits for a version", "wallet]");

        awaitReported(second, "[ancient, mail, meter, note, wallet]");
        second.send(MoneyApi.class, "b", (money) -> money.add(7));
        await().until(() -> second.entity(MoneyApi.class, "b").add(0) == 7);
        assertThat(causes()).hasSize(2);
        assertThat(detail(caller)).isEmpty();

        ProcessHubTemplate returned = this.cluster.startHub(FirstRelease.class);
        await().untilAsserted(() -> assertThat(detail(second)).contains("[ancient]"));
        CLOCK.advance(Duration.ofMinutes(1));
        await().until(() -> causes().isEmpty());
        assertThat(returned.entity(MoneyApi.class, "a").add(0)).isEqualTo(11);
        assertThat(returned.client(Amount.class, "m").add(0)).isEqualTo(11);
    }

    private void insert(String hub, String type) {
        this.cluster.jdbc()
            .update("insert into PROCESSHUB_ENTITY (hub_id, child_key, epoch, version, content) values (?, ?, 1, 1, ?)",
                    hub, "@entity/" + type + "/a", new byte[] { '1' });
    }

    /** Return the causes of the messages that wait with all their attempts left. */
    private List<@Nullable String> causes() {
        return this.cluster.jdbc()
            .queryForList("select last_error from PROCESSHUB_MESSAGE where status = 'PENDING' and attempts = 0"
                    + " and last_error is not null order by receiver", String.class);
    }

    private void awaitReported(ProcessHubTemplate member, String types) {
        await().pollInterval(STEP).untilAsserted(() -> assertThat(advanceAndReadDetail(member)).contains(types));
    }

    private String advanceAndReadDetail(ProcessHubTemplate member) {
        CLOCK.advance(Duration.ofMinutes(1));
        return detail(member);
    }

    private String detail(ProcessHubTemplate member) {
        return Objects.toString(HubHealthIndicator.detailsOf(hub(member)).get("undefinedTypes"), "");
    }

    private LocalHub hub(ProcessHubTemplate member) {
        return this.cluster.context(member).getBean(LocalHub.class);
    }

    @Import(SecondRelease.class)
    @ImportAutoConfiguration(HubHealthAutoConfiguration.class)
    static class WithHealth {

    }

}
