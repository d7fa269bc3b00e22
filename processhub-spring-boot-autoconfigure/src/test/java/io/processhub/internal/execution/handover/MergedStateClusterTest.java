package io.processhub.internal.execution.handover;

import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.RestartPolicy;
import io.processhub.distribution.LoadBalancer;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that the states of both instances of a child are merged after a partition. */
@Tag("state")
@Tag("quorum")
@Tag("extended")
class MergedStateClusterTest {

    private static final int CHILDREN = 20;

    @AutoClose
    private final HazelcastMembers network = HazelcastMembers.onMockNetwork(2);

    /** The child's state. */
    record Knowledge(Set<String> facts) {
    }

    /** The child's client interface. */
    interface ScholarApi {

        Set<String> learn(String fact);

        Set<String> knows();

    }

    /** A child that collects facts and merges two states by taking their union. */
    static final class Scholar implements ChildProcess<@Nullable Object>, Handover<Knowledge>, ScholarApi {

        private final TestChildTypes workers;

        private final Set<String> facts = new TreeSet<>();

        private final CompletableFuture<ChildContext<@Nullable Object>> child = new CompletableFuture<>();

        Scholar(TestChildTypes workers) {
            this.workers = workers;
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            this.child.complete(child);
            this.workers.runTracked(child, () -> Thread.sleep(Long.MAX_VALUE));
        }

        @Override
        public synchronized Set<String> learn(String fact) {
            this.facts.add(fact);
            this.child.join().checkpoint(exportState());
            return knows();
        }

        @Override
        public synchronized Set<String> knows() {
            return new TreeSet<>(this.facts);
        }

        @Override
        public Knowledge exportState() {
            return new Knowledge(knows());
        }

        @Override
        public synchronized void importState(Knowledge state) {
            this.facts.clear();
            this.facts.addAll(state.facts());
        }

        @Override
        public Knowledge merge(Knowledge mine, Knowledge theirs) {
            Set<String> all = new TreeSet<>(mine.facts());
            all.addAll(theirs.facts());
            return new Knowledge(all);
        }

    }

    private TestMember join(TestHubs hubs) throws InterruptedException {
        return hubs.join(this.network.start(), new TestChildTypes().withBean("scholar", Scholar::new));
    }

    private static ScholarApi scholar(TestMember member, int number) {
        return member.template.client(ScholarApi.class, "s" + number);
    }

    private static void teachAll(TestMember member, String fact) {
        for (int i = 0; i < CHILDREN; i++) {
            assertThat(scholar(member, i).learn(fact)).contains(fact);
        }
    }

    @Test
    void statesOfBothInstancesAreMergedAfterHealing() throws Exception {
        // With this strategy, no child migrates when the partition heals.
        try (TestHubs hubs = new TestHubs(RestartPolicy.DEFAULT, new LoadBalancer())) {
            TestMember left = join(hubs);
            TestMember right = join(hubs);
            left.startAll("s", "scholar", CHILDREN);
            hubs.awaitRunning(CHILDREN);
            teachAll(left, "before");
            this.network.disconnect(left.instance, right.instance);
            await().untilAsserted(() -> assertThat(hubs.members())
                .allSatisfy((member) -> assertThat(member.workers.running()).hasSize(CHILDREN)));
            teachAll(left, "left");
            teachAll(right, "right");
            this.network.reconnect(left.instance, right.instance);
            await().until(() -> left.hub.members().size() == 2 && right.hub.members().size() == 2);
            hubs.awaitRunning(CHILDREN);
            assertAllKnown(left);
            int built = hubs.built();
            left.workers.failAll();
            right.workers.failAll();
            await().until(() -> hubs.built() >= built + CHILDREN);
            assertAllKnown(right);
        }
    }

    private static void assertAllKnown(TestMember asked) {
        for (int i = 0; i < CHILDREN; i++) {
            int number = i;
            await().untilAsserted(() -> assertThat(scholar(asked, number).knows()).containsExactlyInAnyOrder("before",
                    "left", "right"));
        }
    }

}
