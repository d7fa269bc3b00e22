package io.processhub.browser;

import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

import io.processhub.examples.chat.ChatApplication;
import io.processhub.internal.spring.test.FreePorts;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import io.processhub.support.Timings;
import org.h2.tools.Server;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Uses the manual's chat in a browser, on two members that have their own JVMs. */
@Tag("watches")
@Tag("messages")
@Tag("extended")
@Tag("long")
class ChatPageJvmTest {

    /** Records the statuses, and the delays of drafts and cancellations. */
    private static final String RECORD = """
            window.seen = { statuses: [], drafts: [], cancellations: [] };
            cancel.addEventListener("click", () => seen.clicked = Date.now());
            new MutationObserver(() => {
              seen.statuses.push(outcome.textContent);
              if (outcome.textContent === "RUNNING") seen.drafts.push(Date.now() - draft.textContent.split(":").pop());
              if (outcome.textContent === "CANCELED") seen.cancellations.push(Date.now() - seen.clicked);
            }).observe(document.body, { childList: true, characterData: true, subtree: true });
            """;

    private static final int ENDLESS = 100_000;

    private final TestCluster cluster = new TestCluster();

    private final Map<Integer, TestJvm> members = new HashMap<>();

    private Server database;

    @BeforeEach
    void startDatabase() throws SQLException {
        this.database = Server.createTcpServer("-tcpPort", String.valueOf(FreePorts.first(1))).start();
    }

    @AfterEach
    void stop() {
        TestJvm.kill(this.members.values());
        this.database.stop();
    }

    @Test
    void answerIsStreamedThroughAReconnectAKillAndACancellation() throws Exception {
        // The connection creates the database, which the server's clients may not do.
        try (Chromium browser = Chromium.start();
                Connection _ = DriverManager.getConnection("jdbc:h2:mem:chat", "sa", "")) {
            List<Integer> ports = List.of(startMember(), startMember());
            try (LoadBalancer balancer = new LoadBalancer(ports.getFirst())) {
                BrowserPage page = browser.page();
                page.open(balancer.url("/chats/7/page"));
                page.awaitCount("script", 1);
                page.evaluate(RECORD);
                ask(page, ENDLESS);
                page.awaitText("#outcome", "RUNNING");
                String beginning = page.text("#draft");
                int owner = Integer.parseInt(beginning.substring(1, beginning.indexOf(':')));
                int survivor = ports.get(1 - ports.indexOf(owner));

                for (int member : List.of(owner, survivor)) {
                    balancer.switchTo(member);
                    page.evaluate("seen.drafts = []");
                    awaitUpdates(page, "drafts", 15);
                    assertThat(page.text("#draft")).startsWith(beginning);
                }

                this.members.get(owner).kill();
                page.awaitText("#draft", survivor + ":");
                await().atMost(BrowserPage.TIMEOUT)
                    .until(() -> page.evaluate("seen.statuses.includes('LOST')").asBoolean());

                for (int words : List.of(ENDLESS, ENDLESS, 3)) {
                    page.awaitText("#outcome", "RUNNING");
                    page.evaluate("cancel.click()");
                    page.awaitText("#outcome", "CANCELED");
                    assertThat(page.text("#answer")).isEmpty();
                    ask(page, words);
                }
                awaitUpdates(page, "cancellations", 3);
                page.awaitText("#outcome", "COMPLETED");
                page.awaitText("#answer", survivor + ":");
            }
        }
    }

    /** Start a member, and return its HTTP port. */
    private int startMember() throws IOException {
        int port = FreePorts.first(1);
        TestJvm jvm = TestJvm.of(ChatApplication.class)
            .start(List.of(Shop.arguments(this.cluster.properties("processhub.cluster.join.mode=auto",
                    "server.port=" + port, "spring.mvc.async.request-timeout=10m", "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=always",
                    "test.database=jdbc:h2:tcp://127.0.0.1:" + this.database.getPort() + "/mem:chat"))));
        this.members.put(port, jvm);
        await().atMost(BrowserPage.TIMEOUT)
            .untilAsserted(() -> assertThat(jvm.log()).contains("Started ChatApplication"));
        return port;
    }

    private static void ask(BrowserPage page, int words) {
        page.evaluate("question.value = " + words + "; ask.click()");
    }

    /** Wait for updates of an answer that never ends, and report their median delay. */
    private static void awaitUpdates(BrowserPage page, String delays, int count) {
        await().atMost(BrowserPage.TIMEOUT).until(() -> page.evaluate("seen." + delays).size() >= count);
        List<Long> millis = page.evaluate("seen." + delays).valueStream().map(JsonNode::asLong).sorted().toList();
        Timings.report("chat page: delay of " + delays, Duration.ofMillis(millis.get(millis.size() / 2)),
                Duration.ofSeconds(1));
    }

}
