package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.H2Databases;
import io.processhub.support.SmallSizes;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a member whose due messages are all paused. */
@Tag("messages")
@Tag("extended")
class PausedBacklogClusterTest {

    private static final MessageSelector PAUSED = MessageSelector.ofGroup("paused");

    private static final Duration MEASURED = Duration.ofSeconds(30);

    private static final Set<Integer> DELIVERED = ConcurrentHashMap.newKeySet();

    @Tag("long")
    @ParameterizedTest
    @ValueSource(ints = { 0, 8 })
    void pausedMessagesAtMostDoubleWhatAnIdleMemberReads(int limit) throws Exception {
        try (TestDatabase database = TestDatabase.postgres();
                DatabaseEndpoint endpoint = new DatabaseEndpoint(database.url());
                TestApplications members = members(endpoint.url())) {
            ProcessHubTemplate hub = (limit == 0) ? members.startHub(Application.class) : members
                .startHub(Application.class, "processhub.messages.receivers.inbox.max-concurrent=" + limit);
            long idle = measure(endpoint);
            sendPaused(hub, members.context(hub), 20_000);
            await().until(() -> countedAsPaused(members.context(hub)) == 2000);
            // The member first has to read all messages once.
            await().until(() -> {
                long before = endpoint.responseBytes();
                Thread.sleep(Duration.ofSeconds(6));
                return endpoint.responseBytes() - before < idle;
            });

            long paused = measure(endpoint);
            System.out.println("Read " + idle + " bytes without paused messages, and " + paused + " with them");
            assertThat(paused).isLessThanOrEqualTo(2 * idle);
            hub.resumeMessages(PAUSED);
            await().atMost(Duration.ofMinutes(10)).until(DELIVERED::size, (delivered) -> delivered == 20_000);
        }
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = { "postgres", "mariadb", "h2" })
    void changesAmongUnreadMessagesAreNoticed(String vendor) {
        try (SmallSizes _ = SmallSizes.inJvm(Map.of("MessagePoller.PAGE", 50));
                TestDatabase database = vendor.equals("mariadb") ? TestDatabase.mariaDb() : TestDatabase.postgres();
                TestApplications members = members(vendor.equals("h2") ? H2Databases.url() : database.url())) {
            ProcessHubTemplate hub = members.startHub(Application.class);
            ConfigurableApplicationContext context = members.context(hub);
            JdbcTemplate jdbc = context.getBean(JdbcTemplate.class);
            String hidden = hub.send(message(-1).after(Duration.ofDays(1)));
            sendPaused(hub, context, 120);
            await().until(() -> countedAsPaused(context) == 120);

            // This is how a message appears that commits late and without a notification.
            long oldest = Objects.requireNonNull(jdbc
                .queryForObject("select min(ready_at) from PROCESSHUB_MESSAGE where inbox is not null", Long.class));
            jdbc.update("update PROCESSHUB_MESSAGE set ready_at = ?, due_at = ? where id = ?", oldest, oldest, hidden);
            await().until(() -> DELIVERED.contains(-1));

            jdbc.update("delete from PROCESSHUB_MESSAGE where receiver = '@entity/inbox/7'");
            await().until(() -> countedAsPaused(context) == 118);
            assertThat(DELIVERED).hasSize(1);

            hub.pauseMessages(PAUSED, Duration.ofSeconds(1));
            await().until(() -> DELIVERED.size() == 119);
        }
    }

    @Tag("long")
    @Test
    void pauseOfATypeEndsForAChildThatChangesItsType() {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications members = members(database.url())) {
            ProcessHubTemplate hub = members.startHub(Application.class);
            hub.startAll(List.of(ChildSpec.of("feed", "first", null))).join().orThrow();
            hub.pauseMessages(MessageSelector.ofType("first"));
            IntStream.range(0, 120)
                .forEach((i) -> hub.send(HubMessage.toChild(Inbox.class, "feed", (inbox) -> inbox.receive(i))));
            await().until(() -> countedAsPaused(members.context(hub)) == 120);

            hub.stopAll(List.of("feed")).join().orThrow();
            hub.startAll(List.of(ChildSpec.of("feed", "second", null))).join().orThrow();
            await().untilAsserted(() -> assertThat(DELIVERED).hasSize(120));
        }
    }

    private static TestApplications members(String url) {
        DELIVERED.clear();
        return TestApplications.withPreset(url, "spring.main.web-application-type=none", "spring.datasource.url=" + url,
                "processhub.durability.initialize-schema=always");
    }

    private static void sendPaused(ProcessHubTemplate hub, ConfigurableApplicationContext context, int count) {
        hub.pauseMessages(PAUSED);
        IntStream.range(0, count)
            .boxed()
            .gather(Gatherers.windowFixed(500))
            .forEach((numbers) -> context.getBean(TransactionTemplate.class)
                .executeWithoutResult((_) -> numbers.forEach((i) -> hub.send(message(i).inGroup("paused")))));
    }

    private static HubMessage message(int number) {
        return HubMessage.toEntity(Inbox.class, String.valueOf(number % 100), (inbox) -> inbox.receive(number));
    }

    private static int countedAsPaused(ConfigurableApplicationContext context) {
        MessageStalls.Waiting paused = context.getBean(LocalHub.class)
            .messages()
            .stalls()
            .waiting()
            .get(MessageWait.Cause.PAUSE);
        return (paused != null) ? paused.count() : 0;
    }

    private static long measure(DatabaseEndpoint endpoint) throws InterruptedException {
        long before = endpoint.responseBytes();
        Thread.sleep(MEASURED);
        return endpoint.responseBytes() - before;
    }

    public interface Inbox {

        void receive(int number);

    }

    @HubEntity("inbox")
    static class InboxEntity implements Inbox {

        @Override
        public void receive(int number) {
            DELIVERED.add(number);
        }

    }

    @HubProcess("first")
    static class FirstChild implements ChildProcess<Void>, Inbox {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public void receive(int number) {
            DELIVERED.add(number);
        }

    }

    @HubProcess("second")
    static class SecondChild extends FirstChild {

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ InboxEntity.class, FirstChild.class, SecondChild.class })
    static class Application {

    }

}
