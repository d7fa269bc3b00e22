package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.TestJvm;
import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.tomcat.autoconfigure.servlet.TomcatServletWebServerAutoConfiguration;
import org.springframework.boot.web.server.context.WebServerInitializedEvent;
import org.springframework.boot.web.servlet.ServletRegistrationBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.SoftAssertions.assertSoftly;
import static org.awaitility.Awaitility.await;

/**
 * Sends SIGTERM to a JVM that has SQL statements, a web request and a call in progress.
 */
@Tag("supervision")
@Tag("calls")
@Tag("extended")
class SigtermJvmTest {

    private static final int WRITERS = 4;

    @Test
    void workInProgressFinishes() throws Exception {
        terminate(1);
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "static-quorum", "database" })
    void workInProgressFinishesWithAQuorum(String strategy) throws Exception {
        terminate(2, "processhub.partition-tolerance.strategy=" + strategy,
                strategy.equals("database") ? "processhub.durability.initialize-schema=always"
                        : "processhub.partition-tolerance.static-quorum.quorum-size=2");
    }

    private void terminate(int remaining, String... more) throws Exception {
        try (TestDatabase postgres = TestDatabase.postgres();
                TestApplications members = new TestApplications();
                HttpClient client = HttpClient.newHttpClient()) {
            JdbcTemplate sql = postgres.jdbc();
            sql.execute("create table batch (child text, number int); create table note (text text)");
            String[] properties = TestCluster.merge(List.of(TestCluster.LONG_LEASE, "test.database=" + postgres.url()),
                    more);
            try (TestJvm jvm = TestJvm.of(WebApplication.class).start(members.cluster.properties(properties))) {
                await().until(() -> !notes(sql, "port %").isEmpty());
                List<ConfigurableApplicationContext> others = IntStream.range(0, remaining)
                    .mapToObj((_) -> members.start(Application.class, properties))
                    .toList();
                ProcessHubTemplate hub = others.getFirst().getBean(ProcessHubTemplate.class);
                others.forEach((other) -> other.getBean(Hub.class).cordon(true));
                awaitTakingChildren(hub, remaining + 1, 1);
                IntStream.range(0, WRITERS)
                    .forEach((i) -> hub.start(ChildSpec.of("writer-" + i, Writer.class)).join().orThrow());
                hub.start(ChildSpec.of("parent", Idle.class, "")).join().orThrow();
                others.getFirst().getBean(Hub.class).pauseMoves(true);
                await().until(() -> others.stream().allMatch((other) -> other.getBean(Hub.class).areMovesPaused()));
                others.forEach((other) -> other.getBean(Hub.class).cordon(false));
                awaitTakingChildren(hub, remaining + 1, remaining + 1);

                URI uri = URI.create("http://127.0.0.1:" + notes(sql, "port %").getFirst().substring(5));
                CompletableFuture<String> response = client
                    .sendAsync(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString())
                    .thenApply(HttpResponse::body);
                CompletableFuture<String> reply = hub.ask("parent", "start", String.class, TestApplications.LONG);
                await().until(() -> notes(sql, "waiting").size() == 2 && lastBatches(sql).size() == WRITERS);
                jvm.stop();

                int last = lastBatches(sql).stream().mapToInt(Integer::intValue).max().orElseThrow();
                await().until(() -> lastBatches(sql).stream().allMatch((n) -> n > last));
                assertSoftly((softly) -> {
                    softly
                        .assertThat(
                                sql.queryForList("select child from batch group by child, number having count(*) > 1"))
                        .as("batches written twice")
                        .isEmpty();
                    softly.assertThat(notes(sql, "finally")).hasSize(WRITERS);
                    softly.assertThat(response.join()).isEqualTo("updated");
                    softly.assertThat(reply).isCompletedWithValue("updated");
                    softly
                        .assertThat(Stream.of("web", "web-stopped", "call", "call-stopped")
                            .filter((id) -> hub.find(id).isPresent()))
                        .containsExactly("web", "call");
                });
            }
            finally {
                members.killAll();
            }
        }
    }

    private static void awaitTakingChildren(ProcessHubTemplate hub, int members, int up) {
        await().until(() -> hub.quorum().held() && hub.members().size() == members
                && hub.members().stream().filter((member) -> member.isUp()).count() == up);
    }

    private static List<String> notes(JdbcTemplate sql, String pattern) {
        return sql.query("select text from note where text like ?", (row, _) -> row.getString(1), pattern);
    }

    private static List<Integer> lastBatches(JdbcTemplate sql) {
        return sql.query("select max(number) from batch group by child", (row, _) -> row.getInt(1));
    }

    /** Start, update, call and stop children; return what the updated one replies. */
    private static String operate(ProcessHubTemplate hub, String id) {
        hub.start(ChildSpec.of(id, Idle.class, "started")).join().orThrow();
        hub.update(ChildSpec.of(id, Idle.class, "updated")).join().orThrow();
        hub.start(ChildSpec.of(id + "-stopped", Idle.class, "")).join().orThrow();
        hub.stop(id + "-stopped").join().orThrow();
        hub.refresh();
        hub.refreshAsync().join();
        return await().until(() -> hub.ask(id, "args", String.class).join(), "updated"::equals);
    }

    @HubProcess("writer")
    static class Writer implements ChildProcess<Void>, Handover<Integer> {

        private final JdbcTemplate sql;

        private int next;

        Writer(DataSource database) {
            this.sql = new JdbcTemplate(database);
        }

        @Override
        public void run(ChildContext<Void> child) {
            try {
                while (child.isActive()) {
                    this.sql.update("insert into batch select ?, ? from pg_sleep(0.4)", child.key().value(), this.next);
                    child.checkpoint(++this.next);
                }
            }
            finally {
                this.sql.update("insert into note select 'finally' from pg_sleep(0.1)");
            }
        }

        @Override
        public Integer exportState() {
            return this.next;
        }

        @Override
        public void importState(Integer state) {
            this.next = state;
        }

    }

    @HubProcess("idle")
    static class Idle implements ChildProcess<String>, MessageReceiver<String> {

        private final ChildContext<String> child;

        private final ProcessHubTemplate hub;

        private final DataSource database;

        Idle(ChildContext<String> child, ProcessHubTemplate hub, DataSource database) {
            this.child = child;
            this.hub = hub;
            this.database = database;
        }

        @Override
        public void run(ChildContext<String> child) throws InterruptedException {
            while (child.isActive()) {
                child.sleep(Duration.ofHours(1));
            }
        }

        @Override
        public Object receive(String message) {
            if (message.equals("args")) {
                return this.child.args();
            }
            new JdbcTemplate(this.database).update("insert into note values ('waiting')");
            await().atMost(TestApplications.LONG).until(() -> this.hub.localMember().isLeaving());
            return operate(this.hub, "call");
        }

    }

    static class Sources {

        @Bean
        ChildSource empty() {
            return Stream::empty;
        }

    }

    @PlainApplication
    @Import({ Writer.class, Idle.class, Sources.class, TestApplications.Database.class })
    static class Application {

    }

    @PlainApplication
    @ImportAutoConfiguration(TomcatServletWebServerAutoConfiguration.class)
    @Import({ Writer.class, Idle.class, Sources.class, TestApplications.Database.class })
    static class WebApplication {

        private final CompletableFuture<Boolean> drained = new CompletableFuture<>();

        private volatile int port;

        static void main(String[] args) {
            SpringApplication application = new SpringApplication(WebApplication.class);
            application.setDefaultProperties(Map.of("server.port", 0, "server.address", "127.0.0.1"));
            ConfigurableApplicationContext context = application.run(args);
            new JdbcTemplate(context.getBean(DataSource.class)).update("insert into note values (?)",
                    "port " + context.getBean(WebApplication.class).port);
        }

        @EventListener
        void started(WebServerInitializedEvent event) {
            this.port = event.getWebServer().getPort();
        }

        @EventListener(ProcessHubEvent.DrainCompleted.class)
        void drained() {
            this.drained.complete(true);
        }

        @Bean
        ServletRegistrationBean<HttpServlet> servlet(ProcessHubTemplate hub, DataSource database) {
            return new ServletRegistrationBean<>(new HttpServlet() {

                @Override
                protected void doGet(HttpServletRequest request, HttpServletResponse response) throws IOException {
                    new JdbcTemplate(database).update("insert into note values ('waiting')");
                    WebApplication.this.drained.join();
                    response.getWriter().print(operate(hub, "web"));
                    // Send the response now. A graceful shutdown waits for the servlet
                    // to return, but not for Tomcat to flush its buffer afterward.
                    response.getWriter().close();
                }

            });
        }

    }

}
