package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.DueAlarm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("entities")
class AlarmBacklogTest {

    private final AlarmBacklog backlog = new AlarmBacklog(8);

    private final List<DueAlarm> due = new ArrayList<>();

    private final Set<ChildKey> active = new HashSet<>();

    private static DueAlarm alarm(String id, long second) {
        return new DueAlarm(Instant.ofEpochSecond(second), ChildKey.of(id));
    }

    private List<ChildKey> poll(int second) {
        return this.backlog.select(this.due.iterator(), this.active::contains, Instant.ofEpochSecond(second),
                Duration.ofSeconds(second));
    }

    @Test
    void delayOfAFailingAlarmDoublesUpToAMinuteAndEndsWithANewAlarm() {
        this.due.add(alarm("a", 0));
        assertThat(IntStream.range(0, 200).filter((second) -> !poll(second).isEmpty())).containsExactly(0, 1, 3, 7, 15,
                31, 63, 123, 183);
        assertThat(this.backlog.status().failing()).isOne();

        this.due.set(0, alarm("a", 200));
        assertThat(poll(200)).hasSize(1);
        assertThat(this.backlog.status().problem()).isNull();
    }

    @Test
    void moreEntitiesAreActivatedOnlyAsAlarmsComplete() {
        IntStream.range(0, 100).forEach((i) -> this.due.add(alarm("a" + i, 0)));
        this.active.addAll(poll(0));
        assertThat(this.active).hasSize(8);
        assertThat(poll(20)).isEmpty();
        assertThat(this.backlog.status().problem()).contains("20 s late");

        this.due.subList(0, 3).clear();
        assertThat(poll(21)).hasSize(3);
        assertThat(poll(200)).as("stuck entities stop counting").hasSizeGreaterThanOrEqualTo(8);
    }

    @Test
    void failingAlarmsTakeTurnsAndDoNotDelayANewOne() {
        IntStream.range(0, 200).forEach((i) -> this.due.add(alarm("a" + i, 0)));
        IntStream.range(0, 100).forEach(this::poll);
        assertThat(IntStream.range(100, 300).mapToObj(this::poll).flatMap(List::stream).distinct()).hasSize(200);

        this.due.add(alarm("new", 300));
        assertThat(poll(300)).contains(ChildKey.of("new")).hasSize(3);
    }

    @Test
    void queuedActivationIsObsoleteOnceItsAlarmIsDeleted() {
        this.due.addAll(List.of(alarm("deleted", 0), alarm("waiting", 0)));
        this.active.addAll(poll(0));
        assertThat(this.active).hasSize(2).allMatch(this.backlog::isStillDue);

        this.due.removeFirst();
        assertThat(poll(600)).isEmpty();
        assertThat(this.active.stream().filter(this.backlog::isStillDue)).containsExactly(ChildKey.of("waiting"));
    }

}
