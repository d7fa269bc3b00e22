package io.processhub.internal.member.hub;

import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.internal.core.partition.StaticQuorum;
import io.processhub.internal.feature.source.ConfiguredChildrenStarter;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.TestHubs;
import io.processhub.support.TestHubs.TestMember;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the start of configured children when some of them were stopped manually. */
@Tag("sources")
@Tag("supervision")
@NullUnmarked
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class FirstStartClusterTest {

    @AutoClose
    private final TestHubs hubs = new TestHubs();

    private final Set<ChildKey> stopped = ConcurrentHashMap.newKeySet();

    /** A store that only reports which children were stopped. */
    private final class StoppedChildrenStore implements RegistryStore {

        @Override
        public List<ChildRecord> load(int bucket) {
            return List.of();
        }

        @Override
        public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Set<ChildKey> stopped(Collection<ChildKey> keys) {
            return keys.stream().filter(FirstStartClusterTest.this.stopped::contains).collect(Collectors.toSet());
        }

    }

    private ConfiguredChildrenStarter starter(TestMember member, String... ids) {
        return new ConfiguredChildrenStarter(member.hub, member.hub.run().requests()::startListed, specs(ids),
                new StoppedChildrenStore());
    }

    private static List<ChildSpec> specs(String... ids) {
        return Stream.of(ids).map((id) -> ChildSpec.of(id, "idle", null)).toList();
    }

    @Test
    void childStoppedAfterStoreQueryStaysStopped(CapturedOutput output) throws Exception {
        TestMember member = this.hubs.join();
        member.startAll(specs("a", "b"));
        member.template.stop("b").join().orThrow();
        await().until(starter(member, "a", "b", "c")::attempt);
        await().untilAsserted(() -> assertThat(output).contains("1 started, 1 already existed, 1 remain stopped"));
        assertThat(this.hubs.awaitRunning(2)).containsOnlyKeys(ChildKey.of("a"), ChildKey.of("c"));
    }

    @Test
    void withoutStoreStoppedChildStartsWithNextMember(CapturedOutput output) throws Exception {
        TestMember member = this.hubs.join();
        member.template.startAll(specs("a")).join().orThrow();
        member.template.stop("a").join().orThrow();
        await().until(new ConfiguredChildrenStarter(member.hub, member.hub.run().requests()::startListed, specs("a"),
                null)::attempt);
        await().untilAsserted(() -> assertThat(output).contains("1 started, 0 already existed"));
        assertThat(this.hubs.awaitRunning(1)).containsOnlyKeys(ChildKey.of("a"));
    }

    @Test
    void childStoppedWhileMemberAwaitsQuorumStaysStopped(CapturedOutput output) throws Exception {
        try (TestHubs hubs = new TestHubs(new StaticQuorum(2, false)).withShortLease()) {
            TestMember first = hubs.join();
            ConfiguredChildrenStarter starter = starter(first, "a", "b", "c");
            assertThat(starter.attempt()).isFalse();
            await().untilAsserted(() -> assertThat(output).contains("Waiting for a quorum to start 3 children"));
            this.stopped.add(ChildKey.of("b"));
            hubs.join();
            await().until(starter::attempt);
            await().untilAsserted(() -> assertThat(output).contains("2 started, 0 already existed, 1 remain stopped"));
            assertThat(hubs.awaitRunning(2)).containsOnlyKeys(ChildKey.of("a"), ChildKey.of("c"));
        }
    }

    @Test
    void nothingIsStartedIfAllWereStopped(CapturedOutput output) throws Exception {
        this.stopped.add(ChildKey.of("a"));
        await().until(starter(this.hubs.join(), "a")::attempt);
        await().untilAsserted(() -> assertThat(output).contains("0 started, 0 already existed, 1 remain stopped"));
        assertThat(this.hubs.running()).isEmpty();
    }

}
