package io.processhub.internal.hazelcast.map;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.cluster.records.ChildTable;
import io.processhub.internal.cluster.records.RejectedCommandsException;
import io.processhub.internal.core.protocol.RegistryCommand;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcRegistryStore;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.H2Databases;
import io.processhub.support.HazelcastMembers;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests a database-backed registry map on real members. */
@Tag("cluster")
@Tag("database")
@NullUnmarked
@Tag("extended")
class DurableRegistryMapClusterTest {

    private static final MemberId HOLDER = new MemberId("a#1");

    private final RecordingStore store = new RecordingStore(database());

    @AutoClose
    private HazelcastMembers members;

    private HazelcastRegistryMap map;

    private static RegistryStore database() {
        DataSource database = H2Databases.inMemory();
        DurableTables tables = new DurableTables(DurableTables.PREFIX);
        tables.create(database);
        return new JdbcRegistryStore(database, tables, "hub", Set.of(), TestApplications.LONG);
    }

    /** A store that records its calls and can simulate an outage. */
    private static final class RecordingStore implements RegistryStore {

        final Queue<Integer> loads = new ConcurrentLinkedQueue<>();

        final Queue<Integer> saves = new ConcurrentLinkedQueue<>();

        volatile boolean down;

        volatile CompletableFuture<Void> responds = CompletableFuture.completedFuture(null);

        private final RegistryStore store;

        RecordingStore(RegistryStore store) {
            this.store = store;
        }

        private void requireUp() {
            if (this.down) {
                throw new NotStoredException("the store is down");
            }
        }

        @Override
        public List<ChildRecord> load(int bucket) {
            requireUp();
            this.loads.add(bucket);
            this.responds.join();
            return this.store.load(bucket);
        }

        @Override
        public void save(int bucket, List<ChildRecord> written, List<ChildRecord> forgotten) {
            requireUp();
            this.saves.add(written.size() + forgotten.size());
            this.store.save(bucket, written, forgotten);
        }

        @Override
        public Set<ChildKey> stopped(Collection<ChildKey> keys) {
            return this.store.stopped(keys);
        }

    }

    @BeforeEach
    void start() {
        this.members = new HazelcastMembers(3, (config) -> HazelcastConfigs
            .store(config.setProperty("hazelcast.operation.backup.timeout.millis", "30000"), "hub", this.store));
        this.map = new HazelcastRegistryMap(this.members.get(0), "hub", TestApplications.LONG, () -> Duration.ZERO);
    }

    private void restartAll() {
        this.members.close();
        this.store.loads.clear();
        start();
    }

    private static RegistryCommand create(int number, long epoch) {
        ChildSpec spec = ChildSpec.of("child-" + number, "worker", new Json("{\"n\":" + number + "}"));
        return new RegistryCommand.Create(spec, 100 + number, HOLDER, Role.ACTIVE, epoch, false);
    }

    private static List<RegistryCommand> creates(int count) {
        return IntStream.range(0, count).mapToObj((i) -> create(i, 2048)).toList();
    }

    private static RegistryCommand remove(int number) {
        return new RegistryCommand.Remove(key(number), 4711, null);
    }

    private static ChildKey key(int number) {
        return ChildKey.of("child-" + number);
    }

    private List<@Nullable ChildRecord> apply(List<RegistryCommand> commands) {
        return this.map.apply(commands).toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join();
    }

    private List<ChildRecord> scanAll() {
        return this.members.all()
            .stream()
            .map((member) -> new HazelcastRegistryMap(member, "hub", HazelcastRegistryMap.DEFAULT_TIMEOUT,
                    () -> Duration.ZERO)
                .scan(new RegistryView(), Instant.EPOCH, Set.of()))
            .flatMap((scan) -> TestApplications.get(scan).newer().stream())
            .toList();
    }

    private List<@Nullable ChildRecord> readRecords(int count) {
        return apply(IntStream.range(0, count).mapToObj((i) -> RegistryCommand.read(key(i))).toList());
    }

    @Test
    void acknowledgedRecordsSurviveFullRestartWithoutClaimsAndStoppedChildrenStayStopped() {
        List<@Nullable ChildRecord> created = apply(creates(500));
        apply(List.of(remove(3)));
        apply(List.of(new RegistryCommand.Complete(key(4), HOLDER, 2048, 4712, null)));
        apply(List.of(remove(5)));
        ChildRecord gone = apply(List.of(new RegistryCommand.Complete(key(5), HOLDER, 2048, 4712, null))).getFirst();
        assertThat(gone).isNotNull();
        apply(List.of(new RegistryCommand.Purge(key(5), gone.epoch(), gone.version())));
        restartAll();
        List<@Nullable ChildRecord> rows = readRecords(500);
        assertThat(rows.get(5)).as("purged").isNull();
        for (int i : List.of(3, 4)) {
            assertThat(rows.get(i)).isNotNull().matches(ChildRecord::isSettled);
        }
        for (int i = 6; i < 500; i++) {
            ChildRecord before = created.get(i);
            assertThat(before).isNotNull();
            assertThat(rows.get(i))
                .isEqualTo(new ChildRecord(before.spec(), before.epoch(), -1, List.of(), before.startId(), 0));
        }
        assertThat(apply(List.of(create(0, 9999)))).as("a restored child is not started twice")
            .containsExactly(rows.getFirst());
    }

