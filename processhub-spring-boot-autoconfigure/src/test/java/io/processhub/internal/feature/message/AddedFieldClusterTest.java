package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Runs two releases, of which the newer one has added a tip to each charge. */
@Tag("messages")
@Tag("upgrades")
@Tag("extended")
@SuppressWarnings("SameNameButDifferent") // Both releases have the same types.
class AddedFieldClusterTest {

    private static final int NO_TIP = -1;

    private static final int TILLS = 12;

    /** The tip that the receiver has seen, by the number of the charge. */
    private static final Map<Integer, Integer> tips = new ConcurrentHashMap<>();

    private final String url = H2Databases.url();

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", ""));

    private final AtomicInteger sent = new AtomicInteger();

    @AutoClose
    private final TestApplications members = new TestApplications();

    @BeforeEach
    void reset() {
        tips.clear();
    }

    @Test
    void deploymentLosesNoValueAndRollbackLeavesNoMessageWaiting() {
        ConfigurableApplicationContext old = start(Old.class);
        ConfigurableApplicationContext next = start(Next.class);
        whileSending(next, () -> {
            await().until(() -> waiting() > 0);
            old.close();
        });
        await().until(() -> tips.size() == this.sent.get());
        assertThat(tips).allSatisfy((number, tip) -> assertThat(tip).isEqualTo(number));

        ConfigurableApplicationContext restored = start(Old.class);
        whileSending(next, () -> await().until(() -> waiting() > 0));
        whileSending(restored,
                (hub, number) -> hub.send(Old.Till.class, till(number), (till) -> till.charge(new Old.Charge(number))),
                next::close);
        await().untilAsserted(() -> assertThat(tips).hasSize(this.sent.get()));
        await().until(() -> this.jdbc.queryForList("select id from PROCESSHUB_MESSAGE").isEmpty());
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void onlyAnAddedFieldStopsWaitingWhenItsSenderLeaves(CapturedOutput output) {
        WebMember old = WebMember.of(start(Old.class, "spring.main.web-application-type=servlet", "server.port=0",
                "management.endpoints.web.exposure.include=*", "management.endpoint.health.show-details=always"));
        try (ConfigurableApplicationContext caller = start(Next.class, "processhub.cluster.call-only=true")) {
            ProcessHubTemplate sender = caller.getBean(ProcessHubTemplate.class);
            sender.send(Next.Till.class, "added", (till) -> till.charge(new Next.Charge(1, 1)));
            sender.send(Next.Till.class, "added too", (till) -> till.charge(new Next.Charge(4, 4)));
            sender.send(Next.Till.class, "optional", (till) -> till.note(new Next.Note(2, 2)));
            sender.send(Next.Till.class, "renamed", (till) -> till.refund(new Next.Refund(3)));
            sender.send(Next.Till.class, "unknown", Next.Till::close);
            await().untilAsserted(() -> assertThat(waiting()).isEqualTo(4));
            await().untilAsserted(() -> assertThat(tips).containsOnlyKeys(2));
            assertThat(output).doesNotContain("runs without the field");
        }
        await().untilAsserted(() -> assertThat(tips).containsOnlyKeys(1, 2, 4));
        assertThat(output.getAll().lines().filter((line) -> line.contains("runs without the field"))).singleElement()
            .asString()
            .contains("'tip'", Old.Charge.class.getName());
        await().untilAsserted(
                () -> assertThat(old.get("/health").body().findPath("RELEASE").path("count").asInt(0)).isEqualTo(2));
        await().untilAsserted(() -> assertThat(
                old.get("/processhub/default/summary").body().at("/messages/waiting/RELEASE/count").asInt(0))
            .isEqualTo(2));
        await().until(() -> old.context()
            .getBean(MeterRegistry.class)
            .get("processhub.messages.waiting")
            .tag("cause", "release")
            .gauge()
            .value() == 2);
        assertThat(tips).containsOnlyKeys(1, 2, 4);
    }

    private ConfigurableApplicationContext start(Class<?> release, String... properties) {
        return this.members.start(release,
                TestCluster.merge(List.of("spring.datasource.url=" + this.url, "spring.datasource.username=sa",
                        "processhub.durability.store=jdbc", "processhub.durability.cluster-settle=100ms",
                        "processhub.hub-id=default"), properties));
    }

    private int waiting() {
        return this.jdbc.queryForList("select id from PROCESSHUB_MESSAGE where last_attempt like '% RELEASE %'").size();
    }

    private static String till(int number) {
        return "till-" + number % TILLS;
    }

    private void whileSending(ConfigurableApplicationContext next, Runnable action) {
        whileSending(next, (hub, number) -> hub.send(Next.Till.class, till(number),
                (till) -> till.charge(new Next.Charge(number, number))), action);
    }

    private void whileSending(ConfigurableApplicationContext member, BiConsumer<ProcessHubTemplate, Integer> send,
            Runnable action) {
        ProcessHubTemplate hub = member.getBean(ProcessHubTemplate.class);
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> flow = CompletableFuture.runAsync(() -> {
            while (!done.get()) {
                send.accept(hub, this.sent.incrementAndGet());
                LockSupport.parkNanos(Duration.ofMillis(20).toNanos());
            }
        }, Thread::startVirtualThread);
        try {
            action.run();
        }
        finally {
            done.set(true);
            flow.join();
        }
    }

    @EnableAutoConfiguration
    @Import(Old.Entity.class)
    static class Old {

        record Charge(int number) {
        }

        @JsonIgnoreProperties(ignoreUnknown = true)
        record Note(int number) {
        }

        @JsonIgnoreProperties(ignoreUnknown = true)
        record Refund(int number) {
        }

        interface Till {

            void charge(Charge charge);

            void note(Note note);

            void refund(Refund refund);

        }

        @HubEntity("till")
        record Entity(State<Long> total) implements Till {

            @Override
            public void charge(Charge charge) {
                tips.put(charge.number(), NO_TIP);
            }

            @Override
            public void note(Note note) {
                tips.put(note.number(), NO_TIP);
            }

            @Override
            public void refund(Refund refund) {
                tips.put(refund.number(), NO_TIP);
            }

        }

    }

    @EnableAutoConfiguration
    @Import(Next.Entity.class)
    static class Next {

        record Charge(int number, int tip) {
        }

        record Note(int number, int tip) {
        }

        record Refund(int charge) {
        }

        interface Till {

            void charge(Charge charge);

            void note(Note note);

            void refund(Refund refund);

            void close();

        }

        @HubEntity("till")
        record Entity(State<Long> total) implements Till {

            @Override
            public void charge(Charge charge) {
                tips.put(charge.number(), charge.tip());
            }

            @Override
            public void note(Note note) {
            }

            @Override
            public void refund(Refund refund) {
            }

            @Override
            public void close() {
            }

        }

    }

}
