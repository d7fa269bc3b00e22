package io.processhub.internal.feature.message;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.stream.IntStream;

import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubMessage.Priority;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import org.springframework.context.annotation.Import;
import org.springframework.transaction.annotation.Transactional;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Long transactions hold half of the pool, while their limit has free places. */
@Tag("messages")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LimitedConnectionsClusterTest {

    private static final Set<String> begun = ConcurrentHashMap.newKeySet();

    private static final CountDownLatch released = new CountDownLatch(1);

    private final TestApplications cluster = new TestApplications();

    private final WebMember member = WebMember.startWith(Beans.class, this.cluster,
            "spring.datasource.url=" + H2Databases.url(), "spring.datasource.hikari.maximum-pool-size=10",
            "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
            "processhub.messages.receivers.all.types=booking,ticker",
            "processhub.messages.receivers.all.max-concurrent=8",
            "processhub.messages.receivers.all.reserved-for-high=1");

    private List<String> backlog = List.of();

    @BeforeAll
    void exhaustTheShare() {
        this.backlog = IntStream.range(0, 12).mapToObj((i) -> hold("night" + i, Priority.LOW)).toList();
        await().until(() -> begun.size() == 5);
    }

    @AfterAll
    void close() {
        released.countDown();
        this.cluster.close();
    }

    private String hold(String id, Priority priority) {
        return this.member.hub()
            .send(HubMessage.toEntity(BookingApi.class, id, (booking) -> booking.hold(id)).withPriority(priority));
    }

    @Test
    void aReservedPlaceComesWithAConnection() {
        hold("live", Priority.HIGH);

        await().until(() -> begun.contains("live"));
        assertThat(this.member.hub().entity(BookingApi.class, "called").count()).isEqualTo(6);
    }

    @Test
    void aWaitForAConnectionIsNotAttributedToTheLimit() {
        await().untilAsserted(() -> {
            // The limit keeps serving other messages.
            this.member.hub().send(TickerApi.class, "ticker", TickerApi::tick);
            assertThat(Ticker.ticked.getCount()).isZero();
            List<String> causes = this.member.get("/processhub/default/messages?state=pending")
                .list("messages")
                .filter((row) -> this.backlog.contains(row.path("id").asString()))
                .map((row) -> row.path("cause").asString())
                .toList();
            assertThat(causes).contains("READY").doesNotContain("LIMIT");
        });
    }

    interface BookingApi {

        void hold(String id) throws InterruptedException;

        int count();

    }

    interface TickerApi {

        void tick();

    }

    @HubEntity(value = "booking", idleTimeout = "10m")
    static class Booking implements BookingApi {

        @Override
        @Transactional
        public void hold(String id) throws InterruptedException {
            begun.add(id);
            released.await();
        }

        @Override
        @Transactional
        public int count() {
            return begun.size();
        }

    }

    @HubEntity(value = "ticker", idleTimeout = "10m")
    static class Ticker implements TickerApi {

        private static final CountDownLatch ticked = new CountDownLatch(1);

        @Override
        public void tick() {
            ticked.countDown();
        }

    }

    @Import({ Booking.class, Ticker.class })
    static class Beans {

    }

}
