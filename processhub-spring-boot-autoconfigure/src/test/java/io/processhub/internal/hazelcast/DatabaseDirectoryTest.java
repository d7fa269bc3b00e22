package io.processhub.internal.hazelcast;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;

import io.processhub.internal.runtime.MemberTable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("variation")
class DatabaseDirectoryTest {

    /**
     * A table from which some reads return a backup instead of a running member's row.
     */
    private static final class RestoredTable implements MemberTable {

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
        assertFindsRunningMember(new RestoredTable(Set.of(1L, 2L)), 0);
    }

    @Test
    void memberThatStartsDirectlyAfterTheRestoreOfARecentBackupFindsTheRunningOne() {
        assertFindsRunningMember(new RestoredTable(Set.of(1L, 2L), row(5709, 0, Duration.ofSeconds(30))), 0);
    }

    @Test
    void restoreDirectlyBeforeTheJoinDoesNotHideTheRunningMember() {
        // A beat that is one second late rightly drops the hidden member.
        await().untilAsserted(() -> assertFindsRunningMember(new RestoredTable(Set.of(3L, 4L)), 4));
    }

    private static void assertFindsRunningMember(RestoredTable table, int readsBeforeJoin) {
        try (DatabaseDirectory directory = new DatabaseDirectory(table, false, null)) {
            directory.register(InetSocketAddress.createUnresolved("127.0.0.1", 5702));
            await().until(() -> table.reads.get() >= readsBeforeJoin);
            assertThat(directory.members()).map(InetSocketAddress::getPort).containsExactly(5701);
        }
    }

    private static MemberTable.Row row(int port, long seenAt, Duration age) {
        return new MemberTable.Row(new MemberTable.Entry("member" + port, "127.0.0.1:" + port, "node", false, ""),
                seenAt, age);
    }

}
