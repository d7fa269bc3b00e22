package io.processhub.internal.support.logging;

import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.regex.Pattern;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.internal.support.time.Time;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.SentMessage;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/**
 * An outage that fails many children is logged once for each type and cause, with a
 * count.
 */
@Tag("actuator")
@Tag("database")
@Tag("messages")
@ExtendWith(OutputCaptureExtension.class)
@Tag("long")
class OutageLogClusterTest {

    private static final int CHILDREN = 50;

    @Test
    void eachTypeAndCauseIsLoggedOnceWithACount(CapturedOutput output) {
        try (ClusterTestKit kit = TestApplications.kit(Application.class)
            .properties("spring.datasource.url=" + H2Databases.url(), "processhub.durability.store=jdbc",
                    "processhub.durability.initialize-schema=always", "processhub.messages.max-attempts=1",
                    "processhub.calls.blocked-after=1s")
            .start(1)) {
            ProcessHubTemplate hub = kit.hub();
            Partner partner = kit.members().getFirst().bean(Partner.class);
            long begin = Time.nanos();
            for (int i = 0; i < CHILDREN; i++) {
                String id = "id-" + i;
                hub.send(HubMessage.toEntity(OrderApi.class, id, (order) -> order.pay(false)));
                hub.send(HubMessage.toEntity(OrderApi.class, id, (order) -> order.pay(true)));
                hub.send(HubMessage.toEntity(RefundApi.class, id, (refund) -> refund.pay(false)));
                hub.send(HubMessage.toEntity(RefundApi.class, "hanging-" + id, RefundApi::hang));
                assertThat(catchThrowable(() -> hub.entity(OrderApi.class, id).ship())).isNotNull();
                hub.entity(OrderApi.class, id).remind();
                hub.start(ChildSpec.of(id, "feed", null)).join().orThrow();
            }
            await().until(() -> kit.messages().stream().filter(SentMessage::deadLetter).count() == 3 * CHILDREN
                    && output.getOut().contains("has been blocked"));
            assertThat(lines(output, "Child @entity/order/.* while handling .*pay")).isBetween(2L,
                    2 * periodsSince(begin));
            assertThat(lines(output, "Child @entity/refund/.* while handling .*pay")).isBetween(1L,
                    periodsSince(begin));
            assertThat(lines(output, "Child @entity/order/.* while handling .*ship")).isBetween(1L,
                    periodsSince(begin));
            // Twenty receivers are named every ten seconds.
            assertThat(lines(output, "has become a dead letter")).isBetween(20L,
                    Math.max(2L * CHILDREN - 1, 20 * periodsSince(begin)));
            assertThat(lines(output, "The alarm of child")).isBetween(1L, periodsSince(begin));
            assertThat(lines(output, "Child id-\\d+ failed")).isBetween(1L, periodsSince(begin));

            await()
                .until(() -> count(output, "dead letters") + lines(output, "has become a dead letter") == 3 * CHILDREN
                        && count(output, "while handling .*")
                                + lines(output, "Child @entity/.* while handling .*(pay|ship)") == 4 * CHILDREN);
            assertThat(lines(output, "has been blocked for .* in .*hang")).isBetween(1L, periodsSince(begin));
            partner.response.complete(null);
        }
        assertThat(count(output, "type 'feed' failed")).isPositive();
        assertThat(count(output, "type 'order' failed in onAlarm")).isPositive();
        assertThat(count(output, "type 'refund' were blocked in .*hang.*")).isPositive();
    }

    private static long count(CapturedOutput output, String event) {
        return Pattern.compile(event + ": (\\d+) more")
            .matcher(output.getOut())
            .results()
            .mapToLong((line) -> Long.parseLong(line.group(1)))
            .sum();
    }

    /** A failure that continues is logged again every ten seconds. */
    private static long periodsSince(long begin) {
        return 1 + Time.since(begin).toSeconds() / 10;
    }

    private static long lines(CapturedOutput output, String pattern) {
        return output.getOut().lines().filter(Pattern.compile(pattern).asPredicate()).count();
    }

    public interface OrderApi {

        void pay(boolean limited);

        void ship();

        void remind();

    }

    public interface RefundApi {

        void pay(boolean limited);

        void hang();

    }

    static class Partner {

        final CompletableFuture<@Nullable Void> response = new CompletableFuture<>();

        static void call(boolean limited) {
            String request = "request " + UUID.randomUUID();
            throw limited ? new RejectedExecutionException(request) : new IllegalStateException(request);
        }

    }

    @HubProcess(value = "order", idleTimeout = "10m")
    static class Order implements OrderApi, AlarmListener {

        private final ChildContext<?> child;

        Order(ChildContext<?> child, State<Integer> state) {
            this.child = child;
        }

        @Override
        public void pay(boolean limited) {
            Partner.call(limited);
        }

        @Override
        public void ship() {
            Partner.call(false);
        }

        @Override
        public void remind() {
            this.child.setAlarm(Instant.now());
        }

        @Override
        public void onAlarm() {
            Partner.call(false);
        }

    }

    @HubProcess(value = "refund", idleTimeout = "10m")
    static class Refund implements RefundApi {

        private final Partner partner;

        Refund(Partner partner) {
            this.partner = partner;
        }

        @Override
        public void pay(boolean limited) {
            Partner.call(limited);
        }

        @Override
        public void hang() {
            this.partner.response.join();
        }

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
            Partner.call(false);
        }

    }

    @PlainApplication
    @ImportAutoConfiguration({ DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
            TransactionAutoConfiguration.class })
    @Import({ Partner.class, Order.class, Refund.class, Feed.class })
    static class Application {

    }

}
