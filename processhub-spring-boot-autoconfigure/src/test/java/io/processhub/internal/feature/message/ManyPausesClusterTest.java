package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.FrozenTime;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests a hub that has one pause per tenant. */
@Tag("messages")
@Tag("extended")
class ManyPausesClusterTest {

    private static final Set<String> DELIVERED = ConcurrentHashMap.newKeySet();

    private static final AtomicInteger ACTIVATED = new AtomicInteger();

    /** Time is frozen, because a member also refreshes its copy twice per second. */
    @Test
    void changeReadsNoOtherPauses() throws Exception {
        try (TestDatabase database = TestDatabase.postgres();
                DatabaseEndpoint endpoint = new DatabaseEndpoint(database.url());
                TestApplications members = members(endpoint.url(), "none")) {
            ProcessHubTemplate hub = members.startHub(Application.class);
            try (FrozenTime _ = new FrozenTime()) {
                long alone = bytesOfChanges(hub, endpoint);
                tenants(300).forEach((tenant) -> hub.pauseMessages(MessageSelector.ofGroup(tenant)));
                assertThat(bytesOfChanges(hub, endpoint)).isLessThan(3 * alone);
            }
        }
    }

    private static long bytesOfChanges(ProcessHubTemplate hub, DatabaseEndpoint endpoint) {
        long before = endpoint.responseBytes();
        for (int i = 0; i < 50; i++) {
            hub.pauseMessages(MessageSelector.ofGroup("changing"));
            assertThat(hub.resumeMessages(MessageSelector.ofGroup("changing"))).isTrue();
        }
        return endpoint.responseBytes() - before;
    }

    @Tag("long")
    @Tag("scaled")
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void pausesHoldOnAJoiningMemberWhileOtherTenantsContinue(boolean limited) {
        List<String> tenants = tenants(LongRun.size(500, 10_000));
        String limit = "processhub.messages.receivers.inbox." + (limited ? "max-concurrent=8" : "timeout=1m");
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications members = members(database.url(), "servlet")) {
            ProcessHubTemplate first = members.startHub(Application.class, limit);
            tenants.forEach((tenant) -> first.pauseMessages(MessageSelector.ofGroup(tenant)));
            tenants.forEach((tenant) -> send(first, tenant));
            WebMember joined = WebMember.of(members.start(Application.class, limit));
            await().until(() -> first.members().size() == 2);
            List<String> others = IntStream.range(0, 200).mapToObj((i) -> "other" + i).toList();
            others.forEach((tenant) -> send(joined.hub(), tenant));
            await().until(() -> DELIVERED.containsAll(others));

            WebMember.Response listed = joined.get("/processhub/default/message-pauses");
            assertThat(listed.body().path("count").asInt()).isEqualTo(tenants.size());
            await().untilAsserted(
                    () -> assertThat(joined.get("/health").text()).contains("The messages of group 'tenant"));
            assertThat(joined.get("/health").status()).isEqualTo(200);
            assertThat(DELIVERED).hasSameSizeAs(others);

            // Neither member's copy of the pauses has the other's latest change.
            MessageSelector recent = MessageSelector.ofGroup("recent");
            try (FrozenTime _ = new FrozenTime()) {
                first.pauseMessages(recent);
                joined.hub().pauseMessages(recent, Duration.ofDays(1));
                assertThat(first.resumeMessages(recent)).isTrue();
                assertThat(joined.hub().resumeMessages(recent)).isFalse();
            }

            assertThat(tenants).allMatch((tenant) -> joined.hub().resumeMessages(MessageSelector.ofGroup(tenant)));
            await().until(() -> DELIVERED.containsAll(tenants));
            assertThat(first.messagePauses()).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void pausedMessagesActivateNoEntityOnAnotherMember() {
        try (TestDatabase database = TestDatabase.postgres();
                TestApplications members = members(database.url(), "none")) {
            ProcessHubTemplate first = members.startHub(Application.class);
            members.startHub(Application.class);
            await().until(() -> first.members().size() == 2);
            List<String> tenants = tenants(200);
            tenants.forEach((tenant) -> first.pauseMessages(MessageSelector.ofGroup(tenant)));
            ACTIVATED.set(0);
            tenants.forEach((tenant) -> send(first, tenant));
            List<String> others = IntStream.range(0, 10).mapToObj((i) -> "other" + i).toList();
            others.forEach((tenant) -> send(first, tenant));
            await().until(() -> DELIVERED.containsAll(others));
            // An entity is activated again if its range is still moving.
            assertThat(ACTIVATED).hasValueBetween(others.size(), 2 * others.size());

            tenants.forEach((tenant) -> first.resumeMessages(MessageSelector.ofGroup(tenant)));
            await().until(() -> DELIVERED.containsAll(tenants));
        }
    }

    private static List<String> tenants(int count) {
        return IntStream.range(0, count).mapToObj((i) -> "tenant" + i).toList();
    }

    private static void send(ProcessHubTemplate hub, String tenant) {
        hub.send(HubMessage.toEntity(Inbox.class, tenant, (inbox) -> inbox.receive(tenant)).inGroup(tenant));
    }

    private static TestApplications members(String url, String web) {
        DELIVERED.clear();
        return TestApplications.withPreset(url, "spring.main.web-application-type=" + web, "server.port=0",
                "spring.datasource.url=" + url, "processhub.durability.initialize-schema=always",
                "processhub.hub-id=default", "management.endpoints.web.exposure.include=*",
                "management.endpoint.health.show-details=always", "logging.level.io.processhub=warn");
    }

    public interface Inbox {

        void receive(String tenant);

    }

    @HubEntity("inbox")
    static class InboxEntity implements Inbox {

        InboxEntity() {
            ACTIVATED.incrementAndGet();
        }

        @Override
        public void receive(String tenant) {
            DELIVERED.add(tenant);
        }

    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(InboxEntity.class)
    static class Application {

    }

}
