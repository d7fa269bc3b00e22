package io.processhub.internal.execution.transaction;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;
import io.processhub.StopResult;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.support.DatabaseEndpoint;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.env.Environment;
import org.springframework.mock.web.MockHttpServletRequest;
import org.springframework.transaction.support.TransactionTemplate;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;
import org.springframework.web.client.RestClient;
import org.springframework.web.context.request.RequestContextHolder;
import org.springframework.web.context.request.ServletRequestAttributes;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** A stop waits for no message, and a deletion only for those of its caller. */
@Tag("messages")
@Tag("entities")
@Tag("extended")
class RemovalClusterTest {

    private static final CallOptions SERIAL = CallOptions.defaults()
        .withEntityType("serial")
        .withTimeout(TestApplications.LONG);

    /** The messages of this group are never delivered. */
    private static final String PAUSED = "paused";

    private static TestDatabase database;

    private static DatabaseEndpoint endpoint;

    private static AccountCluster cluster;

    private static ProcessHubTemplate hub;

    @BeforeAll
    static void start() throws IOException {
        database = TestDatabase.postgres();
        endpoint = new DatabaseEndpoint(database.url());
        cluster = new AccountCluster(endpoint.url(), List.of(Accounts.class, Requests.class),
                "spring.main.web-application-type=servlet", "server.address=127.0.0.1", "server.port=0",
                "server.tomcat.threads.max=1", "server.tomcat.threads.min-spare=1");
        hub = cluster.kit().members().getFirst().hub();
        hub.pauseMessages(MessageSelector.ofGroup(PAUSED));
        await().until(() -> cluster.kit().members().getLast().hub().messagePauses().size() == 1);
    }

    @AfterAll
    static void stop() throws IOException {
        if (cluster != null) {
            cluster.close();
            endpoint.close();
            database.close();
        }
    }

    private static CompletableFuture<Void> delete(ProcessHubOperations caller, String id) {
        return caller.deleteEntity(Accounts.Account.class, id, SERIAL);
    }

    private static CompletableFuture<Void> deleteQuickly(ProcessHubOperations caller, String id) {
        return caller.deleteEntity(Accounts.Account.class, id, SERIAL.withTimeout(Duration.ofMillis(200)));
    }

    private static HubMessage messageTo(String id, Accounts.Script script) {
        return new Handle(cluster, "@entity/serial/" + id).message(script);
    }

