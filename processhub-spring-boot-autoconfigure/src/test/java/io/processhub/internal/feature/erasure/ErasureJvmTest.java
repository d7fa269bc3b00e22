package io.processhub.internal.feature.erasure;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.Member;
import io.processhub.NoQuorumException;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.TestDatabase;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static io.processhub.internal.feature.erasure.Chats.MARKER;
import static io.processhub.internal.feature.erasure.Chats.TENANT;
import static io.processhub.internal.feature.erasure.Chats.chat;
import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Erases a large tenant during its traffic, while a member is killed or frozen. */
@Tag("erasure")
@Tag("messages")
@Tag("entities")
@Tag("extended")
@Tag("long")
class ErasureJvmTest {

    private static final int CALLERS = 32;

    private static final int ENTITIES = Integer.getInteger("processhub.erased-entities", 20_000);

    @ParameterizedTest
    @ValueSource(strings = { "postgres", "mysql" })
    void erasureIsRepeatedAfterItsMemberWasKilled(String vendor) throws IOException {
        try (TestDatabase database = vendor.equals("mysql") ? TestDatabase.mySql() : TestDatabase.postgres();
                TestApplications members = members(database)) {
            ProcessHubTemplate hub = members.startAll(2, Chats.class).getFirst();
            try (TestJvm third = join(database)) {
                fill(hub, ENTITIES);
                try (Traffic _ = otherTenant(hub); Traffic _ = readers(hub)) {
                    CompletableFuture<ErasureResult> repeated;
                    try (Traffic _ = erasedTenant(hub)) {
                        third.standardInput().append('e').flush();
                        await().until(() -> countEntities(database) < ENTITIES * 19 / 20);
                        third.kill();
                        assertThat(countEntities(database)).isGreaterThan(ENTITIES / 4);
                        repeated = eraseOnceAccepted(hub);
                        await().atMost(Duration.ofMinutes(5)).until(() -> countEntities(database) < ENTITIES / 4);
                    }
                    assertThat(get(repeated).entities()).isPositive();
                    // That erasure may have ended before the tenant's last call.
                    get(eraseOnceAccepted(hub));
                    assertThat(Chats.storedData(database.jdbc())).isEmpty();
                }
                get(eraseOnceAccepted(hub));
                assertThat(Chats.traces(database.jdbc())).isEmpty();
            }
        }
    }

    @Test
    void frozenMemberBringsNothingBack() throws IOException {
        try (TestDatabase database = TestDatabase.postgres(); TestApplications members = members(database)) {
            ProcessHubTemplate hub = members.startAll(2, Chats.class).getFirst();
            try (TestJvm third = join(database)) {
                fill(hub, 100);
                IntStream.range(0, 100).forEach((i) -> chat(hub, TENANT + i).ask(MARKER, 0));
                third.pause();
                get(eraseOnceAccepted(hub));
                third.resume();
                awaitThreeMembers(hub);
                third.stop();
                assertThat(Chats.traces(database.jdbc())).isEmpty();
            }
        }
    }

    private static TestApplications members(TestDatabase database) {
        return TestApplications.withPreset(database.url(), "spring.datasource.url=" + database.url(),
                "processhub.durability.initialize-schema=always", "processhub.max-active-entities=1000",
                "processhub.messages.max-attempts=2");
    }

    private static TestJvm join(TestDatabase database) throws IOException {
        return TestJvm.of(Chats.class)
            .start("spring.application.name=Chats", "spring.main.web-application-type=none",
                    "spring.datasource.url=" + database.url(), "processhub.preset=database", TestCluster.LONG_LEASE,
                    "processhub.max-active-entities=1000", "processhub.messages.max-attempts=2",
                    "processhub.cluster.bind-address=127.0.0.1", "processhub.cluster.port=" + FixedPlacement.ports());
    }

    private static void awaitThreeMembers(ProcessHubTemplate hub) {
        await().until(() -> hub.members().stream().filter(Member::isUp).count() == 3 && hub.quorum().visible() >= 3);
    }

    private static void fill(ProcessHubTemplate hub, int entities) {
        awaitThreeMembers(hub);
        IntStream.range(0, CALLERS).mapToObj((caller) -> CompletableFuture.runAsync(() -> {
            for (int i = caller; i < entities; i += CALLERS) {
                chat(hub, TENANT + i).write(MARKER);
                if (i % 10 == 0) {
                    chat(hub, TENANT + i).ask(MARKER, Duration.ofDays(1).toMillis());
                    chat(hub, TENANT + i).failLater(MARKER);
                }
                if (i % 100 == 1) {
                    chat(hub, TENANT + i).close(MARKER);
                }
            }
        }, Thread::startVirtualThread)).toList().forEach(CompletableFuture::join);
    }

    private static CompletableFuture<ErasureResult> eraseOnceAccepted(ProcessHubTemplate hub) {
        return await().ignoreException(NoQuorumException.class)
            .until(() -> hub.erase(ErasureSelector.ofPrefix(TENANT)), (_) -> true);
    }

    private static int countEntities(TestDatabase database) {
        return Objects
            .requireNonNull(database.jdbc().queryForObject("select count(*) from PROCESSHUB_ENTITY", Integer.class));
    }

    private static Traffic otherTenant(ProcessHubTemplate hub) {
        return new Traffic(
                (i) -> assertThat(chat(hub, "other/" + i % 50).write("kept").writes()).isEqualTo(i / 50 + 1));
    }

    private static Traffic readers(ProcessHubTemplate hub) {
        CallOptions options = CallOptions.defaults().withTimeout(TestApplications.LONG);
        return new Traffic((i) -> {
            try {
                hub.entity(Chats.Chat.class, TENANT + i % 20, options).read();
            }
            catch (ChildCallException ex) {
                // The entity's member may be killed during the call.
            }
        });
    }

    private static Traffic erasedTenant(ProcessHubTemplate hub) {
        return new Traffic((i) -> {
            try {
                chat(hub, TENANT + i % 200).ask(MARKER, 0);
            }
            catch (ChildCallException ex) {
                // The erasure may end the instance during the call.
            }
        });
    }

}
