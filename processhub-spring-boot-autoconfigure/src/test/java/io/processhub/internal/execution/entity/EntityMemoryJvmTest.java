package io.processhub.internal.execution.entity;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.stream.IntStream;

import io.processhub.support.LongRun;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Calls many entities once each, and compares the heap after a tenth of them with the
 * heap after all. The heap is measured at once, without waiting for tombstones to expire.
 */
@Tag("entities")
@Tag("long")
class EntityMemoryJvmTest {

    private static final int ENTITIES = Integer.getInteger("bank.entities", LongRun.size(200_000, 1_000_000));

    private final LongAccumulator mostActive = new LongAccumulator(Math::max, 0);

    @Test
    void passivatedEntitiesOccupyNoMemory() throws IOException {
        // By default, a full collection leaves some garbage in place.
        try (Bank bank = new Bank("entity-memory",
                List.of("-Xmx512m", "-Xms512m", "-XX:TieredStopAtLevel=4", "-XX:MarkSweepDeadRatio=0"), "bank.idle=10m",
                "processhub.max-active-entities=3000")) {
            bank.start();
            List<Long> early = callAndMeasure(bank, 0, ENTITIES / 10);
            List<Long> late = early;
            for (int tenth = 1; tenth < 10; tenth++) {
                late = callAndMeasure(bank, tenth * (ENTITIES / 10), (tenth + 1) * (ENTITIES / 10));
            }
            assertThat(bank.jdbc.queryForObject("select count(*) from PROCESSHUB_ENTITY", Integer.class))
                .isEqualTo(ENTITIES);
            assertThat(this.mostActive.get()).isLessThanOrEqualTo(10_000);
            for (int member = 0; member < Bank.SIZE; member++) {
                assertThat(late.get(member)).isLessThanOrEqualTo(early.get(member) * 12 / 10);
            }
        }
    }

    private List<Long> callAndMeasure(Bank bank, int from, int to) {
        long begin = System.nanoTime();
        bank.forEach(from, to, (client, i) -> {
            assertThat(client.call("deposit wallet " + i + " key 1")).isEqualTo("1 1");
            if (i % 1000 == 0) {
                this.mostActive
                    .accumulate(IntStream.range(0, Bank.SIZE).mapToLong((member) -> bank.ask(member, "active")).sum());
            }
        });
        long perSecond = (to - from) * 1_000_000_000L / (System.nanoTime() - begin);
        // Hazelcast keeps a buffer for each ended thread until a collection has run and
        // other threads have serialized something.
        IntStream.range(0, Bank.SIZE).forEach((member) -> bank.ask(member, "heap"));
        bank.forEach(to - 500, to, (client, i) -> client.call("deposit wallet " + i + " key 1"));
        List<Long> heaps = IntStream.range(0, Bank.SIZE).mapToObj((member) -> bank.ask(member, "heap") >> 20).toList();
        System.out.printf("%d entities, %d per second, at most %d active, heaps %s MB%n", to, perSecond,
                this.mostActive.get(), heaps);
        return heaps;
    }

}
