package io.processhub.internal.feature.message;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicReference;

import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubMessage.Priority;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.MessageIncidentEvent;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * An operator who may see no values finds out on any member why a message has not run.
 */
@Tag("messages")
@Tag("actuator")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class MessageCausesClusterTest {

    private static final String HUB = "/processhub/default";

    private static final List<MessageIncidentEvent> events = new CopyOnWriteArrayList<>();

    private static final CountDownLatch released = new CountDownLatch(1);

    private final String url = H2Databases.url();

    private final TestApplications cluster = new TestApplications();

    private final List<WebMember> members = List.of(start(false), start(false), start(true));

    private final ProcessHubTemplate hub = this.members.getFirst().hub();

    private WebMember start(boolean callOnly) {
        String chat = "processhub.messages.receivers.chat.";
        String hasty = "processhub.messages.receivers.hasty.";
        return WebMember.startWith(Beans.class, this.cluster, "spring.datasource.url=" + this.url,
                "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                "processhub.cluster.call-only=" + callOnly, "management.endpoint.processhub.access=unrestricted",
                chat + "max-concurrent-per-group=2", chat + "reserved-for-high-per-group=1",
                chat + "initial-backoff=1h", hasty + "timeout=1s", hasty + "max-attempts=1");
    }

    @AfterAll
    void close() {
        released.countDown();
        this.cluster.close();
    }

    private static HubMessage message(String receiver, String action) {
        return HubMessage.toEntity(ChatApi.class, receiver, (chat) -> chat.answer(action));
    }

    private static JsonNode find(WebMember member, String query, String id) {
        return member.get(HUB + "/messages?" + query)
            .list("messages")
            .filter((row) -> row.path("id").asString().equals(id))
            .findFirst()
            .orElseThrow(() -> new AssertionError(id + " is not listed"));
    }

    private JsonNode awaitCause(String id, String cause) {
        AtomicReference<JsonNode> row = new AtomicReference<>();
        this.members.forEach((member) -> await().untilAsserted(() -> {
            row.set(find(member, "state=pending", id));
            assertThat(row.get().path("cause").asString()).isEqualTo(cause);
        }));
        return row.get();
    }

    private static void awaitEvents(String id, MessageIncidentEvent.Kind... kinds) {
        await().untilAsserted(() -> assertThat(events).filteredOn((event) -> event.messageId().equals(id))
            .extracting(MessageIncidentEvent::kind)
            .containsExactly(kinds));
    }

    @Test
    void aHighMessageTakesTheReservedPlaceForWhichALowOneWaits() {
        awaitCause(this.hub.send(message("night1", "hold").inGroup("a").withPriority(Priority.LOW)), "RUNNING");
        String low = this.hub.send(message("night2", "hold").inGroup("a").withPriority(Priority.LOW));
        awaitCause(low, "LIMIT");

        awaitCause(this.hub.send(message("live", "hold").inGroup("a").withPriority(Priority.HIGH)), "RUNNING");

        assertThat(awaitCause(low, "LIMIT").path("limit").asString()).isEqualTo("chat");
    }

    @Test
    void aLongLivedWorkerIsStillKnownAfterManyOthersHaveJoinedAndLeft() {
        MessageLimits limits = this.members.getFirst().context().getBean(LocalHub.class).messages().limits();
        MemberId worker = this.members.get(1).hub().localMember().id();
        await().until(() -> this.hub.members().size() == 2);
        List<LimitMessage.Limit> own = List.copyOf(limits.current().byName().values());
        limits.introduced(worker,
                List.of(new LimitMessage.Limit("remote", List.of("remote"), new Allowance(1, 0), new Allowance(0, 0))));

        for (int i = 0; i < 2000; i++) {
            limits.introduced(new MemberId("former-" + i), List.of());
        }

        assertThat(limits.of("remote")).isNotNull();
        limits.introduced(worker, own);
    }

    @Test
    void aBusyReceiverNamesItsRunningMessage() {
        String running = this.hub.send(message("busy", "hold"));
        awaitCause(running, "RUNNING");
        String other = CompletableFuture
            .supplyAsync(() -> this.members.getLast().hub().send(message("busy", "")), Thread::startVirtualThread)
            .join();
        assertThat(awaitCause(other, "RECEIVER").path("blockedBy").asString()).isEqualTo(running);
    }

    @Tag("long")
    @Test
    void aPostponementHoldsBackTheSendersNextMessage() {
        String first = this.hub.send(message("postponing", "postpone"));
        String second = this.hub.send(message("postponing", ""));
        assertThat(awaitCause(first, "POSTPONEMENT").hasNonNull("nextAttemptAt")).isTrue();
        assertThat(awaitCause(second, "EARLIER_MESSAGE").path("blockedBy").asString()).isEqualTo(first);
        MeterRegistry meters = this.members.getFirst().context().getBean(MeterRegistry.class);
        await()
            .until(() -> meters.get("processhub.messages.waiting").tag("cause", "postponement").gauge().value() == 1);
        assertThat(this.members.getFirst()
            .get(HUB + "/summary")
            .body()
            .at("/messages/waiting/POSTPONEMENT/oldest")
            .asString()).isEqualTo(first);
    }

    @Test
    void aRetryShowsTheExceptionsClassButNotItsText() {
        assertThat(awaitCause(this.hub.send(message("failing", "fail")), "RETRY").toString())
            .contains("java.lang.IllegalStateException")
            .doesNotContain("secret");
    }

    @Test
    void pausedAndDelayedMessagesAreExplainedAndTheirDiscardsAreReported() {
        String delayed = this.hub.send(message("idle", "").inGroup("paused").at(Instant.now().plusSeconds(3600)));
        awaitCause(delayed, "TIME");
        this.hub.pauseMessages(MessageSelector.ofGroup("paused"));
        assertThat(awaitCause(delayed, "PAUSE").hasNonNull("nextAttemptAt")).isFalse();
        String paused = this.hub.send(message("idle", "").inGroup("paused"));
        assertThat(awaitCause(paused, "PAUSE").path("pause").path("group").asString()).isEqualTo("paused");

        this.members.getFirst().post(HUB + "/discard-messages", "{\"group\":\"paused\"}");

        List.of(delayed, paused).forEach((id) -> awaitEvents(id, MessageIncidentEvent.Kind.DISCARDED));
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void timeoutsAndGivingUpAreReported(CapturedOutput log) {
        String dead = this.hub.send(HastyApi.class, "dead", HastyApi::hang);
        String second = this.hub.send(HastyApi.class, "second", HastyApi::hang);
        String compensated = this.hub
            .send(HubMessage.toEntity(HastyApi.class, "compensated", HastyApi::hang).onFailure(message("apology", "")));

        awaitEvents(dead, MessageIncidentEvent.Kind.TIMED_OUT, MessageIncidentEvent.Kind.DEAD_LETTER);
        awaitEvents(compensated, MessageIncidentEvent.Kind.TIMED_OUT, MessageIncidentEvent.Kind.COMPENSATED);
        awaitEvents(second, MessageIncidentEvent.Kind.TIMED_OUT, MessageIncidentEvent.Kind.DEAD_LETTER);
        assertThat(log.getOut()).contains("hasty/dead has become a dead letter",
                "hasty/second has become a dead letter", "has given up a message to child @entity/hasty/compensated");
        JsonNode row = find(this.members.getLast(), "state=dead&id=@entity/hasty/dead", dead);
        assertThat(row.path("errorSummary").asString()).contains("its timeout of 1000 ms");
        assertThat(this.members.getLast().get(HUB + "/messages?state=dead&id=@entity/hasty/other").list("messages"))
            .isEmpty();
    }

    @Test
    void everyMemberKnowsTheLastMoveOfAnEntity() {
        String key = "@entity/hasty/moved";
        this.hub.entity(HastyApi.class, "moved").touch();
        MemberId from = this.hub.find(key).orElseThrow().active().orElseThrow().member();
        MemberId to = this.hub.members()
            .stream()
            .map(Member::id)
            .filter((id) -> !id.equals(from))
            .findFirst()
            .orElseThrow();
        this.hub.move(key, to).join();
        this.members.forEach((member) -> await().untilAsserted(
                () -> assertThat(member.get(HUB + "/moves?id=" + key).body().path("rangeMove").path("to").asString(""))
                    .isEqualTo(to.value())));
    }

    interface ChatApi {

        void answer(String action) throws InterruptedException;

    }

    interface HastyApi {

        void hang() throws InterruptedException;

        void touch();

    }

    @HubEntity(value = "chat", idleTimeout = "10m")
    static class Chat implements ChatApi {

        @Override
        public void answer(String action) throws InterruptedException {
            switch (action) {
                case "hold" -> released.await();
                case "postpone" -> throw new MessagePostponedException(Duration.ofHours(1));
                case "fail" -> throw new IllegalStateException("Postponed by the receiver for a secret");
                default -> {
                }
            }
        }

    }

    @HubEntity(value = "hasty", idleTimeout = "10m")
    static class Hasty implements HastyApi {

        @Override
        public void touch() {
        }

        @Override
        public void hang() throws InterruptedException {
            released.await();
        }

    }

    @Import({ Chat.class, Hasty.class })
    static class Beans {

        @EventListener
        void onIncident(MessageIncidentEvent event) {
            events.add(event);
        }

    }

}
