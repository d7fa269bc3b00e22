package io.processhub.examples.chat;

import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ChildTestKit;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs the chat from the manual, and reads its events as a browser does. */
@Tag("watches")
@Tag("messages")
@Tag("test-kits")
class ChatClusterTest {

    private static final String END = "";

    /** Each request to the model, through which the test writes the answer. */
    private static final Queue<BlockingQueue<String>> requests = new ConcurrentLinkedQueue<>();

    private final HttpClient http = HttpClient.newHttpClient();

    @AfterEach
    void disconnect() {
        this.http.shutdownNow();
    }

    @Test
    @Tag("extended")
    void answerIsStreamedThroughAReconnectAKillAndACancellation() throws Exception {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)
            .properties("spring.main.web-application-type=servlet", "server.port=0", "server.address=127.0.0.1",
                    "server.shutdown=immediate", "spring.mvc.async.request-timeout=10m",
                    "processhub.durability.store=jdbc", "test.database=" + H2Databases.url())
            .start(2)) {
            post(cluster.members().getFirst(), "/ask?question=why");
            BlockingQueue<String> first = nextRequest();
            TestMember owner = cluster.awaitActive(ChatApi.class, "7");
            TestMember other = cluster.members().stream().filter((member) -> member != owner).findFirst().orElseThrow();
            Queue<String> before = connect(owner);
            first.add("Be");
            expect(before, "RUNNING", "Be");

            Queue<String> events = connect(other);
            expect(events, "RUNNING", "Be");
            first.add("cause");
            expect(events, "RUNNING", "Because");

            cluster.kill(owner);
            // Unlike a crash, the kit interrupts the method, which may still be reported.
            expect(events, "LOST|FAILED", "Because");
            nextRequest().add("Since");
            expect(events, "RUNNING", "Since");

            post(other, "/cancel");
            expect(events, "CANCELED", "Since");
            cluster.awaitMessages();
            assertThat(cluster.messages()).isEmpty();
            assertThat(other.hub().entities(ChatApi.class, Answer.class).find("7")).isEmpty();

            post(other, "/ask?question=how");
            nextRequest().addAll(List.of("Slow", "ly", END));
            expect(events, "COMPLETED", "Slowly");
            expect(events, "how", "Slowly");
        }
    }

    @Test
    void kitRecordsEachValue() throws InterruptedException {
        LanguageModel model = (_, pieces) -> List.of("Be", "cause").forEach(pieces);
        try (ChildTestKit kit = ChildTestKit.entity(Chat.class, "7").with(model).start()) {
            kit.client(ChatApi.class).answer("why");
            assertThat(kit.progress(String.class)).containsExactly("Be", "Because");
        }
    }

    private static BlockingQueue<String> nextRequest() {
        await().until(() -> !requests.isEmpty());
        return requests.remove();
    }

    private static HttpRequest.Builder request(TestMember member, String path) {
        String port = member.context().getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/chats/7" + path));
    }

    private void post(TestMember member, String path) throws Exception {
        HttpRequest request = request(member, path).POST(HttpRequest.BodyPublishers.noBody()).build();
        assertThat(this.http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode()).isEqualTo(200);
    }

    private Queue<String> connect(TestMember member) {
        Queue<String> lines = new ConcurrentLinkedQueue<>();
        this.http.sendAsync(request(member, "/events").build(), HttpResponse.BodyHandlers.ofLines())
            .thenAcceptAsync((response) -> response.body().forEach(lines::add), Thread::startVirtualThread);
        return lines;
    }

    private static void expect(Queue<String> lines, String markers, String text) {
        await().untilAsserted(() -> assertThat(lines)
            .anyMatch((line) -> line.matches(".*(" + markers + ").*") && line.contains("\"" + text + "\"")));
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ Chat.class, ChatController.class, TestApplications.Database.class })
    static class Application {

        @Bean
        LanguageModel model() {
            return (_, pieces) -> {
                BlockingQueue<String> answer = new LinkedBlockingQueue<>();
                requests.add(answer);
                for (String piece = answer.take(); !piece.equals(END); piece = answer.take()) {
                    pieces.accept(piece);
                }
            };
        }

    }

}
