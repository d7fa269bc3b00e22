package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("cluster")
@Tag("database")
class TableHeartbeatTest {

    /** A table with the row of one other member. */
    private static final class OtherMember implements PlainMemberTable {

        private long beats;

        private CompletableFuture<?> response = CompletableFuture.allOf();

        @Override
        public void write(Entry entry) {
            this.response.join();
        }

        @Override
        public List<Row> read() {
            return List.of(new Row(new Entry("other", "127.0.0.1:5701", "node", false, ""), this.beats, Duration.ZERO));
        }

        @Override
        public void delete(List<String> ids) {
        }

    }

    @Test
    void memberWithASlowDatabaseStaysAliveBetweenItsBeatsButNotAfterTheLast() {
        OtherMember table = new OtherMember();
        try (TableHeartbeat heartbeat = new TableHeartbeat(table, Duration.ofSeconds(1))) {
            heartbeat.read();
            for (int i = 0; i < 3; i++) {
                boolean alive = isAliveAfter(5, heartbeat);
                assertThat(alive).isEqualTo(i > 0);
                table.beats++;
                heartbeat.read();
            }
            assertThat(isAliveAfter(60, heartbeat)).isFalse();
        }
    }

    private static boolean isAliveAfter(int seconds, TableHeartbeat heartbeat) {
        Time.advance(Duration.ofSeconds(seconds));
        heartbeat.read();
        return heartbeat.peers().iterator().next().alive();
    }

    @Test
    void onlyAnUnchangedRowThatStillExistsIsRefreshedInOneStep() {
        List<String> steps = new ArrayList<>();
        List<MemberTable.Row> rows = new ArrayList<>();
        MemberTable table = new PlainMemberTable() {

            @Override
            public void write(Entry entry) {
                steps.add("write");
                rows.add(new Row(entry, 0, Duration.ZERO));
            }

            @Override
            public List<Row> read() {
                steps.add("read");
                return rows;
            }

            @Override
            public List<Row> refresh(Entry entry) {
                steps.add("refresh");
                return rows;
            }

            @Override
            public void delete(List<String> ids) {
            }

        };
        try (TableHeartbeat heartbeat = new TableHeartbeat(table, Duration.ofSeconds(1))) {
            Function<String, List<String>> beat = (address) -> {
                steps.clear();
                heartbeat.beat(address, "", false, "");
                return steps;
            };
            assertThat(beat.apply("")).containsExactly("write", "read");
            assertThat(beat.apply("")).containsExactly("refresh");
            assertThat(beat.apply("127.0.0.1:5702")).containsExactly("write", "read");
            rows.clear();
            assertThat(beat.apply("127.0.0.1:5702")).containsExactly("refresh", "write", "read");
        }
    }

    @Test
    void closingDoesNotWaitForADatabaseThatHasLongBeenHanging() {
        OtherMember table = new OtherMember();
        table.response = new CompletableFuture<>();
        TableHeartbeat heartbeat = new TableHeartbeat(table, Duration.ofMillis(10));
        heartbeat.repeat(() -> heartbeat.beat("127.0.0.1:5702", "node", false, ""));
        try {
            await().until(() -> table.response.getNumberOfDependents() > 0);
            assertThat(CompletableFuture.runAsync(heartbeat::close, Thread::startVirtualThread))
                .succeedsWithin(TestApplications.LONG);
        }
        finally {
            table.response.complete(null);
        }
    }

}
