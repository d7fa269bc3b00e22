package io.processhub.internal.execution.query;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildProgress.Status;
import io.processhub.Json;
import io.processhub.internal.core.protocol.ProgressExchange;
import io.processhub.internal.core.protocol.ProgressExchange.Report;
import io.processhub.internal.execution.progress.ClaimStatus;
import io.processhub.internal.execution.progress.ProgressBoard;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Exchanges progress over a network that loses and repeats messages. */
@Tag("watches")
class ProgressLinkTest {

    private static final ChildKey KEY = ChildKey.of("job");

    private final ProgressBoard board = new ProgressBoard(ValueJson.PLAIN);

    private final ProgressWatches watches = new ProgressWatches();

    private final ProgressLink source = new ProgressLink("watcher", this.board, new ProgressWatches());

    private final ProgressLink watcher = new ProgressLink("source", new ProgressBoard(ValueJson.PLAIN), this.watches);

    private final List<String> seen = new CopyOnWriteArrayList<>();

    private ClaimStatus claim = ClaimStatus.HELD;

    @BeforeEach
    void subscribe() {
        this.board.onChange(this.source::changed);
        this.watches.connect(Set.of("source"), this.watcher::announce);
        this.watches.watch(KEY, String.class, ValueJson.PLAIN,
                (update) -> update.ifPresent((progress) -> this.seen.add(progress.status() + " " + progress.value())));
        roundTrip();
    }

    private static void deliver(ProgressExchange exchange, ProgressLink receiver) {
        if (exchange != null) {
            receiver.receive(exchange, Time.after(Duration.ofDays(1)));
        }
    }

    private void roundTrip() {
        deliver(this.watcher.next(), this.source);
        deliver(this.source.next(), this.watcher);
        deliver(this.watcher.next(), this.source);
    }

    private WorkHandle begin(Object value) {
        WorkHandle work = new WorkHandle(KEY, "run");
        work.publishingTo(this.board, () -> this.claim).publishProgress(value);
        return work;
    }

    @Test
    void silentNodeIsSentNothingMoreAndThenGetsTheLatestValue() {
        WorkHandle work = begin("first");
        ProgressExchange delayed = this.source.next();
        for (int i = 1; i <= 100; i++) {
            work.publishProgress("value " + i);
            assertThat(this.source.next()).isNull();
        }
        deliver(delayed, this.watcher);
        roundTrip();
        await().untilAsserted(() -> assertThat(this.seen).endsWith("RUNNING value 100").hasSizeLessThan(3));
    }

    @Test
    void lostEndIsRepeatedAndReportedOnce() {
        begin("done").end();
        ProgressExchange lost = this.source.next();
        Time.advance(Duration.ofSeconds(4));
        this.watcher.announce(KEY);
        roundTrip();
        await().until(() -> !this.seen.isEmpty());
        deliver(lost, this.watcher);
        begin("next");
        roundTrip();
        await().untilAsserted(() -> assertThat(this.seen).containsExactly("COMPLETED done", "RUNNING next"));
    }

    @Test
    void workIsLostWithItsNode() {
        begin("half");
        roundTrip();
        this.watches.connect(Set.of(), this.watcher::announce);
        await().untilAsserted(() -> assertThat(this.seen).endsWith("LOST half"));
    }

    private void report(String node, String work, Status status) {
        this.watches.receive(node, new ProgressExchange.Snapshot(KEY,
                List.of(new Report(work, "run", status, new Json("\"" + work + "\"")))));
    }

    private void expect(String latest) {
        await().untilAsserted(() -> assertThat(this.seen).endsWith(latest));
    }

    private void loseFirstAttempt() {
        this.watches.connect(Set.of("source", "other"), this.watcher::announce);
        report("source", "first", Status.RUNNING);
        this.watches.lost("source");
        expect("LOST first");
    }

    @Test
    void lostWorkDoesNotOverrideItsSuccessor() {
        loseFirstAttempt();
        report("other", "retry", Status.COMPLETED);
        report("source", "first", Status.RUNNING);
        report("source", "first", Status.FAILED);
        report("other", "next", Status.RUNNING);
        expect("RUNNING next");
        assertThat(this.seen).endsWith("LOST first", "COMPLETED retry", "RUNNING next");
    }

    @Test
    void lostWorkReturnsIfItHasNoSuccessorOrOutlastsIt() {
        loseFirstAttempt();
        report("source", "first", Status.RUNNING);
        expect("RUNNING first");
        this.watches.lost("source");
        report("other", "copy", Status.RUNNING);
        report("other", "copy", Status.LOST);
        report("source", "first", Status.RUNNING);
        assertThat(this.watches.read(KEY)).extracting(Report::workId).containsExactly("first");
    }

    @Test
    void progressWaitsForTheRenewalOfAnExpiredLease() {
        WorkHandle work = begin("before");
        roundTrip();
        this.claim = ClaimStatus.UNCONFIRMED;
        work.publishProgress("during");
        assertThat(this.source.next()).isNull();
        this.claim = ClaimStatus.HELD;
        work.publishProgress("after");
        assertThat(this.source.changed(work)).isTrue();
        work.end();
        roundTrip();
        roundTrip();
        expect("COMPLETED after");
        assertThat(this.seen).noneMatch((update) -> update.startsWith("LOST"));
    }

    @Test
    void evictedWorkIsNotReportedAgainEvenByARepeatedBatch() {
        WorkHandle work = begin("before");
        roundTrip();
        work.publishProgress("undelivered");
        assertThat(this.source.next()).isNotNull();
        this.watches.lost("source");
        expect("LOST before");

        this.claim = ClaimStatus.REVOKED;
        Time.advance(Duration.ofSeconds(4));
        this.watcher.announce(KEY);
        roundTrip();
        assertThat(this.watches.read(KEY)).isEmpty();
        work.publishProgress("evicted");
        work.fail();
        work.end();
        roundTrip();
        report("source", "next", Status.RUNNING);
        expect("RUNNING next");
        assertThat(this.seen).endsWith("LOST before", "RUNNING next");
    }

    @Test
    void valueOfAnotherTypeDoesNotHideTheEnd() {
        begin(List.of(1, 2)).end();
        roundTrip();
        await().untilAsserted(() -> assertThat(this.seen).containsExactly("COMPLETED null"));
    }

    @Test
    void mutableValueIsCopied() {
        List<Integer> value = new ArrayList<>(List.of(1));
        WorkHandle work = begin(value);
        value.add(2);
        assertThat(work.report().json()).hasToString("[1]");
    }

    @Test
    void slowListenerGetsTheEndsOfKnownWorkAndOfTheLatest() {
        ProgressQueue queue = new ProgressQueue();
        queue.add(new Report("0", "run", Status.RUNNING, null));
        assertThat(queue.poll()).isNotNull();
        for (int i = 0; i < 100; i++) {
            queue.add(new Report(String.valueOf(i), "run", Status.RUNNING, null));
            queue.add(new Report(String.valueOf(i), "run", Status.FAILED, null));
        }
        assertThat(Stream.generate(queue::poll).takeWhile(Objects::nonNull).toList())
            .containsExactly(new Report("0", "run", Status.FAILED, null), new Report("99", "run", Status.FAILED, null));
    }

}
