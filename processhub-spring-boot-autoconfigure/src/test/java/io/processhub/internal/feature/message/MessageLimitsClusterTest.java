package io.processhub.internal.feature.message;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.processhub.CallOptions;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.metrics.HubMeters;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.support.Counters;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Delivers messages to receivers that call a partner which enforces its limits. */
@Tag("messages")
@Tag("actuator")
class MessageLimitsClusterTest {

    private static final String RECEIVERS = "processhub.messages.receivers.";

    private static final String[] LIMITS = { RECEIVERS + "partner.types=invoice,refund",
            RECEIVERS + "partner.max-concurrent=10", RECEIVERS + "partner.max-per-second=20" };

    private static final int MESSAGES = LongRun.size(160, 2000);

    private static final Queue<String> events = new ConcurrentLinkedQueue<>();

    private static volatile CompletableFuture<Boolean> released = new CompletableFuture<>();

    private final Partner partner = new Partner();

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url(),
            "partner=" + this.partner.url());

    @BeforeEach
    void reset() {
        events.clear();
        released = new CompletableFuture<>();
    }

    @AfterEach
    void close() {
        released.complete(true);
        this.cluster.close();
        this.partner.server.stop(0);
    }

    private static void send(ProcessHubTemplate hub, int count) {
        for (int i = 0; i < count; i++) {
            String id = "r" + i;
            hub.send((i % 2 == 0) ? HubMessage.toEntity(InvoiceApi.class, id, (it) -> it.submit(id))
                    : HubMessage.toEntity(RefundApi.class, id, (it) -> it.submit(id)));
        }
    }

    private void awaitAccepted(int count) {
        await().atMost(Duration.ofMinutes(5))
            .until(() -> this.partner.accepted.size() >= count || this.partner.rejected.get() > 0);
        assertThat(this.partner.rejected).as("rejections").hasValue(0);
    }

    @Tag("long")
    @Test
    void thePartnerRejectsNothingThroughAJoinAndALeave() {
        ProcessHubTemplate first = this.cluster.startHub(Billing.class, LIMITS);
        ProcessHubTemplate second = this.cluster.startHub(Billing.class, LIMITS);
        this.cluster.startHub(Billing.class, LIMITS);
        send(second, MESSAGES);

        awaitAccepted(MESSAGES / 5);
        this.cluster.startHub(Billing.class, LIMITS);
        awaitAccepted(MESSAGES / 2);
        this.cluster.context(first).close();
        awaitAccepted(MESSAGES);

        assertThat(this.partner.accepted).hasSize(MESSAGES).doesNotHaveDuplicates();
    }

    @Tag("long")
    @Test
    void oneMemberWithAllReceiversUsesTheWholeLimitAndAnotherContinuesAfterItsCrash() {
        ProcessHubTemplate busy = this.cluster.startHub(Billing.class, LIMITS);
        List<ProcessHubTemplate> idle = List.of(this.cluster.startHub(Billing.class, LIMITS),
                this.cluster.startHub(Billing.class, LIMITS));
        idle.forEach(ProcessHubTemplate::cordon);
        await().until(() -> busy.members().stream().filter(Member::isUp).count() == 1);
        this.partner.millis = 300;
        this.partner.awaited = 10;
        send(busy, MESSAGES / 2);

        awaitAccepted(MESSAGES / 3);
        assertThat(this.partner.mostRunning).isEqualTo(10);

        idle.forEach(ProcessHubTemplate::uncordon);
        this.cluster.context(busy).getBean(HazelcastInstance.class).getLifecycleService().terminate();
        await().atMost(Duration.ofMinutes(5)).until(() -> Set.copyOf(this.partner.accepted).size() == MESSAGES / 2);
        assertThat(this.partner.rejected).hasValueLessThanOrEqualTo(10);
    }

    @Tag("extended")
    @Test
    void waitingBehindALimitOfOneCountsNoAttemptAndIsVisible() {
        String[] one = { RECEIVERS + "invoice.max-concurrent=1", RECEIVERS + "invoice.max-attempts=1" };
        ProcessHubTemplate hub = this.cluster.startHub(Billing.class, one);
        this.cluster.startHub(Billing.class, one);
        SimpleMeterRegistry meters = new SimpleMeterRegistry();
        new HubMeters("default", this.cluster.context(hub).getBean(LocalHub.class), List.of()).bindTo(meters);
        IntStream.range(0, 30).forEach((i) -> hub.send(InvoiceApi.class, "i" + i, InvoiceApi::hold));

        await()
            .until(() -> meters.get("processhub.messages.limit.overdue").tag("limit", "invoice").gauge().value() >= 1);
        await()
            .untilAsserted(() -> assertThat(meters.get("processhub.messages.limit.due").gauge().value()).isEqualTo(30));
        hub.send(RefundApi.class, "other", (refund) -> refund.submit("other"));
        awaitAccepted(1);
        await().until(() -> !events.isEmpty());
        assertThat(events).containsExactly("begin");

        released.complete(true);
        await().until(() -> meters.get("processhub.messages.limit.due").gauge().value() == 0);
        assertThat(String.join("", events)).isEqualTo("beginend".repeat(30));
    }

    @Test
    void aReceiverThatHangsInACallKeepsNoPermit() {
        ProcessHubTemplate hub = this.cluster.startHub(Billing.class, RECEIVERS + "invoice.max-concurrent=1");
        Thread.ofVirtual()
            .start(hub.entity(InvoiceApi.class, "stuck",
                    CallOptions.defaults().withTimeout(Duration.ofHours(1)))::hold);
        await().until(() -> events.contains("begin"));

        hub.send(InvoiceApi.class, "stuck", (invoice) -> invoice.submit("stuck"));
        IntStream.range(0, 5).forEach((i) -> hub.send(InvoiceApi.class, "i" + i, (it) -> it.submit("i" + i)));

        awaitAccepted(5);
        released.complete(true);
        awaitAccepted(6);
    }

    @Test
    @Tag("variation")
    void attemptsAndBackoffApplyPerType() {
        ProcessHubTemplate hub = this.cluster.startHub(Billing.class, RECEIVERS + "invoice.max-attempts=2",
                RECEIVERS + "invoice.initial-backoff=100ms", RECEIVERS + "refund.initial-backoff=1h");
        long begin = System.currentTimeMillis();

        hub.send(RefundApi.class, "r", RefundApi::fail);
        hub.send(InvoiceApi.class, "i", InvoiceApi::fail);

        MessageStore store = this.cluster.context(hub).getBean(LocalHub.class).messages().requireDatabase().messages();
        await()
            .untilAsserted(() -> assertThat(store.list(StoredMessage.Status.DEAD, null, 10).messages()).singleElement()
                .matches((dead) -> dead.attempts() == 2 && dead.receiver().value().contains("invoice")));
        assertThat(store.findDue(System.currentTimeMillis(), MessageStore.Due.START, 10)).singleElement()
            .matches((refund) -> refund.retryAt() - begin >= Duration.ofHours(1).toMillis());
    }

    @Tag("extended")
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            invoice.max-concurrent=0;                             1 to 10000
            invoice.max-per-second=NaN;                           0.001 to 10000
            invoice.max-backoff=500ms;                            initial-backoff to 365d
            invoice.max-concurent=1;                              did you mean 'max-concurrent'
            invoice.max-concurrent=1 a.types=invoice a.max-per-second=1; both have some
            """)
    void invalidSettingsFailTheStartup(String settings, String message) {
        String[] properties = Stream.of(settings.split(" ", -1)).map(RECEIVERS::concat).toArray(String[]::new);

        assertThatThrownBy(() -> this.cluster.startHub(Billing.class, properties)).hasStackTraceContaining(message);
    }

    /** Allows 10 requests at once, and 20 within any second. */
    private static final class Partner {

        private final HttpServer server;

        private final Queue<String> accepted = new ConcurrentLinkedQueue<>();

        private final AtomicInteger rejected = new AtomicInteger();

        private final Deque<Long> recent = new ArrayDeque<>();

        private volatile int millis = 50;

        private volatile int mostRunning;

        /** No request ends until this many have run at once. */
        private volatile int awaited;

        private int running;

        Partner() {
            try {
                this.server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 100);
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
            this.server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
            this.server.createContext("/", this::handle);
            this.server.start();
        }

        String url() {
            return "http://127.0.0.1:" + this.server.getAddress().getPort() + "/";
        }

        private void handle(HttpExchange exchange) throws IOException {
            try (exchange) {
                boolean admitted = admit();
                if (admitted) {
                    await().until(() -> this.mostRunning >= this.awaited);
                    LockSupport.parkNanos(this.millis * 1_000_000L);
                    finish(exchange.getRequestURI().getPath());
                }
                exchange.sendResponseHeaders(admitted ? 200 : 429, -1);
            }
        }

        private synchronized boolean admit() {
            long now = System.nanoTime();
            this.recent.removeIf((time) -> now - time >= 1_000_000_000);
            if (this.running >= 10 || this.recent.size() >= 20) {
                this.rejected.incrementAndGet();
                return false;
            }
            this.recent.add(now);
            this.mostRunning = Math.max(this.mostRunning, ++this.running);
            return true;
        }

        private synchronized void finish(String id) {
            this.running--;
            this.accepted.add(id);
        }

    }

    interface InvoiceApi {

        void submit(String id);

        void hold();

        void fail();

    }

    interface RefundApi {

        void submit(String id);

        void fail();

    }

    abstract static class Caller {

        private final String url;

        Caller(Environment environment) {
            this.url = environment.getRequiredProperty("partner");
        }

        public void submit(String id) {
            try (InputStream response = URI.create(this.url + id).toURL().openStream()) {
                response.readAllBytes();
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

        public void fail() {
            throw new IllegalStateException("The partner is down");
        }

    }

    @HubProcess(value = "invoice", idleTimeout = "10m")
    static class Invoice extends Caller implements InvoiceApi {

        Invoice(Environment environment) {
            super(environment);
        }

        @Override
        public void hold() {
            events.add("begin");
            released.join();
            events.add("end");
        }

    }

    @HubProcess(value = "refund", idleTimeout = "10m")
    static class Refund extends Caller implements RefundApi {

        Refund(Environment environment) {
            super(environment);
        }

    }

    @Import({ Invoice.class, Refund.class })
    static class Billing extends Counters.Worker {

    }

}
