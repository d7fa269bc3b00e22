package io.processhub.browser;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildCallException;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Repairs an unreadable entity and its dead letters in the dashboard, by keyboard. */
@Tag("actuator")
@Tag("entities")
@Tag("messages")
@Tag("extended")
class DashboardRepairTest {

    private static final String HTML = "</textarea><img src=x onerror='window.injected=1'> a/b#c%20&d";

    /** The first integer that a JavaScript number cannot hold. */
    private static final long LARGE = 9_007_199_254_740_993L;

    @Test
    void unreadableEntityIsFoundRepairedAndCalled() throws Exception {
        try (Chromium browser = Chromium.start();
                Shop shop = Shop.start(List.of(Database.class, WalletEntity.class), Shop.WRITABLE,
                        "processhub.durability.store=jdbc", "processhub.messages.max-attempts=1",
                        "processhub.durability.time-limit=3s", "processhub.messages.receivers.wallet.max-concurrent=5",
                        "management.endpoint.processhub.show-values=always")) {
            ProcessHubTemplate hub = shop.hub();
            Stream.of(HTML, "ada", "grace").forEach((id) -> hub.entity(Wallet.class, id).deposit(1, id));
            String key = "@entity/wallet/" + HTML;
            hub.stop(key).join();
            new JdbcTemplate(shop.context().getBean(DataSource.class)).update(
                    "update PROCESSHUB_ENTITY set content = ? where child_key = ?",
                    ("{\"cents\":" + LARGE + ",\"remark\":\"" + HTML + "\"}").getBytes(StandardCharsets.UTF_8), key);
            Wallet wallet = hub.entity(Wallet.class, HTML);
            assertThatThrownBy(wallet::balance).isInstanceOf(ChildCallException.class);
            String retried = hub.send(Wallet.class, HTML, (receiver) -> receiver.deposit(LARGE, HTML));
            String discarded = hub.send(Wallet.class, HTML, (receiver) -> receiver.deposit(5, "twice"));

            BrowserPage page = browser.page();
            page.open(shop.url(Shop.PAGE));
            page.awaitText("#attention", "2 dead letters");
            inspect(page, "dead-letters");
            page.activate("Drain " + hub.localMember().name());
            page.awaitText("dialog[open]", "entities are unavailable");
            page.press("Escape");
            findAndRepair(page);
            assertThat(wallet.balance()).isEqualTo(new Balance(LARGE, HTML));

            renderDuringANavigation(page);
            page.activate("Overview");
            page.activate("Show all dead letters");
            page.awaitCount("#messages tbody tr", 2);
            assertThat(page.text("#messages td pre")).contains(HTML, String.valueOf(LARGE));
            assertThat(page
                .evaluate("getComputedStyle(document.querySelector('#messages [data-label=Status]')).overflowWrap")
                .asString()).isEqualTo("normal");
            inspect(page, "messages");
            confirm(page, "Discard message " + discarded);
            page.awaitCount("#messages tbody tr", 1);
            confirm(page, "Retry message " + retried);
            await().untilAsserted(() -> assertThat(wallet.balance().cents()).isEqualTo(2 * LARGE));
            actOnFilteredLetters(page, hub);
            pauseAndDiscard(page, shop);

            hub.stop("@entity/wallet/ada").join();
            page.open(shop.url(Shop.PAGE + "#/child?id=@entity/wallet/ada"));
            page.awaitText(".title .pill", "Passivated");
            page.activate("Show entity");
            hub.send(HubMessage.toEntity(Wallet.class, "ada", Wallet::balance).after(Duration.ofDays(1)));
            page.awaitText("#entity-messages", "Not due yet");
            page.awaitText("#entity-messages", "Next attempt");
            resolveAnEditConflict(page, hub);
            page.activate("Edit state of ada");
            page.awaitCount("dialog[open]", 1);
            // The next dialog opens before the browser has reported the end of this one.
            page.evaluate("document.querySelector('#cancel').click();"
                    + "document.querySelector('[aria-label=\"Delete ada\"]').click()");
            page.activate("confirm");
            page.awaitText("#missing", "neither stored nor active");
            previewAndErase(page, shop);
            assertThat(page.problems())
                .allMatch((problem) -> problem.matches(".*(40[09].*/replace-state|404.*/entity\\?).*"));
        }
    }

