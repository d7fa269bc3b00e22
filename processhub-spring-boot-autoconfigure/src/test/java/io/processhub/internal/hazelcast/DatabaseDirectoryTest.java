package io.processhub.internal.hazelcast;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.support.time.Time;
import io.processhub.support.FrozenTime;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cluster")
@Tag("database")
@Tag("variation")
class DatabaseDirectoryTest {

    /**
     * A table from which some reads return a backup instead of a running member's row.
     */
    private static final class RestoredTable implements PlainMemberTable {

        private final AtomicLong reads = new AtomicLong();

        private final Set<Long> restoredReads;

        private final List<Row> backup;

        RestoredTable(Set<Long> restoredReads, Row... backup) {
            this.restoredReads = restoredReads;
            this.backup = List.of(backup);
        }

        @Override
        public void write(Entry entry) {
        }

        @Override
        public List<Row> read() {
            long read = this.reads.incrementAndGet();
            return this.restoredReads.contains(read) ? this.backup : List.of(row(5701, read, Duration.ZERO));
        }

        @Override
        public void delete(List<String> ids) {
        }

    }

    @Test
    void memberThatStartsDirectlyAfterTheRestoreOfAnEmptyTableFindsTheRunningOne() {
        assertFindsRunningMember(new RestoredTable(Set.of(1L, 2L)));
    }

    @Test
    void memberThatStartsDirectlyAfterTheRestoreOfARecentBackupFindsTheRunningOne() {
        assertFindsRunningMember(new RestoredTable(Set.of(1L, 2L), row(5709, 0, Duration.ofSeconds(30))));
    }

    @Test
    void restoreDirectlyBeforeTheJoinDoesNotHideTheRunningMember() {
        RestoredTable table = new RestoredTable(Set.of(3L, 4L, 5L, 6L));
        try (FrozenTime _ = new FrozenTime(); DatabaseDirectory directory = new DatabaseDirectory(table, false, null)) {
            directory.register(InetSocketAddress.createUnresolved("127.0.0.1", 5702));
            // After three missed beats, the hidden member would rightly be dropped.
            Time.advance(Duration.ofSeconds(2));
            ReflectionTestUtils.invokeMethod(directory, "beat");
            assertThat(table.reads.get()).isIn(table.restoredReads);
            assertThat(directory.members()).map(InetSocketAddress::getPort).containsExactly(5701);
        }
    }

    private static void assertFindsRunningMember(RestoredTable table) {
        try (DatabaseDirectory directory = new DatabaseDirectory(table, false, null)) {
            directory.register(InetSocketAddress.createUnresolved("127.0.0.1", 5702));
            assertThat(directory.members()).map(InetSocketAddress::getPort).containsExactly(5701);
        }
    }

    private static MemberTable.Row row(int port, long seenAt, Duration age) {
        return new MemberTable.Row(new MemberTable.Entry("member" + port, "127.0.0.1:" + port, "node", false, ""),
                seenAt, age);
    }

}
