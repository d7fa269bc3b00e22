package io.processhub.internal.execution.call;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.MemberId;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.partition.Divergence;
import io.processhub.redundancy.Replication;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.Tally;
import io.processhub.support.TestApplications;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests calls to children that have an active replica and a standby. */
@Tag("calls")
@Tag("replicas")
@Tag("variation")
class CallsToReplicasClusterTest {

    private static final int CHILDREN = 20;

    private final Tally.Behavior behavior = new Tally.Behavior();

    @Test
    void callsGoToActiveReplicaAndToPromotedStandbyAfterCrash() throws Exception {
        Replication standby = new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE);
        try (TestHubs hubs = new TestHubs(standby, new Divergence())) {
            TestMember first = hubs.join(this.behavior);
            TestMember second = hubs.join(this.behavior);
            first.startAll("t", "tally", CHILDREN);
            await().until(() -> List.of(first, second)
                .stream()
                .allMatch((member) -> member.workers.running().size() == CHILDREN));
            for (int i = 0; i < CHILDREN; i++) {
                first.tally(i).count();
                second.tally(i).count();
                assertThat(first.tally(i).value()).as("both calls reached the same replica").isEqualTo(2);
            }
            assertThat(TestHubs.claims(first).values()).contains(second.id());
            hubs.kill(second);
            hubs.awaitMembers(1);
            for (int i = 0; i < CHILDREN; i++) {
                assertThat(first.tally(i).count()).isGreaterThan(0);
                assertThat(first.activeClaims().get(ChildKey.of("t" + i)).member()).isEqualTo(first.id());
            }
            assertThat(this.behavior.built.get()).as("no bean was recreated").isEqualTo(2 * CHILDREN);
        }
    }

    /**
     * Returns its role. A standby blocks on the message "wait" and ignores interrupts,
     * because a killed process would not send a response.
     */
    private static final class Standby implements ChildProcess<@Nullable Object>, MessageReceiver<String> {

        private final TestChildTypes workers;

        private final CompletableFuture<ChildContext<?>> child = new CompletableFuture<>();

        private final CompletableFuture<Role> waiting;

        private final CompletableFuture<?> released;

        Standby(TestChildTypes workers, CompletableFuture<Role> waiting, CompletableFuture<?> released) {
            this.workers = workers;
            this.waiting = waiting;
            this.released = released;
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            this.child.complete(child);
            this.workers.runTracked(child, () -> Thread.sleep(Long.MAX_VALUE));
        }

        @Override
        public Role receive(String message) throws Exception {
            Role role = this.child.get().role();
            if (message.equals("wait") && role == Role.PASSIVE) {
                this.waiting.complete(role);
                this.released.join();
            }
            return role;
        }

    }

    @Test
    void askAllReachesStandbysToo() throws Exception {
        Replication standby = new Replication(new Factor(2), Model.ACTIVE_PASSIVE, Signal.NONE);
        CompletableFuture<Role> waiting = new CompletableFuture<>();
        CompletableFuture<?> released = new CompletableFuture<>();
        try (TestHubs hubs = new TestHubs(standby, new Divergence())) {
            for (int i = 0; i < 3; i++) {
                hubs.join("standby", (workers) -> new Standby(workers, waiting, released));
            }
            ProcessHubTemplate hub = hubs.members().getFirst().template;
            hub.start(ChildSpec.of("s", "standby", null)).get(30, TimeUnit.SECONDS).orThrow();
            await().until(() -> hub.find("s").orElseThrow().claims().size() == 2);
            MemberId active = hub.activeReplica("s").map(Claim::member).orElseThrow();
            for (TestMember asking : hubs.members()) {
                await()
                    // The call may arrive before the replica has started.
                    .ignoreException(CompletionException.class)
                    .untilAsserted(() -> assertThat(roles(asking.template.askAll("s", "", Role.class))).hasSize(2)
                        .containsEntry(active, Role.ACTIVE)
                        .containsValue(Role.PASSIVE));
            }
            assertThat(hub.askAll("unknown", "", Role.class)).isEmpty();
            TestMember passive = hubs.members()
                .stream()
                .filter((member) -> !member.id().equals(active) && !member.workers.running().isEmpty())
                .findFirst()
                .orElseThrow();
            TestMember asking = hubs.members().stream().filter((member) -> member != passive).findFirst().orElseThrow();
            Map<MemberId, CompletableFuture<Role>> answers = asking.template.askAll("s", "wait", Role.class);
            assertThat(answers.get(active)).succeedsWithin(TestApplications.LONG).isEqualTo(Role.ACTIVE);
            assertThat(waiting).succeedsWithin(TestApplications.LONG).isEqualTo(Role.PASSIVE);
            MemberId lost = passive.id();
            hubs.kill(passive);
            assertThat(answers.get(lost)).failsWithin(TestApplications.LONG)
                .withThrowableOfType(ExecutionException.class)
                .havingCause()
                .isInstanceOfSatisfying(ChildCallException.class,
                        (ex) -> assertThat(ex.reason()).isEqualTo(ChildCallException.Reason.MEMBER_GONE));
        }
        finally {
            released.complete(null);
        }
    }

    private static Map<MemberId, Role> roles(Map<MemberId, CompletableFuture<Role>> answers) {
        Map<MemberId, Role> roles = new HashMap<>();
        answers.forEach((member, answer) -> roles.put(member, answer.join()));
        return roles;
    }

}
