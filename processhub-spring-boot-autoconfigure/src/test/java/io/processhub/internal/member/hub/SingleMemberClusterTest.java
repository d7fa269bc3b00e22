package io.processhub.internal.member.hub;

import java.util.List;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.RestartPolicy;
import io.processhub.RestartPolicy.Mode;
import io.processhub.Role;
import io.processhub.Scope;
import io.processhub.StartOptions;
import io.processhub.StartResult;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the template's operations on a single member that all tests share. */
@Tag("supervision")
@ExtendWith(OutputCaptureExtension.class)
class SingleMemberClusterTest {

    private static final TestHubs HUBS = new TestHubs();

    @BeforeAll
    static void join() throws InterruptedException {
        HUBS.join(() -> new TestChildTypes().with("returns", (child) -> {
        }).with("throws", (child) -> {
            throw new IllegalStateException("as it should");
        }));
    }

    @AfterAll
    static void close() {

        HUBS.close();
    }

    private static TestMember member() {
        return HUBS.members().getFirst();
    }

    private static StartResult start(StartOptions options, ChildSpec... specs) throws Exception {
        return member().template.startAll(List.of(specs), options).get(30, TimeUnit.SECONDS);
    }

    private static ChildRecord find(String id) {
        return member().template.find(id).orElseThrow();
    }

    @Test
    void startOptionsAddTagsAndMetadataButSpecTakesPrecedence() throws Exception {
        StartOptions options = StartOptions.defaults().tag("call").metadata("tenant", "acme").metadata("tier", "gold");
        start(options, ChildSpec.of("tagged-1", "idle", null),
                ChildSpec.of("tagged-2", "idle", null).tag("own").metadata("tier", "iron"))
            .orThrow();
        assertThat(member().template.withTag("call")).extracting(ChildRecord::key)
            .containsExactly(ChildKey.of("tagged-1"), ChildKey.of("tagged-2"));
        assertThat(member().template.withMetadata("tenant", "acme")).hasSize(2);
        assertThat(member().template.withMetadata("tenant")).hasSize(2);
        assertThat(member().template.withMetadata("acme")).isEmpty();
        assertThat(find("tagged-1").spec().metadata()).containsEntry("tier", "gold");
        assertThat(find("tagged-2").spec().metadata()).containsEntry("tier", "iron");
        assertThat(find("tagged-2").spec().tags()).containsExactlyInAnyOrder("call", "own");
    }

    @Test
    void existingIdsFailIndividuallyWhenCheckExistingIsDisabled() throws Exception {
        start(StartOptions.defaults(), ChildSpec.of("there", "idle", null)).orThrow();
        StartResult result = start(StartOptions.defaults().checkExisting(false), ChildSpec.of("there", "idle", null),
                ChildSpec.of("new", "idle", null));
        assertThat(result.ids()).containsExactly("new");
        assertThat(result.errors()).singleElement()
            .isInstanceOfSatisfying(ChildError.AlreadyExists.class,
                    (error) -> assertThat(error.holders()).extracting(Claim::member).containsExactly(member().id()));
        StartResult refused = start(StartOptions.defaults(), ChildSpec.of("there", "idle", null),
                ChildSpec.of("newer", "idle", null));
        assertThat(refused.ids()).isEmpty();
        assertThat(member().template.find("newer")).isEmpty();
    }

    @Test
    void startFailuresAreNotLoggedWhenLogFailuresIsDisabled(CapturedOutput output) throws Exception {
        start(StartOptions.defaults().logFailures(false), ChildSpec.of("quiet", "nonsense", null));
        start(StartOptions.defaults(), ChildSpec.of("loud", "nonsense", null));
        await().until(() -> output.getOut().contains("'loud'"));
        assertThat(output.getOut()).doesNotContain("quiet");
    }

    @Test
    void lookupReturnsSpecLocationAndState() throws Exception {
        start(StartOptions.defaults(), ChildSpec.of("seen", "idle", null).metadata("k", "v")).orThrow();
        await().until(() -> find("seen").active().orElseThrow().state() == Claim.State.RUNNING);
        ChildRecord row = find("seen");
        assertThat(row.spec().type()).isEqualTo("idle");
        assertThat(row.spec().metadata()).containsEntry("k", "v");
        assertThat(row.claims())
            .containsExactly(new Claim(member().id(), row.epoch(), Role.ACTIVE, Claim.State.RUNNING, 1, null));
        assertThat(member().template.activeReplica("seen")).contains(row.claims().getFirst());
        assertThat(member().template.children()).contains(row).isEqualTo(member().template.children(Scope.LOCAL));
        assertThat(member().template.find("unseen")).isEmpty();
        assertThat(member().template.activeReplica("unseen")).isEmpty();
        assertThat(member().template.withTag("unseen")).isEmpty();
    }

    @Test
    void singleMemberIsAliveAndNotPartitioned() {
        assertThat(member().template.isAlive()).isTrue();
        assertThat(member().template.isPartitioned()).isFalse();
        assertThat(member().template.members()).containsExactly(member().template.localMember());
    }

    @Test
    void restartModeDecidesWhetherChildIsRestartedOrRemoved() throws Exception {
        for (Mode mode : Mode.values()) {
            RestartPolicy policy = RestartPolicy.DEFAULT.withMode(mode);
            start(StartOptions.defaults(), ChildSpec.of("returns-" + mode, "returns", null).restart(policy),
                    ChildSpec.of("throws-" + mode, "throws", null).restart(policy))
                .orThrow();
        }
        for (String again : List.of("returns-PERMANENT", "throws-PERMANENT", "throws-TRANSIENT")) {
            await().until(() -> find(again).active().orElseThrow().incarnation() > 2);
        }
        for (String gone : List.of("returns-TRANSIENT", "returns-TEMPORARY", "throws-TEMPORARY")) {
            await().until(() -> member().template.find(gone).isEmpty());
        }
    }

    @Test
    void stoppedChildCanBeStartedAgainWithHigherEpoch() throws Exception {
        start(StartOptions.defaults(), ChildSpec.of("twice", "idle", null)).orThrow();
        long before = find("twice").epoch();
        member().template.stop("twice").get(30, TimeUnit.SECONDS).orThrow();
        start(StartOptions.defaults(), ChildSpec.of("twice", "idle", null)).orThrow();
        assertThat(find("twice").epoch()).isGreaterThan(before);
    }

}
