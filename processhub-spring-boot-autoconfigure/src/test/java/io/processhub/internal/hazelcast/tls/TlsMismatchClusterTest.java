package io.processhub.internal.hazelcast.tls;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.tls.TlsMembers.Starting;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.spring.actuate.HubSummary;
import io.processhub.internal.spring.actuate.MoveJournal;
import io.processhub.internal.spring.actuate.OperatedHub;
import io.processhub.internal.spring.actuate.SanitizedValues;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.support.TestCa;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests that members whose TLS settings differ do not both run the children. */
@Tag("security")
@Tag("cluster")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class TlsMismatchClusterTest {

    private static final String[] CHILD = { "processhub.children[0].id=only", "processhub.children[0].type=notes",
            "processhub.children[0].args.text=hello" };

    @AutoClose
    private final TlsMembers members = new TlsMembers();

    private final Path files;

    private final TestCa ca;

    TlsMismatchClusterTest(@TempDir Path files) throws IOException {
        this.files = files;
        this.ca = new TestCa(files, "first-ca");
    }

    private String[] trusted(String name) throws IOException {
        return this.ca.issue(name).writeTo(this.files.resolve(name), CHILD);
    }

    private String[] foreign(String name) throws IOException {
        return new TestCa(this.files, "second-ca").issue(name).writeTo(this.files.resolve(name), CHILD);
    }

    @Test
    void memberWithoutTlsWaitsUntilTheMemberWithTlsHasStopped(CapturedOutput output) throws IOException {
        Starting running = this.members.start(trusted("a"));
        Starting late = this.members.begin(CHILD).awaitBlocked();
        assertWaiting(late, running, output, "that member uses TLS and this member does not");
        running.close();
        late.awaitReady();
        await().until(() -> late.childStarts() == 1);
    }

    @Test
    void memberWithTlsWaitsBesideAMemberWithout(CapturedOutput output) throws IOException {
        Starting running = this.members.start(CHILD);
        Starting late = this.members.begin(trusted("b")).awaitBlocked();
        assertWaiting(late, running, output, "this member uses TLS and that member does not");
    }

    @Test
    void memberWithAnotherCaWaitsUntilItsBundleIsCorrected(CapturedOutput output) throws IOException {
        Starting running = this.members.start(trusted("a"));
        Starting late = this.members.begin(foreign("b")).awaitBlocked();
        Starting correct = this.members.start(trusted("c"));
        assertWaiting(late, running, output, "the presented certificate is not signed by a valid CA");
        trusted("b");
        assertJoinsBeforeStarting(late, running, correct);
    }

    @Tag("long")
    @Test
    void memberWithAnExpiredCertificateWaitsUntilItIsRenewed(CapturedOutput output) throws IOException {
        Starting running = this.members.start(trusted("a"));
        Starting late = this.members.begin(this.ca.issueExpired("b").writeTo(this.files.resolve("b"), CHILD))
            .awaitBlocked();
        assertWaiting(late, running, output, "the other side does not accept this member's certificate");
        assertThat(output).containsOnlyOnce("its own SSL bundle is not usable: the certificate 'CN=b' expired at");
        // The issuer's clock is ahead, so the new certificate is not valid at first.
        this.ca.issue("b", Instant.now().plusSeconds(3), Instant.now().plusSeconds(3600))
            .writeTo(this.files.resolve("b"));
        assertJoinsBeforeStarting(late, running);
    }

    /** As in a rolling deployment that replaces several members at a time. */
    @Tag("long")
    @Test
    void severalMisconfiguredMembersDoNotFormAClusterBesideOneThatRuns() throws IOException {
        Starting running = this.members.start(trusted("a"));
        List<Starting> late = List.of(this.members.begin(CHILD), this.members.begin(CHILD));
        assertThat(late).allSatisfy((member) -> assertThat(member.awaitBlocked().hasStarted()).isFalse());
        running.close();
        late.forEach(Starting::awaitReady);
        assertThat(late).allSatisfy((member) -> assertThat(clusterSize(member)).isEqualTo(2));
    }

    @Test
    void onlyOneSideRunsIfAllStartAtOnce() throws IOException {
        List<String[]> settings = List.of(trusted("a"), trusted("b"), foreign("c"));
        List<Starting> all = settings.stream().map(this.members::begin).toList();
        List<List<Boolean>> outcomes = List.of(List.of(true, true, false), List.of(false, false, true));
        await().until(() -> outcomes.contains(all.stream().map(Starting::hasStarted).toList())
                && all.stream().allMatch((member) -> member.hasStarted() || member.isBlocked()));
    }

    @Test
    void memberOfAnotherApplicationOnThisMachineDoesNotWait() throws IOException {
        this.members.start(trusted("a"));
        try (TlsMembers others = new TlsMembers()) {
            assertThat(others.beginAt(this.members.cluster.port(), CHILD).awaitBlocked().hasStarted()).isTrue();
        }
    }

    @Tag("long")
    @Test
    void runningMemberIsOutOfServiceOnceItsExpiredCertificateCutsItOff() throws IOException {
        Starting a = this.members.start(trusted("a"));
        Instant expiry = Instant.now().plusSeconds(20);
        Starting b = this.members
            .start(this.ca.issue("b", Instant.now().minusSeconds(60), expiry).writeTo(this.files.resolve("b"), CHILD));
        TlsMembers.awaitCluster(a, b);
        await().until(() -> Instant.now().isAfter(expiry.plusSeconds(1)));
        assertThat(b.health().getStatus()).isEqualTo(Status.UP);
        MemberNode.of(hazelcast(b)).closeConnections((_) -> true, "simulated network failure");
        await().until(() -> b.health().getStatus().equals(Status.OUT_OF_SERVICE));
        assertThat(a.health().getStatus()).isEqualTo(Status.UP);
        trusted("b");
        TlsMembers.awaitCluster(a, b);
    }

    private void assertWaiting(Starting late, Starting running, CapturedOutput output, String cause) {
        String peer = "127.0.0.1:" + this.members.cluster.port();
        assertThat(late.hasStarted()).isFalse();
        assertThat(late.isLiveButNotReady()).isTrue();
        assertThat(late.childStarts()).isZero();
        assertThat(late.health().getStatus()).isEqualTo(Status.OUT_OF_SERVICE);
        assertThat(late.health().getDetails().get("tlsMismatches")).asString().contains(peer + "=" + cause);
        assertThat(output)
            .containsOnlyOnce("the member at " + peer + " because the TLS settings do not match: " + cause)
            .containsOnlyOnce("This member runs no children and is not ready");
        assertThat(HubSummary
            .of(OperatedHub.of(late.bean(HubParts.class), late.bean(TlsStatus.class)),
                    new MoveJournal(new MonotonicClock()).of("default"), new SanitizedValues(List.of(), false))
            .warnings()).extracting(HubSummary.Warning::title)
            .contains("This member does not start the hub", "The TLS settings of " + peer + " do not match");
        assertThat(running.health().getStatus()).isEqualTo(Status.UP);
    }

    private static void assertJoinsBeforeStarting(Starting late, Starting... running) {
        late.awaitReady();
        assertThat(clusterSize(late)).isEqualTo(running.length + 1);
        TlsMembers.awaitCluster(Stream.concat(Stream.of(running), Stream.of(late)).toArray(Starting[]::new));
    }

    private static int clusterSize(Starting member) {
        return hazelcast(member).getCluster().getMembers().size();
    }

    private static HazelcastInstance hazelcast(Starting member) {
        return member.bean(HazelcastInstance.class);
    }

}
