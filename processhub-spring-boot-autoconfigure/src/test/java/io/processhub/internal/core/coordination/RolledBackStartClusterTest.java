package io.processhub.internal.core.coordination;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.StartOptions;
import io.processhub.StartOptions.OnFailure;
import io.processhub.StartResult;
import io.processhub.internal.core.redundancy.Singularity;
import io.processhub.partition.Divergence;
import io.processhub.support.ChaosHubs;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the rollback of children whose busy owner starts them after the timeout. */
@Tag("supervision")
@Tag("variation")
class RolledBackStartClusterTest {

    private static final int CHILDREN = 40;

    @Test
    void childrenStartedAfterRollbackAreRemovedAgain() throws Exception {
        try (ChaosHubs hubs = new ChaosHubs(new Singularity(), new Divergence())) {
            TestMember caller = hubs.join();
            TestMember busy = hubs.join();
            await().until(() -> caller.hub.members().size() == 2);
            CompletableFuture<Void> over = busy.pause.begin();
            CompletableFuture<StartResult> batch = caller.template.startAll(TestHubs.specs("c", "counter", CHILDREN),
                    StartOptions.defaults().timeout(Duration.ofSeconds(3)).onFailure(OnFailure.ROLLBACK));
            ChildKey restarted = await()
                .until(() -> caller.workers.running().keySet().stream().findFirst(), Optional::isPresent)
                .orElseThrow();
            caller.template.stop(restarted.value()).join();
            caller.template.start(ChildSpec.of(restarted.value(), "counter", null)).join().orThrow();
            StartResult result = batch.join();
            assertThat(result.rolledBack()).isTrue();
            List<ChildKey> late = result.errors().stream().map((error) -> error.key()).toList();
            assertThat(late).as("children of the busy member").isNotEmpty();
            over.complete(null);
            await().untilAsserted(() -> assertThat(late).allSatisfy(
                    (key) -> assertThat(caller.hub.registry().row(key)).as("%s was started, and stopped again", key)
                        .matches((row) -> row != null && row.isRemoved() && row.claims().isEmpty())));
            assertThat(caller.template.children()).extracting(ChildRecord::key)
                .as("started by another request")
                .containsExactly(restarted);
            caller.template.stop(restarted.value()).join().orThrow();
            await().until(() -> hubs.members().stream().allMatch((member) -> member.workers.running().isEmpty()));
        }
    }

}