    /**
     * The URL changes before the browser reports it. A poll can end in between, and must
     * not render the new view with the data of the old one.
     */
    private static void renderDuringANavigation(BrowserPage page) {
        page.evaluate("location.hash = '#/messages'; document.dispatchEvent(new Event('visibilitychange'))");
        page.awaitCount("#messages tbody tr", 2);
        assertThat(page.problems()).noneMatch((problem) -> problem.contains("Runtime.exceptionThrown"));
    }

    private static void resolveAnEditConflict(BrowserPage page, ProcessHubTemplate hub) throws IOException {
        page.activate("Edit state of ada");
        hub.entity(Wallet.class, "ada").deposit(1, "meanwhile");
        page.awaitText("#stored-state", "meanwhile");
        rename(page, "ada", "edited");
        page.awaitText("dialog[open] [role=alert]", "The state has changed");

        page.activate("Reload the state");
        page.awaitText("dialog[open] pre", "edited");
        assertThat(page.evaluate("document.querySelector('#new-state').value").asString()).contains("meanwhile");
        inspect(page, "edit-conflict");
        page.activate("Use my text");
        hub.entity(Wallet.class, "ada").deposit(1, "once more");
        page.awaitText("#stored-state", "once more");
        rename(page, "edited", "kept");
        page.awaitText("dialog[open] [role=alert]", "The state has changed");
        page.activate("cancel");

        page.activate("Edit state of ada");
        page.activate("Use my text");
        page.activate("confirm");
        page.awaitText("#toast", "Replaced the state of ada");
        assertThat(hub.entity(Wallet.class, "ada").balance()).isEqualTo(new Balance(1, "kept"));
    }

    private static void previewAndErase(BrowserPage page, Shop shop) throws IOException {
        page.activate("Erase ada");
        page.awaitText("dialog[open]", "1 message and 0 pauses");
        page.activate("cancel");
        shop.hub().entity(Wallet.class, "ada").deposit(1, "again");
        page.awaitText("#stored-state", "again");
        page.activate("Erase ada");
        page.awaitText("dialog[open]", "This erases 1 entity, 1 message and 0 pauses");
        inspect(page, "erase");
        shop.hub().send(HubMessage.toEntity(Wallet.class, "ada", Wallet::balance).after(Duration.ofDays(1)));
        page.activate("confirm");
        page.awaitText("#toast", "Erased 1 entity, 2 messages and 0 pauses");
        page.awaitText("#missing", "neither stored nor active");
    }

    private static void actOnFilteredLetters(BrowserPage page, ProcessHubTemplate hub) throws IOException {
        Stream.of("lost-1", "lost-2", "other")
            .forEach((id) -> hub.send(Wallet.class, id, (wallet) -> wallet.deposit(0, "fails")));
        page.awaitCount("#messages tbody tr", 3);
        confirm(page, "Retry all dead letters");
        page.awaitText("#toast", "Retried 3 dead letters");
        await().until(() -> new JdbcTemplate(new Database().dataSource())
            .queryForList("select id from PROCESSHUB_MESSAGE where status = 'DEAD'")
            .size() == 3);
        page.tabTo("search");
        page.type("lost");
        page.awaitCount("#messages tbody tr", 2);
        inspect(page, "filtered-messages");
        confirm(page, "Discard all dead letters that match lost");
        page.awaitText("#toast", "Discarded 2 dead letters");
    }

