package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildSpec;
import io.processhub.StateLostEvent;
import io.processhub.internal.execution.transaction.AccountCluster.Handle;
import io.processhub.internal.execution.transaction.Accounts.Refused;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** With a database, a child has one history through partitions and restarts. */
@Tag("quorum")
@Tag("state")
@Tag("database")
@Tag("variation")
class DurablePartitionClusterTest {

    private static boolean start(TestMember side, String id) {
        return side.hub().start(ChildSpec.of(id, "ordinary", null)).join().errors().isEmpty();
    }

    private static boolean book(TestMember side, String id, long amount, Duration timeout) {
        return catchThrowable(() -> side.hub()
            .client(Accounts.Account.class, id, CallOptions.idempotent("b" + amount).withTimeout(timeout))
            .transactional(script((a) -> a.book(amount)))) == null;
    }

    private static void book(TestMember side, String id, long amount) {
        assertThat(book(side, id, amount, TestApplications.LONG)).as("booking %d of %s", amount, id).isTrue();
    }

    private static List<Handle> handles(AccountCluster cluster, String prefix) {
        return IntStream.range(0, 4).mapToObj((i) -> new Handle(cluster, prefix + i)).toList();
    }

    @Test
    void secondStartDuringAPartitionLosesNoCommit() {
        try (AccountCluster cluster = new AccountCluster(H2Databases.url())) {
            Queue<StateLostEvent> losses = cluster.recordLosses();
            List<TestMember> sides = cluster.kit().members();
            cluster.create("ordinary");
            cluster.kit().split(sides.getLast());
            for (Handle child : handles(cluster, "tenant")) {
                sides = sides.reversed();
                assertThat(start(sides.getFirst(), child.id())).isTrue();
                book(sides.getFirst(), child.id(), 1);
                start(sides.getLast(), child.id());
                book(sides.getLast(), child.id(), 2, Duration.ofSeconds(1));
            }
            cluster.kit().heal();
            for (Handle child : handles(cluster, "tenant")) {
                book(sides.getFirst(), child.id(), 3);
                await().ignoreExceptions()
                    .untilAsserted(() -> assertThat(child.call().amounts()).contains(1L, 3L).isEqualTo(child.rows()));
            }
            assertThat(losses).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void stopFencesTheOtherSideAndOutlastsItsOwn() {
        try (AccountCluster cluster = new AccountCluster(H2Databases.url())) {
            Queue<StateLostEvent> losses = cluster.recordLosses();
            TestMember stopping = cluster.kit().members().getFirst();
            TestMember other = cluster.kit().members().getLast();
            List<Handle> children = handles(cluster, "tenant");
            children.forEach((child) -> assertThat(start(stopping, child.id())).isTrue());
            cluster.kit().split(other);
            for (Handle child : children) {
                book(stopping, child.id(), 1);
                book(other, child.id(), 2);
                stopping.hub().stop(child.id()).join().orThrow();
                assertThat(book(other, child.id(), 3, Duration.ofSeconds(1))).as("a commit after the stop").isFalse();
                assertThat(child.rows()).containsExactly(1L, 2L);
            }
            Handle again = children.getLast();
            assertThat(start(stopping, again.id())).isTrue();
            book(stopping, again.id(), 4);
            cluster.kit().kill(stopping);
            cluster.kit().heal();
            cluster.kit().join();
            await().ignoreExceptions().untilAsserted(() -> {
                assertThat(other.hub().children()).hasSize(1);
                assertThat(again.call().amounts()).containsExactly(4L);
            });
            assertThat(losses).isEmpty();
        }
    }

    @Tag("long")
    @Test
    void memberThatIsCutOffAndReturnsReportsNoLoss() throws Refused {
        try (AccountCluster cluster = new AccountCluster(H2Databases.url(),
                "processhub.partition-tolerance.strategy=database")) {
            TestMember cut = cluster.kit().join();
            Queue<StateLostEvent> losses = cluster.recordLosses();
            List<Handle> children = IntStream.range(0, 30)
                .mapToObj((i) -> cluster.create(List.of("durable", "memory", "ordinary").get(i % 3)))
                .toList();
            for (Handle child : children) {
                child.call().plain(script((a) -> a.add(1)));
                // An entity that has never had a state cannot lose one.
                cluster.create("memory").call().amounts();
            }
            cluster.kit().split(cut);
            await().until(() -> cluster.hub().quorum().held() && !cut.hub().quorum().held());
            cluster.kit().heal();
            for (Handle child : children) {
                assertThat(child.keyed("read").amounts()).containsExactly(1L);
            }
            // Passivated entities are judged after 30 s.
            await().during(Duration.ofSeconds(LongRun.size(3, 40))).untilAsserted(() -> assertThat(losses).isEmpty());
        }
    }

    @Test
    @Tag("extended")
    void readsOfUnknownIdsLeaveNoRowsAfterARestart() throws Refused {
        String url = H2Databases.url();
        try (AccountCluster cluster = new AccountCluster(url)) {
            IntStream.range(0, 50).forEach((_) -> cluster.create("durable").call().amounts());
            cluster.create("durable").call().plain(script((a) -> a.add(1)));
        }
        try (AccountCluster cluster = new AccountCluster(url)) {
            await().untilAsserted(() -> assertThat(
                    cluster.jdbc().queryForList("select content is null from PROCESSHUB_ENTITY", Boolean.class))
                .containsExactly(false));
        }
    }

}
