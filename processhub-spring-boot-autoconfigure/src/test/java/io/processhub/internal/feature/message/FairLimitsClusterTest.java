package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.HubMessage.Priority;
import io.processhub.Member;
import io.processhub.MessagePause;
import io.processhub.MessagePostponedException;
import io.processhub.MessagePostponedException.Extent;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.HubHealthIndicator;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Shares, postpones and pauses the messages to a partner, on several members. */
@Tag("messages")
@Tag("variation")
class FairLimitsClusterTest {

    private static final MessageSelector PARTNER = MessageSelector.ofLimit("partner");

    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    private final CountDownLatch released = new CountDownLatch(1);

    @AfterEach
    void close() {
        this.released.countDown();
        this.cluster.close();
        Mailing.reset();
    }

    private ProcessHubTemplate join(String... limits) {
        return this.cluster.startHub(Mailing.class, properties(limits));
    }

    private static String[] properties(String... limits) {
        return Stream.concat(Stream.of(limits), Stream.of("types=mail").limit(limits.length))
            .map(Mailing.LIMIT::concat)
            .toArray(String[]::new);
    }

    private List<ProcessHubTemplate> start(int members, String... limits) {
        List<ProcessHubTemplate> hubs = this.cluster.startAll(members, Mailing.class, properties(limits));
        await().until(() -> hubs.stream().allMatch((hub) -> hub.members().stream().allMatch(Member::isUp)));
        return hubs;
    }

    private static Stream<Mailing.Request> between(long from, long to) {
        return List.copyOf(Mailing.requests)
            .stream()
            .filter((request) -> request.nanos() - from > 0 && to - request.nanos() > 0);
    }

    @Test
    void aCampaignDelaysNeitherAnotherGroupNorAnUrgentMessage() {
        ProcessHubTemplate hub = start(2, "max-per-second=20").getLast();
        hub.pauseMessages(PARTNER);
        Mailing.send(hub, "campaign", 600);
        hub.send(Mailing.message("ordered", "first").inGroup("campaign"));
        hub.resumeMessages(PARTNER);
        Mailing.awaitMore(10);
        List<Integer> starts = List.of(Mailing.startsBefore(hub, (message) -> message.inGroup("other")),
                Mailing.startsBefore(hub, (message) -> message.inGroup("campaign").withPriority(Priority.HIGH)),
                Mailing.startsBefore(hub, UnaryOperator.identity()));
        Timings.report("A message overtakes a campaign of 600", Collections.max(starts), 20, "starts");
        // The first message is at the end of the campaign, and starts in place of the
        // second.
        hub.send(Mailing.message("ordered", "second").inGroup("campaign").withPriority(Priority.HIGH));
        await().until(() -> Mailing.texts().containsAll(List.of("first", "second")));
        assertThat(Mailing.texts()).as("all have overtaken the campaign")
            .hasSizeLessThan(550)
            .containsSubsequence("first", "second");
    }

    @Test
    @Tag("extended")
    void groupsTakeTurnsAtASharedReceiver() {
        ProcessHubTemplate hub = start(1, "max-concurrent=5").getFirst();
        hub.pauseMessages(PARTNER);
        for (String group : List.of("a", "b")) {
            CompletableFuture
                .runAsync(
                        () -> IntStream.range(0, 30)
                            .forEach((i) -> hub.send(Mailing.message("gateway", group + i).inGroup(group))),
                        Thread.ofVirtual()::start)
                .join();
        }
        hub.resumeMessages(PARTNER);
        await().until(() -> Mailing.requests.size() == 60);
        assertThat(Mailing.texts().subList(0, 20)).filteredOn((text) -> text.startsWith("b")).hasSizeBetween(8, 12);
        assertThat(Mailing.texts()).containsSubsequence(IntStream.range(0, 30).mapToObj((i) -> "b" + i).toList());
    }

    @Tag("long")
    @Test
    void aGroupsLimitHoldsWhileTheDispatcherChanges() {
        List<ProcessHubTemplate> hubs = start(2, "max-concurrent-per-group=2", "max-per-second-per-group=5");
        hubs.getFirst().cordon();
        await().until(() -> hubs.stream().allMatch((hub) -> hub.members().stream().filter(Member::isUp).count() == 1));
        Mailing.partner = (text) -> {
            if (text.equals("slow")) {
                this.released.await();
            }
        };
        // These are not at the beginning of the lanes that the next dispatcher reads
        // first.
        IntStream.range(0, 2)
            .forEach((i) -> hubs.getLast()
                .send(Mailing.message("low" + i, "slow").inGroup("slow").withPriority(Priority.LOW)));
        await().until(() -> Mailing.requests.size() == 2);
        Mailing.send(hubs.getLast(), "slow", 5);
        this.cluster.context(hubs.getFirst()).close();
        Mailing.send(hubs.getLast(), "quick", 12);
        await().until(() -> Mailing.requests.size() >= 14);
        assertThat(Mailing.texts()).filteredOn("slow"::equals).hasSize(2);
        assertThat(Mailing.requests).allMatch((request) -> between(request.nanos(), request.nanos() + SECOND)
            .filter((later) -> later.text().equals("quick"))
            .count() <= 5);
        this.released.countDown();
        await().until(() -> Mailing.requests.size() == 19);
    }