    private static void pauseAndDiscard(BrowserPage page, Shop shop) throws IOException {
        page.open(shop.url(Shop.PAGE + "#/messages"));
        confirm(page, "Pause messages of limit wallet");
        page.awaitText("#pauses", "operator anonymous");
        Stream.of(HTML, HTML, "kept")
            .forEach((group) -> shop.hub()
                .send(HubMessage.toEntity(Wallet.class, "grace", (wallet) -> wallet.deposit(10, group))
                    .inGroup(group)));
        page.awaitCount("#groups tbody tr", 2);
        page.activate(HTML);
        page.awaitCount("#messages tbody tr", 2);
        page.awaitText("#messages", "Messages of limit wallet, by operator anonymous");
        page.awaitText("#causes", "Paused");
        inspect(page, "paused-messages");
        confirm(page, "Discard all pending messages of group " + HTML);
        page.awaitText("#toast", "Discarded 2 messages");
        shop.hub()
            .send(HubMessage.toEntity(Wallet.class, "grace", Wallet::balance).inGroup(HTML).after(Duration.ofHours(1)));
        page.awaitText("#messages", "balance");
        assertThat(page.text("#messages [data-label=Status]")).startsWith("Paused").doesNotContain("Next attempt");
        shop.hub().pauseMessages(MessageSelector.ofLimit("wallet"), Duration.ofHours(1));
        page.awaitText("#pauses", "2 pauses");
        assertThat(page.count("#pauses button")).isOne();
        inspect(page, "two-pauses");
        page.activate("Resume messages of limit wallet");
        page.awaitText("dialog[open]", "This ends 2 pauses");
        page.activate("confirm");
        page.awaitCount("#pauses", 0);
        await().until(() -> shop.hub().entity(Wallet.class, "grace").balance().equals(new Balance(11, "kept")));
    }

    private static void findAndRepair(BrowserPage page) throws IOException {
        page.activate("Entities");
        page.awaitCount("#entities tbody tr", 3);
        inspect(page, "entities");
        page.tabTo("prefix");
        page.type("</");
        page.awaitCount("#entities tbody tr", 1);
        assertThat(page.text("#entities .pill")).isEqualTo("Unreadable");
        page.activate(HTML);
        page.awaitText("#unreadable", "[remark]");
        assertThat(page.text("h1")).isEqualTo(HTML);
        page.awaitText("#last-error", "[remark]");
        page.awaitCount("#entity-messages tbody tr", 2);
        page.awaitText("#entity-messages", "Dead letter");
        page.awaitText("#last-move", "No move is on record.");
        inspect(page, "unreadable");
        page.activate("Edit state of " + HTML);
        rename(page, "remark", "nose");
        page.awaitText("dialog[open] [role=alert]", "[nose]");
        inspect(page, "editor");
        rename(page, "nose", "note");
        page.awaitText("#toast", "Replaced the state of " + HTML);
        page.awaitCount("#unreadable", 0);
        inspect(page, "repaired");
    }

    private static void rename(BrowserPage page, String from, String to) {
        page.tabTo("new-state");
        page.evaluate(
                "((e, word) => e.setSelectionRange(e.value.indexOf(word), e.value.indexOf(word) + word.length))(document.activeElement, '"
                        + from + "')");
        page.type(to);
        page.activate("confirm");
    }

    private static void confirm(BrowserPage page, String action) {
        page.activate(action);
        page.awaitCount("dialog[open]", 1);
        page.activate("confirm");
    }

    static void inspect(BrowserPage page, String name) throws IOException {
        assertThat(page.count("main img, dialog img, #toast img")).as(name).isZero();
        page.screenshots(name);
        page.resize(400, 700);
        assertThat(page.fitsItsWidth()).as("%s fits into 400 px", name).isTrue();
        assertThat(page.evaluate("""
                [...document.querySelectorAll('td:not(:first-child, .actions)')]
                    .filter((cell) => !getComputedStyle(cell, '::before').content.includes(cell.dataset.label))
                    .map((cell) => cell.dataset.label).join()""").asString())
            .as("the cells of %s without a label", name)
            .isEmpty();
        page.screenshots(name + "-400");
        page.resize(1320, 700);
    }

    public record Balance(long cents, String note) {
    }

    public interface Wallet {

        void deposit(long cents, String note);

        Balance balance();

    }

    @HubProcess(value = "wallet", idleTimeout = "1h")
    static class WalletEntity implements Wallet {

        private final State<Balance> state;

        WalletEntity(State<Balance> state) {
            this.state = state;
        }

        @Override
        public void deposit(long cents, String note) {
            if (cents == 0) {
                throw new IllegalArgumentException("The amount is zero");
            }
            this.state.set(new Balance(balance().cents() + cents, note));
        }

        @Override
        public Balance balance() {
            return this.state.orElse(new Balance(0, ""));
        }

    }

    static class Database {

        @Bean
        DataSource dataSource() {
            return new DriverManagerDataSource("jdbc:h2:mem:repair;DB_CLOSE_DELAY=-1");
        }

    }

}