    @Test
    void onlySignificantlyChangedRecordsOfBucketAreWritten() {
        apply(creates(2000));
        assertThat(this.store.saves).hasSize(ChildTable.BUCKETS);
        this.store.saves.clear();
        apply(List.of(create(5000, 2048)));
        assertThat(this.store.saves).containsExactly(1);
        this.store.saves.clear();
        apply(IntStream.range(0, 2000)
            .<RegistryCommand>mapToObj(
                    (i) -> new RegistryCommand.Transfer(key(i), HOLDER, 2048, new MemberId("b#1"), 0))
            .toList());
        assertThat(this.store.saves).as("transfers within an epoch block are not stored").isEmpty();
        apply(List.of(new RegistryCommand.Transfer(key(7), new MemberId("b#1"), 2049, HOLDER, 3072)));
        assertThat(this.store.saves).as("a transfer into the next epoch block is stored").containsExactly(1);
    }

    @Test
    void bucketsAreLoadedOnceByOwnerAndOnceByBackupRegardlessOfScans() {
        apply(creates(500));
        restartAll();
        for (int look = 0; look < 3; look++) {

            assertThat(scanAll()).hasSize(500);
            assertThat(this.store.loads).hasSize(ChildTable.BUCKETS).doesNotHaveDuplicates();
        }
        apply(IntStream.range(0, 500)
            .<RegistryCommand>mapToObj(
                    (i) -> new RegistryCommand.Take(key(i), 2048, Set.of(), HOLDER, Role.ACTIVE, 1, 3072, null))
            .toList());
        assertThat(this.store.loads).hasSizeLessThanOrEqualTo(2 * ChildTable.BUCKETS);
    }

    @Test
    void promotedBackupHasAllRestoredRecords() {
        apply(creates(500));
        restartAll();
        apply(List.of(create(5000, 2048), remove(0)));
        this.store.down = true;
        this.members.get(2).getLifecycleService().terminate();
        this.members.awaitSafe();
        this.store.down = false;
        List<@Nullable ChildRecord> rows = readRecords(500);
        assertThat(rows).doesNotContainNull();
        assertThat(rows.getFirst()).matches(ChildRecord::isRemoved);
        assertThat(readRecords(5001).getLast()).isNotNull();
    }

    @Test
    void storeOutageRejectsStartsAndStopsButAllowsTakeovers() {
        apply(creates(500));
        this.store.down = true;
        List<RegistryCommand> commands = new ArrayList<>();
        IntStream.range(500, 600).forEach((i) -> commands.add(create(i, 2048)));
        IntStream.range(0, 100).forEach((i) -> commands.add(remove(i)));
        RejectedCommandsException refused = refusal(commands);
        assertThat(refused.reasons()).hasSize(200).containsValue("the store is down");
        assertThat(apply(List.of(new RegistryCommand.Take(key(0), 2048, Set.of(HOLDER), new MemberId("b#1"),
                Role.ACTIVE, 1, 2049, null))))
            .first()
            .satisfies((row) -> assertThat(row).isNotNull()
                .satisfies((taken) -> assertThat(taken.epoch()).as("a takeover").isEqualTo(2049)));
        this.store.down = false;
        assertThat(readRecords(600)).filteredOn((row) -> row != null).hasSize(500).noneMatch(ChildRecord::isRemoved);
        assertThat(apply(commands)).hasSize(200).doesNotContainNull();
    }

    private RejectedCommandsException refusal(List<RegistryCommand> commands) {
        return (RejectedCommandsException) assertThatExceptionOfType(CompletionException.class)
            .isThrownBy(() -> apply(commands))
            .actual()
            .getCause();
    }

    @Test
    void scanSkipsBucketsThatCannotBeLoaded() {
        apply(creates(500));
        restartAll();
        readRecords(1);
        this.store.down = true;

        assertThat(scanAll()).hasSizeLessThan(500).extracting(ChildRecord::key).contains(key(0));
    }

    @Test
    void partiallyRejectedCallReturnsRecordsOfOtherBuckets() {
        apply(creates(500));
        this.store.down = true;
        List<RegistryCommand> commands = new ArrayList<>(List.of(remove(0)));
        int other = IntStream.range(1, 500)
            .filter((i) -> ChildTable.bucketOf(key(i)) != ChildTable.bucketOf(key(0)))
            .findFirst()
            .orElseThrow();
        commands.add(
                new RegistryCommand.Update(key(other), HOLDER, 2048, Claim.State.RESTARTING, 2, Claim.Problem.of("x")));
        RejectedCommandsException refused = refusal(commands);
        assertThat(refused.reasons()).containsOnlyKeys(key(0));
        assertThat(refused.records().get(0)).isNull();
        ChildRecord updated = refused.records().get(1);
        assertThat(updated).isNotNull();
        assertThat(updated.claims().getFirst().incarnation()).isEqualTo(2);
    }

    @Test
    void outdatedRecordsDoNotFailOtherCommandsOfTheirBuckets() {
        readRecords(200);
        // Another side of a partition starts some of the children.
        for (int i = 0; i < 30; i++) {
            this.store.save(ChildTable.bucketOf(key(i)), List.of(create(i, 8192).apply(null)), List.of());
        }

        RejectedCommandsException refused = refusal(creates(200));

        assertThat(refused.reasons())
            .containsOnlyKeys(IntStream.range(0, 30).mapToObj(DurableRegistryMapClusterTest::key).toList());
        assertThat(refused.records().subList(30, 200)).doesNotContainNull();
        assertThat(readRecords(200)).isEqualTo(refused.records());
    }

    @Test
    void firstScanLoadsBucketsConcurrently() {
        CompletableFuture<Void> database = new CompletableFuture<>();
        this.store.responds = database;
        try {
            CompletionStage<?> scan = this.map.scan(new RegistryView(), Instant.EPOCH, Set.of());
            await().until(() -> this.store.loads.size() > 1);
            database.complete(null);
            assertThat(scan).succeedsWithin(TestApplications.LONG);
        }
        finally {
            database.complete(null);
        }
    }

}
