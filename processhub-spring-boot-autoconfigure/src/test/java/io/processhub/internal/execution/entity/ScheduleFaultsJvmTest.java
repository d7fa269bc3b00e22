package io.processhub.internal.execution.entity;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.LongSummaryStatistics;

import io.processhub.support.Timings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static io.processhub.support.JvmCluster.eventually;
import static org.assertj.core.api.Assertions.assertThat;

/**
 * Schedules on three JVMs under the {@code database} strategy. Each run inserts a row,
 * and the test checks the rows. The members log to {@code target/schedule-faults}.
 */
@Tag("schedules")
@Tag("quorum")
@Tag("long")
class ScheduleFaultsJvmTest {

    private static final int SCHEDULES = 200;

    /** A takeover after a partition, plus one interval. */
    private static final Duration EXPECTED_GAP = Duration.ofSeconds(14);

    private record Tick(String name, long scheduled, long started, long epoch) {
    }

    @Test
    void noTickRunsTwiceAndEveryScheduleContinuesAfterEachFault() throws IOException {
        try (Bank bank = new Bank("schedule-faults", List.of("-Dbank.schedules=" + SCHEDULES), "bank.idle=1m",
                "processhub.partition-tolerance.strategy=database")) {
            bank.jdbc.execute("create table ticks (name text, scheduled bigint, started bigint, epoch bigint)");
            bank.start();
            awaitTicks(bank, 15);
            for (int kill = 0; kill < 2; kill++) {
                bank.kill(bank.oldest());
                awaitTicks(bank, 10);
                bank.start();
                awaitTicks(bank, 5);
            }
            bank.isolate(bank.oldest());
            awaitTicks(bank, 10);
            bank.heal();
            awaitTicks(bank, 5);
            check(bank.jdbc.query("select * from ticks order by name, started",
                    (row, _) -> new Tick(row.getString(1), row.getLong(2), row.getLong(3), row.getLong(4))));
        }
    }

    /** Wait until every schedule has run the given number of additional times. */
    private static void awaitTicks(Bank bank, int count) {
        long since = System.currentTimeMillis();
        eventually().pollInterval(Duration.ofSeconds(1))
            .until(() -> bank.jdbc
                .queryForList("select name from ticks where started > ? group by name having count(*) >= ?", since,
                        count)
                .size() == SCHEDULES);
    }

    private static void check(List<Tick> ticks) {
        LongSummaryStatistics steady = new LongSummaryStatistics();
        LongSummaryStatistics moved = new LongSummaryStatistics();
        for (int i = 1; i < ticks.size(); i++) {
            Tick before = ticks.get(i - 1);
            Tick tick = ticks.get(i);
            if (tick.name().equals(before.name())) {
                assertThat(tick.scheduled()).as("%s after %s", tick, before).isGreaterThan(before.scheduled());
                assertThat(tick.epoch()).as("%s after %s", tick, before).isGreaterThanOrEqualTo(before.epoch());
                ((tick.epoch() == before.epoch()) ? steady : moved).accept(tick.started() - before.started());
            }
        }
        System.out.printf("%d ticks; gaps in ms on one member: %s; across a change of member: %s%n", ticks.size(),
                steady, moved);
        assertThat(moved.getCount()).isGreaterThan(SCHEDULES / 2);
        Timings.report("Longest gap of a schedule through kills and a partition",
                Duration.ofMillis(Math.max(steady.getMax(), moved.getMax())), EXPECTED_GAP);
    }

}