    @Test
    @Tag("extended")
    void aRetryAfterStopsTheWholeLimitAndCountsNoAttempt() {
        ProcessHubTemplate hub = start(2, "max-per-second=20", "max-attempts=1").getFirst();
        AtomicLong rejectedAt = new AtomicLong();
        Mailing.partner = (_) -> {
            if (Mailing.requests.size() >= 5 && rejectedAt.compareAndSet(0, System.nanoTime())) {
                throw new CompletionException(new MessagePostponedException(Duration.ofSeconds(3), Extent.LIMIT));
            }
        };
        Mailing.send(hub, "tenant", 40);
        MessagePause pause = await().until(hub::messagePauses, (pauses) -> !pauses.isEmpty()).getFirst();
        long pausedAt = System.nanoTime();
        assertThat(pause.messages()).isEqualTo(PARTNER);
        assertThat(pause.by()).startsWith("child @entity/mail/tenant");
        await().until(() -> Mailing.requests.size() == 41);
        assertThat(between(pausedAt + SECOND, rejectedAt.get() + 3 * SECOND)).isEmpty();
        assertThat(hub.messagePauses()).isEmpty();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(booleans = { false, true })
    void aPauseHoldsThroughAKillAndARollingDeploymentThatRemovesTheLimit(boolean postponed) {
        List<ProcessHubTemplate> hubs = start(3, "max-per-second=20");
        // A slow sender would otherwise leave no backlog.
        hubs.getFirst().pauseMessages(PARTNER);
        Mailing.send(hubs.getFirst(), "tenant", 200);
        hubs.getFirst().resumeMessages(PARTNER);
        Mailing.awaitMore(5);
        if (postponed) {
            Mailing.partner = (_) -> {
                throw new MessagePostponedException(Duration.ofDays(1), Extent.LIMIT);
            };
            await().until(() -> !hubs.getLast().messagePauses().isEmpty());
        }
        else {
            hubs.get(1).pauseMessages(PARTNER);
        }
        long pausedAt = System.nanoTime();
        this.cluster.context(hubs.getFirst()).getBean(HazelcastInstance.class).getLifecycleService().terminate();
        await().until(() -> hubs.getLast().members().size() == 2);
        ProcessHubTemplate next = null;
        for (ProcessHubTemplate old : hubs.subList(1, 3)) {
            next = join();
            this.cluster.context(old).close();
        }
        next.send(Mailing.message("late", "late"));
        LocalHub local = this.cluster.context(next).getBean(LocalHub.class);
        await().until(
                () -> local.messages().limits().status().isEmpty() && local.inspector().vitals().messages().due() > 50);
        assertThat(HubHealthIndicator.detailsOf(local)).containsKey("messagePauses");
        assertThat(between(pausedAt + SECOND, System.nanoTime())).isEmpty();
        Mailing.partner = (_) -> {
        };
        assertThat(next.resumeMessages(PARTNER)).isTrue();
        await().until(() -> Mailing.requests.size() == 201);
    }

    @Tag("long")
    @Test
    void aLimitAppliesToAllMembersWhileAnyHasIt() {
        ProcessHubTemplate without = join();
        ProcessHubTemplate loose = join("max-concurrent=4");
        ProcessHubTemplate strict = join("max-concurrent=1");
        await().until(() -> Stream.of(without, loose, strict)
            .allMatch((hub) -> hub.members().stream().filter(Member::isUp).count() == 3));
        AtomicInteger running = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();
        AtomicInteger awaited = new AtomicInteger(1);
        Mailing.partner = (_) -> {
            most.accumulateAndGet(running.incrementAndGet(), Math::max);
            await().until(() -> most.get() >= awaited.get());
            Thread.sleep(10);
            running.decrementAndGet();
        };
        Mailing.send(without, "added", 30);
        await().until(() -> Mailing.requests.size() == 30 && running.get() == 0);
        assertThat(most).hasValue(1);
        for (ProcessHubTemplate leaving : List.of(strict, loose)) {
            // These are delivered while the limit changes.
            IntStream.range(0, 60)
                .forEach((i) -> without.send(Mailing.message("r" + i % 3, leaving.hashCode() + "/" + i)));
            this.cluster.context(leaving).close();
            await().until(() -> this.cluster.jdbc().queryForList("select 1 from PROCESSHUB_MESSAGE").isEmpty());
            assertThat(Mailing.texts()).filteredOn((text) -> text.contains("/")).doesNotHaveDuplicates();
            awaited.set((leaving == strict) ? 4 : 5);
            Mailing.send(without, "changed", 30);
            await().until(() -> this.cluster.jdbc().queryForList("select 1 from PROCESSHUB_MESSAGE").isEmpty());
            assertThat(most.get()).isBetween(awaited.get(), (leaving == strict) ? 4 : 30);
        }
    }

    @Test
    @Tag("extended")
    void aTimeoutEndsAHangingAttemptAndItsPermitReturnsOnlyWhenItHasStopped() {
        ProcessHubTemplate hub = start(1, "max-concurrent=1", "timeout=1s", "max-attempts=2", "initial-backoff=1h")
            .getFirst();
        AtomicInteger interrupts = new AtomicInteger();
        Mailing.partner = (text) -> {
            if (text.equals("hangs")) {
                // The method declares this exception, but it must not make a dead letter.
                assertThatExceptionOfType(InterruptedException.class).isThrownBy(this.released::await);
                interrupts.set(Mailing.requests.size());
                this.released.await();
            }
        };
        hub.send(Mailing.message("first", "hangs"));
        await().until(() -> Mailing.requests.size() == 1);
        hub.send(Mailing.message("second", "waits"));
        await().until(() -> Mailing.requests.size() == 2);
        assertThat(interrupts).hasValue(1);
        assertThat(Mailing.requests.get(1).nanos() - Mailing.requests.get(0).nanos()).isGreaterThan(19 * SECOND / 10);
        assertThat(this.cluster.jdbc()
            .queryForObject("select last_error from PROCESSHUB_MESSAGE where status = 'PENDING' and attempts = 1",
                    String.class))
            .contains("interrupted after its timeout of 1000 ms");
    }

}
