package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Json;
import io.processhub.MemberId;
import io.processhub.Role;
import io.processhub.runtime.NotStoredException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.test.RegistryStoreContract;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests that the registry store must pass on every supported database. */
@Tag("cluster")
@Tag("database")
@Tag("scaled")
abstract class JdbcRegistryContract extends RegistryStoreContract {

    private static final DurableTables TABLES = new DurableTables(DurableTables.PREFIX);

    private DataSource database;

    private JdbcRegistryStore store;

    abstract DataSource database();

    @BeforeEach
    void createTables() {
        this.database = database();
        new JdbcTemplate(this.database).execute("drop table if exists PROCESSHUB_CHILD");
        new JdbcTemplate(this.database).execute("drop table if exists PROCESSHUB_STATE");
        TABLES.create(this.database);
        this.store = store(Set.of());
    }

    @Override
    protected RegistryStore store() {
        return store(Set.of());
    }

    @Override
    protected int rounds() {
        return LongRun.size(8, 200);
    }

    private JdbcRegistryStore store(Set<ChildKey> kept) {
        return new JdbcRegistryStore(this.database, TABLES, "hub", kept, TestApplications.LONG);
    }

    static ChildRecord row(String key, long epoch, long version, long startId, long removedAt) {
        Claim claim = new Claim(new MemberId("a#1"), epoch, Role.ACTIVE, Claim.State.RUNNING, 1, null);
        return new ChildRecord(ChildSpec.of(key, "worker", new Json("{\"n\":1}")), epoch, version, List.of(claim),
                startId, removedAt);
    }

    private void write(ChildRecord... rows) {
        this.store.save(7, List.of(rows), List.of());
    }

    @Test
    void loadedRecordIsMarkedAsRecoveredAndRejectionNamesTheChild() {
        write(row("b", 6, 3, 2, 0));
        assertThat(this.store.load(7))
            .containsExactly(new ChildRecord(row("b", 6, 3, 2, 0).spec(), 6, -1, List.of(), 2, 0));
        assertThatExceptionOfType(NotStoredException.class)
            .isThrownBy(() -> write(row("a", 1, 1, 1, 0), row("b", 5, 9, 1, 0)))
            .withMessageContaining("has a newer row of child 'b'");
    }

    @Test
    void stopOfConfiguredChildIsRetained() {
        JdbcRegistryStore keeping = store(Set.of(ChildKey.of("a")));
        keeping.save(7, List.of(row("a", 5, 3, 1, 99), row("b", 5, 3, 1, 99), row("c", 5, 3, 1, 0)), List.of());
        keeping.save(7, List.of(), List.of(row("a", 5, 3, 1, 99), row("b", 5, 3, 1, 99)));
        assertThat(keeping.stopped(List.of(ChildKey.of("a"), ChildKey.of("b"), ChildKey.of("c"))))
            .containsExactly(ChildKey.of("a"));
        keeping.save(7, List.of(row("a", 7, 1, 2, 0)), List.of());
        assertThat(keeping.stopped(List.of(ChildKey.of("a")))).isEmpty();
    }

    @Test
    void hubsSharingTableAreIsolated() {
        write(row("a", 5, 1, 1, 0));
        JdbcRegistryStore other = new JdbcRegistryStore(this.database, TABLES, "other", Set.of(),
                TestApplications.LONG);
        assertThat(other.load(7)).isEmpty();
        other.save(7, List.of(row("a", 1, 1, 3, 77)), List.of());
        assertThat(this.store.stopped(List.of(ChildKey.of("a")))).isEmpty();
        assertThat(this.store.load(7)).extracting(ChildRecord::startId).containsExactly(1L);
    }

    @Test
    void oversizedValueIsRejectedAndNextWriteSucceeds() {
        ChildSpec tooLong = ChildSpec.of("a", "t".repeat(256), null);
        assertThatExceptionOfType(NotStoredException.class)
            .isThrownBy(() -> write(row("b", 1, 1, 1, 0), new ChildRecord(tooLong, 1, 1, List.of(), 1, 0)))
            .withMessageStartingWith("The processhub.durability database operation failed: ");
        write(row("c", 1, 1, 1, 0));
        assertThat(this.store.load(7)).extracting(ChildRecord::key).containsExactly(ChildKey.of("c"));
    }

    @Test
    void membersThatStartTogetherMayAllCreateTheTables() throws Exception {
        new JdbcTemplate(this.database).execute("drop table PROCESSHUB_CHILD");
        assertThat(TABLES.isComplete(this.database)).isFalse();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Callable<Void>> members = IntStream.range(0, 5).<Callable<Void>>mapToObj((i) -> () -> {
                TABLES.create(this.database);
                return null;
            }).toList();
            for (Future<Void> member : threads.invokeAll(members)) {
                member.get();
            }
        }
        assertThat(TABLES.isComplete(this.database)).isTrue();
    }

    @Test
    void tablesMayHaveAnotherNameInAnotherSchema() {
        new JdbcTemplate(this.database).execute("create schema if not exists hubs");
        DurableTables tables = new DurableTables("hubs.PH_");
        tables.create(this.database);
        assertThat(new JdbcTemplate(this.database).queryForList("select * from hubs.PH_CHILD")).isEmpty();
        JdbcRegistryStore other = new JdbcRegistryStore(this.database, tables, "hub", Set.of(), TestApplications.LONG);
        other.save(7, List.of(row("a", 1, 1, 3, 77)), List.of());
        assertThat(other.load(7)).hasSize(1);
        assertThat(this.store.load(7)).isEmpty();
        new JdbcTemplate(this.database).execute("drop table hubs.PH_CHILD");
        new JdbcTemplate(this.database).execute("drop table hubs.PH_STATE");
    }

    @Test
    void operatorsCanReadTheTable() {
        write(row("a", 5, 1, 1, 0));
        assertThat(new JdbcTemplate(this.database)
            .queryForMap("select child_key, child_type, bucket from PROCESSHUB_CHILD")
            .values()).containsExactly("a", "worker", 7);
    }

}