    private static void joinAll(List<? extends CompletableFuture<?>> futures) {
        futures.forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @ValueSource(strings = { "paused child", "paused message", "failing", "gone" })
    void childWithAWaitingMessageStopsAndTheMessageIsCompensated(String obstacle) throws Refused {
        Handle child = cluster.create("ordinary");
        Handle other = cluster.create("ordinary");
        Handle sender = cluster.create("serial");
        MessageSelector group = MessageSelector.ofGroup(obstacle);
        switch (obstacle) {
            case "paused child" -> hub.pause(child.id()).join();
            case "paused message" -> hub.pauseMessages(group);
            case "gone" -> hub.stop(child.id()).join();
            default -> child.call().amounts();
        }
        HubMessage message = child.message((_) -> {
            throw new IllegalStateException("expected");
        }).inGroup(obstacle).onFailure(sender.message((a) -> a.add(-1)));
        sender.call().plain(script((a) -> a.hub().send(message)));
        hub.send(message);

        sender.call().plain(script((a) -> a.hub().stopIfPresent(child.id()).join()));
        StopResult result = hub.stopAll(List.of(child.id(), other.id())).join();

        assertThat(result.stopped()).hasSize(1);
        await().until(() -> hub.find(child.id()).isEmpty());
        hub.resumeMessages(group);
        cluster.advanceUntil(() -> sender.call().amounts().size() == 2);
        assertThat(child.inbox()).containsExactly("COMPENSATED", "COMPENSATED");
    }

    @Test
    void callOrTransactionMayStopTheReceiverOfItsMessage() throws Refused {
        Handle first = cluster.create("ordinary");
        Handle second = cluster.create("ordinary");
        cluster.create("serial").call().plain(script((a) -> {
            a.hub().send(first.message((_) -> {
            }));
            a.hub().stop(first.id()).join().orThrow();
        }));
        cluster.bean(TransactionTemplate.class).<CompletableFuture<StopResult>>execute((_) -> {
            hub.send(second.message((_) -> {
            }));
            return hub.stop(second.id());
        }).join().orThrow();
    }

    private static String post(String path) {
        String port = cluster.bean(Environment.class).getRequiredProperty("local.server.port");
        return RestClient.create("http://127.0.0.1:" + port).post().uri(path).retrieve().body(String.class);
    }

    @Test
    void deletionInAWebRequestFollowsOnlyTheMessagesOfThatRequest() {
        String thread = post("/fail?id=web");
        assertThat(post("/delete?id=web")).isEqualTo(thread);
        // The message of this request does not queue behind the one that awaits a retry.
        post("/send-and-delete?id=web");
        assertThat(hub.entity(Accounts.Account.class, "web", SERIAL).amounts()).isEmpty();
        assertThat(post("/pause-and-delete?id=web")).contains("earlier message");
    }

    @Test
    void taskFollowsItsMessageAfterItsRequestHasEnded() {
        ServletRequestAttributes request = new ServletRequestAttributes(new MockHttpServletRequest());
        RequestContextHolder.setRequestAttributes(request);
        try {
            String id = hub.send(messageTo("task", (a) -> a.add(1)).inGroup(PAUSED));
            request.requestCompleted();
            assertThatThrownBy(deleteQuickly(hub, "task")::join).cause()
                .isExactlyInstanceOf(ProcessHubException.class)
                .hasMessageContaining("earlier message " + id);
        }
        finally {
            RequestContextHolder.resetRequestAttributes();
        }
    }

    @Tag("scaled")
    @ParameterizedTest
    @ValueSource(booleans = { false, true })
    void noEntityReturnsAfterAMessageAndItsDeletion(boolean byChild) throws Refused {
        List<String> ids = IntStream.range(0, LongRun.size(100, 300))
            .mapToObj((i) -> "returns-" + byChild + i)
            .toList();
        if (byChild) {
            Handle sender = cluster.create("serial");
            sender.call().plain(script((a) -> ids.forEach((id) -> a.hub().send(messageTo(id, (b) -> b.add(1))))));
            sender.move();
            sender.call().plain(script((a) -> joinAll(ids.stream().map((id) -> delete(a.hub(), id)).toList())));
        }
        else {
            joinAll(ids.stream().map((id) -> {
                hub.send(messageTo(id, (b) -> b.add(1)));
                return delete(hub, id);
            }).toList());
        }
        String prefix = "@entity/serial/returns-" + byChild + "%";
        assertThat(database.jdbc().queryForList("select id from PROCESSHUB_MESSAGE where receiver like ?", prefix))
            .isEmpty();
        assertThat(database.jdbc()
            .queryForList("select child_key from PROCESSHUB_ENTITY where child_key like ? and content is not null",
                    prefix))
            .isEmpty();
    }

    @Tag("scaled")
    @Test
    void deletionsOfAChildShareTheirRoundTrips() throws Refused {
        List<String> ids = IntStream.range(0, LongRun.size(300, 1000)).mapToObj((i) -> "batched-" + i).toList();
        Handle child = cluster.create("serial");
        child.call().amounts();
        long before = endpoint.requests();
        endpoint.delayResponses(Duration.ofMillis(20));
        long begin = System.nanoTime();
        try {
            child.call().plain(script((a) -> joinAll(ids.stream().map((id) -> delete(a.hub(), id)).toList())));
        }
        finally {
            endpoint.delayResponses(Duration.ZERO);
        }
        long trips = endpoint.requests() - before;
        Timings.report("Deleting " + ids.size() + " entities with 20 ms to the database",
                (System.nanoTime() - begin) / 1e9, 4, "s");
        Timings.report("Round trips for these deletions", (double) trips, 500, "");
        // This counts the members' polls too, and a busy machine makes smaller batches.
        assertThat(trips).isLessThan(2L * ids.size());
    }

    @Test
    void futuresAreReturnedWhileTheDatabaseHangs() throws Refused {
        Handle stopped = cluster.create("ordinary");
        CompletableFuture<List<CompletableFuture<?>>> requested = new CompletableFuture<>();
        cluster.create("serial").call().plain(script((a) -> {
            endpoint.pauseAt("");
            try {
                await().until(endpoint::isPaused);
                List<CompletableFuture<?>> futures = List.of(a.hub().stop(stopped.id()), delete(a.hub(), "hanging"),
                        a.hub().erase(ErasureSelector.ofGroup("hanging")));
                // A query on this thread would have waited for its timeout.
                assertThat(futures).noneMatch(CompletableFuture::isDone);
                requested.complete(futures);
            }
            finally {
                endpoint.resume();
            }
        }));
        joinAll(requested.join());
        await().until(() -> hub.find(stopped.id()).isEmpty());
    }

    @Test
    void openTransactionOfAnotherThreadDoesNotRejectACall() throws Refused {
        Handle child = cluster.create("parallel");
        child.call().transactional(script((a) -> {
            var _ = delete(a.hub(), "shared");
            assertThat(
                    CompletableFuture.supplyAsync(() -> catchThrowable(() -> child.call().transactional(script((_) -> {
                        hub.entity(Accounts.Account.class, "shared", SERIAL).amounts();
                        throw new Refused();
                    }))), Thread::startVirtualThread).join())
                .isInstanceOf(Refused.class);
        }));
    }

    @Test
    void childDeletesItsCallerAndThenCallsItWithoutWaiting() throws Refused {
        Handle owner = cluster.create("serial");
        Handle reset = cluster.create("serial");
        AtomicReference<CompletableFuture<Void>> deletion = new AtomicReference<>();
        AtomicReference<CompletableFuture<Long>> call = new AtomicReference<>();
        reset.call().plain(script((a) -> {
            a.add(1);
            owner.call().plain(script((b) -> {
                deletion.set(delete(b.hub(), reset.entityId()));
                call.set(b.hub()
                    .entity(Accounts.Account.class, reset.entityId(), SERIAL)
                    .later(script((c) -> c.add(2)), script((_) -> {
                    })));
            }));
        }));
        deletion.get().join();
        call.get().join();
        reset.assertState(2L);
    }

    @RestController
    static class Requests {

        @PostMapping("/fail")
        String fail(@RequestParam String id) {
            hub.send(messageTo(id, (_) -> {
                throw new IllegalStateException("expected");
            }));
            return Thread.currentThread().getName();
        }

        @PostMapping("/delete")
        String deleteOnly(@RequestParam String id) {
            hub.deleteEntity(Accounts.Account.class, id, SERIAL.withTimeout(Duration.ofSeconds(20))).join();
            return Thread.currentThread().getName();
        }

        @PostMapping("/send-and-delete")
        String sendAndDelete(@RequestParam String id) {
            hub.send(messageTo(id, (a) -> a.add(1)));
            return deleteOnly(id);
        }

        @PostMapping("/pause-and-delete")
        String pauseAndDelete(@RequestParam String id) {
            hub.send(messageTo(id, (a) -> a.add(1)).inGroup(PAUSED));
            return String.valueOf(catchThrowable(deleteQuickly(hub, id)::join));
        }

    }

}
