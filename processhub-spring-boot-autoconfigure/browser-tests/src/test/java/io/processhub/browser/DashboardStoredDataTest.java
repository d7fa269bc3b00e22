package io.processhub.browser;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.HubMessage;
import io.processhub.HubScheduled;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.browser.DashboardRepairTest.Wallet;
import io.processhub.browser.DashboardRepairTest.WalletEntity;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * Checks what the dashboard says about erasures, messages, edits and schedules, on one
 * member.
 */
@Tag("actuator")
@Tag("entities")
@Tag("messages")
@Tag("schedules")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DashboardStoredDataTest {

    private Chromium browser;

    private BrowserPage page;

    private Shop shop;

    @BeforeAll
    void start() throws Exception {
        this.browser = Chromium.start();
        this.page = this.browser.page();
        this.shop = Shop.start(List.of(Database.class, WalletEntity.class, Sweeps.class), Shop.WRITABLE,
                "processhub.durability.store=jdbc", "processhub.messages.max-attempts=1",
                "processhub.durability.time-limit=3s", "management.endpoint.processhub.show-values=always");
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(this.page.problems()).noneMatch((problem) -> problem.contains("Runtime.exceptionThrown"));
    }

    @AfterEach
    void resumeAllMessages() {
        this.shop.hub().messagePauses().forEach((pause) -> this.shop.hub().resumeMessages(pause.messages()));
    }

    @AfterAll
    void stop() {
        if (this.browser != null) {
            this.browser.close();
        }
        if (this.shop != null) {
            this.shop.close();
        }
    }

    @Test
    void longErasureIsShownOnEveryViewUntilItsResult() throws Exception {
        try (Deposits _ = new Deposits(wallet("ada"))) {
            open("entity?type=wallet&id=ada");
            confirm("Erase ada");
            // Longer than the usual timeout of an HTTP request.
            await().atMost(Duration.ofMinutes(2))
                .failFast(() -> assertThat(this.page.count("#toast .bad")).as("error notices").isZero())
                .until(() -> this.page.text("#toast").matches(".*ada is still running.* (6[2-9]|[7-9]\\d) s.*"));
            this.page.activate("Overview");
            assertThat(this.page.text("#toast")).doesNotContain("did not respond").contains("ada is still running");
            DashboardRepairTest.inspect(this.page, "erasing");
        }
        this.page.awaitText("#toast", "The erasure of ada is complete. Erased 1 entity");
        this.page.awaitCount("#toast .info", 0);
        while (this.page.count("#toast button") > 0) {
            this.page.activate("Dismiss");
        }
        assertThat(this.page.text("#toast")).isEmpty();
    }

    @Test
    void failureOfAnErasureOutlastsAProxysTimeoutAndAReload() throws Exception {
        try (PrefixProxy proxy = new PrefixProxy(this.shop.url("")); Deposits _ = new Deposits(wallet("grace"))) {
            this.page.open(proxy.url(Shop.PAGE + "#/entity?type=wallet&id=grace"));
            this.page.activate("Erase grace");
            this.page.awaitText("dialog[open]", "This erases");
            proxy.timeOutErasures();
            this.page.activate("confirm");
            this.page.awaitText("#toast", "grace is still running");
            this.page.awaitText("#toast .info [aria-hidden]", " s");
            assertThat(this.page.text("#toast")).doesNotContain("504");

            open("overview");
            this.page.awaitText("#toast", "grace is still running");
            await().atMost(BrowserPage.TIMEOUT).pollInterval(Duration.ofSeconds(3)).until(() -> {
                Time.advance(Duration.ofMinutes(2));
                return this.page.count("#toast .bad") == 1;
            });
            assertThat(this.page.text("#toast .bad")).contains("is incomplete", "keep arriving")
                .doesNotContain("Exception");
            this.page.evaluate("document.querySelector('#toast .bad button').click()");
        }
    }

    @Test
    void messagesOpenOnWhatThereIsAndCountsOpenTheirRows() throws Exception {
        ProcessHubTemplate hub = this.shop.hub();
        hub.pauseMessages(MessageSelector.ofGroup("acme"));
        HubMessage deposit = HubMessage.toEntity(Wallet.class, "bob", (wallet) -> wallet.deposit(1, ""))
            .inGroup("acme");
        Stream.of(deposit, deposit, deposit.after(Duration.ofDays(1))).forEach(hub::send);
        open("messages");
        this.page.awaitCount("#messages tbody tr", 3);
        assertThat(this.page.text("#state option:checked")).isEqualTo("Pending");
        for (String card : List.of("#groups [data-label=\"Due messages\"]", "#causes")) {
            this.page.awaitText(card + " a", "2");
            this.page.evaluate("document.querySelector('" + card + " a').click()");
            this.page.awaitText("#state option:checked", "Due");
            this.page.awaitCount("#messages tbody tr", 2);
        }
        DashboardRepairTest.inspect(this.page, "due-messages");

        hub.send(Wallet.class, "fails-1", (wallet) -> wallet.deposit(0, ""));
        open("overview");
        this.page.awaitText("#attention", "1 dead letter");
        this.page.activate("Messages");
        this.page.activate("Discard all dead letters");
        this.page.awaitText("dialog[open]", "1 dead letter on");
        hub.send(Wallet.class, "fails-2", (wallet) -> wallet.deposit(0, ""));
        this.page.awaitCount("#messages tbody tr", 2);
        this.page.activate("confirm");
        this.page.awaitText("dialog[open]", "2 dead letters");
        this.page.activate("confirm");
        this.page.awaitText("#toast", "Discarded 2 dead letters");
        this.page.awaitText("#messages", "No messages are in this state");
        assertThat(this.page.text("#state option:checked")).isEqualTo("Dead letters");
    }

    @Test
    void pauseBeyondTheListedOnesIsMarkedFoundAndResumed() {
        ProcessHubTemplate hub = this.shop.hub();
        IntStream.range(0, 1010).forEach((i) -> hub.pauseMessages(MessageSelector.ofGroup("g" + i)));
        String group = hub.messagePauses().getLast().messages().group();
        hub.send(HubMessage.toEntity(Wallet.class, "tenant", (wallet) -> wallet.deposit(1, "resumed")).inGroup(group));
        open("overview");
        this.page.awaitText("#attention", "not listed here: 1007");
        open("messages?state=pending");
        this.page.awaitText("#pauses", "enter it in the Group filter");
        this.page.awaitText("#groups .pill", "Paused");
        assertThat(this.page.text("#groups button")).isEqualTo("Resume");

        this.page.activate(group);
        this.page.awaitCount("#pauses tbody tr", 1);
        assertThat(this.page.text(".title button")).isEqualTo("Resume");
        this.page.activate("Resume messages of group " + group);
        this.page.awaitText("#toast", "Ended 1 pause");
        this.page.awaitText("#messages", "No messages on this page");
        assertThat(hub.messagePauses()).hasSize(1009);
    }

    @Test
    void entityActionsUseTheOperatorsTerms() {
        wallet("eve").deposit(1, "first");
        open("children?type=wallet");
        this.page.tabTo("Pause messages of type wallet");
        assertThat(this.page.text(".title")).doesNotContain("Pause all");

        open("child?id=@entity/wallet/eve");
        this.page.awaitText("#no-pause", "An entity cannot be paused");
        this.page.activate("pause the messages of its type");
        this.page.tabTo("Pause messages of type wallet");

        open("entity?type=wallet&id=eve");
        this.page.activate("Delete eve");
        this.page.awaitText("dialog[open]", "messages to itself");
        this.page.press("Escape");
        this.page.activate("Edit state of eve");
        Map.of("{\"cents\": \"ten\", \"note\": \"\"}", "cents: \"ten\" (expected: long)", "{\"cents\": 1",
                "not valid JSON", "{\"cents\": 1, \"nose\": \"\"}", "[nose]", "[]",
                "expected: an object with cents, note")
            .forEach((json, problem) -> {
                this.page.tabTo("new-state");
                this.page.evaluate("document.activeElement.select()");
                this.page.type(json);
                this.page.activate("confirm");
                this.page.awaitText("dialog[open] [role=alert]", problem);
                assertThat(this.page.text("dialog[open] [role=alert]")).hasSizeLessThan(160)
                    .doesNotContain("Exception", "jackson", "@");
            });
        this.page.press("Escape");
    }

    @Test
    void pausedScheduleKeepsItsRunsAndAnnouncesAMissedOne() throws Exception {
        open("schedules?name=sweep");
        this.page.awaitText("#schedules", "Succeeded");
        String timetable = this.page.text("#schedules [data-label=Name] small");
        this.page.activate("Pause @schedule/sweep");
        this.page.awaitText("#schedules", "Missed");
        assertThat(this.page.text("#schedules")).contains("Paused", "Succeeded");
        assertThat(this.page.text("#schedules [data-label=Name] small")).isNotEmpty().isEqualTo(timetable);
        DashboardRepairTest.inspect(this.page, "paused-schedule");
        this.page.activate("Resume @schedule/sweep");
        this.page.awaitText("dialog[open]", "was missed during the pause. It starts now");
        this.page.activate("confirm");
        this.page.awaitText("#toast", "Resumed");
    }

    @Test
    void scheduleShowsItsLastTwentyRunsEvenWhilePaused() throws Exception {
        open("schedules");
        this.page.activate("Recent runs of upload");
        this.page.awaitText("h1", "upload");
        this.page.awaitCount("#runs tbody tr", 20);
        this.page.activate("Pause @schedule/upload");
        this.page.awaitText("#schedules", "Paused");
        assertThat(this.page.count("#runs tbody tr")).isEqualTo(20);
        assertThat(this.page.text("#runs tbody")).contains("Succeeded", "Failed", "IllegalStateException: ******")
            .doesNotContain("s3cret");
        assertThat(this.page.text("#runs [data-label=\"Scheduled for\"]")).matches(".*\\d\\d:\\d\\d:\\d\\d");
        assertThat(this.page.text("#runs [data-label=Started]")).matches(".*\\d\\d:\\d\\d:\\d\\d.*(ago|now)");
        assertThat(this.page.text("#runs [data-label=Duration]")).matches("\\d+ ms|\\d\\.\\d s|\\d{2,} s");
        assertThat(this.page.text("#runs [data-label=Member]")).contains(this.shop.hub().localMember().name());
        DashboardRepairTest.inspect(this.page, "schedule-runs");

        open("schedules?name=typo");
        this.page.awaitText("#schedules", "no schedule with this name");
    }

    private Wallet wallet(String id) {
        return this.shop.hub().entity(Wallet.class, id);
    }

    private void open(String view) {
        this.page.open(this.shop.url(Shop.PAGE + "#/" + view));
    }

    private void confirm(String action) {
        this.page.activate(action);
        this.page.awaitCount("dialog[open]", 1);
        this.page.activate("confirm");
    }

    /** Keeps writing to an entity, so that its erasure cannot complete. */
    private static final class Deposits implements AutoCloseable {

        private final ScheduledExecutorService caller = Executors.newSingleThreadScheduledExecutor();

        Deposits(Wallet wallet) {
            wallet.deposit(1, "first");
            // A call that meets the deletion may fail, and must not end the series.
            var _ = this.caller.scheduleWithFixedDelay(() -> {
                var _ = catchThrowable(() -> wallet.deposit(1, "again"));
            }, 0, 20, TimeUnit.MILLISECONDS);
        }

        @Override
        public void close() {
            this.caller.close();
        }

    }

    static class Sweeps {

        private final AtomicInteger uploads = new AtomicInteger();

        @HubScheduled(name = "sweep", cron = "*/3 * * * * *")
        void sweep() {
        }

        @HubScheduled(name = "upload", fixedDelay = "200ms")
        void upload() {
            if (this.uploads.incrementAndGet() % 3 == 0) {
                throw new IllegalStateException("The partner rejected the token s3cret");
            }
        }

    }

    static class Database {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:stored;DB_CLOSE_DELAY=-1");
        }

    }

}
