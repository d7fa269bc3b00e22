package io.processhub.internal.execution.query;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildProgress;
import io.processhub.ChildProgress.Status;
import io.processhub.ChildSpec;
import io.processhub.ChildWork;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.MessageIncidentEvent;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.StateWatch;
import io.processhub.internal.feature.erasure.ErasureScope;
import io.processhub.internal.feature.erasure.FinalSearch;
import io.processhub.internal.feature.message.AttemptNote;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.spring.actuate.MessageOperations;
import io.processhub.internal.spring.actuate.OperatedHub;
import io.processhub.internal.spring.actuate.ProgressView;
import io.processhub.internal.spring.actuate.Query;
import io.processhub.internal.spring.actuate.SanitizedValues;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.support.Counters;
import io.processhub.support.FrozenTime;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Follows and cancels a worker's running methods from a member that only calls. */
@Tag("messages")
@Tag("watches")
@Tag("erasure")
@Tag("actuator")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SlowWorkClusterTest {

    private static final Map<String, ChildWork> running = new ConcurrentHashMap<>();

    private static final Map<String, CompletableFuture<String>> results = new ConcurrentHashMap<>();

    private static final Queue<String> incidents = new ConcurrentLinkedQueue<>();

    private final TestApplications cluster = TestApplications.withPreset(H2Databases.url());

    private ProcessHubTemplate worker;

    private ProcessHubTemplate caller;

    @BeforeAll
    void start() {
        String name = "spring.application.name=slow-work";
        this.worker = this.cluster.startHub(Application.class, name,
                "processhub.messages.receivers.task.initial-backoff=1h");
        this.caller = this.cluster.startHub(Counters.Web.class, name, "processhub.cluster.call-only=true");
        await().until(() -> this.caller.quorum().held());
    }

    @AfterAll
    void stop() {
        results.values().forEach((result) -> result.complete(""));
        this.cluster.close();
    }

    private static CompletableFuture<String> result(String step) {
        return results.computeIfAbsent(step, (_) -> new CompletableFuture<>());
    }

    private static ChildWork awaitWork(String step) {
        await().until(() -> running.containsKey(step));
        return running.get(step);
    }

    private static HubMessage message(String id, String step) {
        return HubMessage.toEntity(Task.class, id, (task) -> task.perform(step));
    }

    private ChildWork sendNamed(String id) {
        this.caller.send(message(id, id).named("work"));
        return awaitWork(id);
    }

    private static Seen watch(ProcessHubTemplate hub, String id) {
        Seen seen = new Seen();
        hub.watchProgress(Task.class, id, String.class, seen);
        await().until(() -> seen.latest != null);
        return seen;
    }

    private Optional<String> stored(String id) {
        return this.worker.entities(Task.class, Note.class).find(id).map(Note::text);
    }

    private TransactionTemplate transactions() {
        return new TransactionTemplate(
                new DataSourceTransactionManager(this.cluster.context(this.caller).getBean(DataSource.class)));
    }

    private OperatedHub operated() {
        return OperatedHub.of(this.cluster.context(this.caller).getBean(HubParts.class), null);
    }

    private static SanitizedValues values(boolean show) {
        return new SanitizedValues(List.of(), show);
    }

    @Test
    void earlyAndLateWatchersFollowACallUntilItsCommit() {
        Seen early = watch(this.caller, "call");
        assertThat(early.latest).isEqualTo("idle");
        Task task = this.caller.entity(Task.class, "call", CallOptions.defaults().withTimeout(TestApplications.LONG));
        Thread.startVirtualThread(() -> task.perform("call"));
        awaitWork("call").publishProgress("half");
        early.expect(Status.RUNNING, "half");
        watch(this.worker, "call").expect(Status.RUNNING, "half");
        watch(this.caller, "call").expect(Status.RUNNING, "half");
        result("call").complete("done");
        early.expect(Status.COMPLETED, "half");
        assertThat(stored("call")).hasValue("done");

        awaitWork("call").publishProgress("too late");
        assertThat(watch(this.caller, "call").latest).isEqualTo("idle");
    }

    @ParameterizedTest
    @CsvSource({ "true,true,false", "false,false,false", "false,true,false", "true,true,true", "false,false,true" })
    void watchSeesAShortCallThatFollowsAtOnce(boolean workerWatches, boolean workerCalls, boolean onEventLoop) {
        String id = "short-" + workerWatches + workerCalls + onEventLoop;
        result(id).complete("done");
        for (int i = 0; i < 5; i++) {
            String entity = id + i;
            Task task = (workerCalls ? this.worker : this.caller).entity(Task.class, entity);
            task.performLater(id).join();
            Seen seen = new Seen();
            try (StateWatch _ = Mono
                .fromSupplier(() -> (workerWatches ? this.worker : this.caller).watchProgress(Task.class, entity,
                        String.class, seen))
                .subscribeOn(onEventLoop ? Schedulers.single() : Schedulers.immediate())
                .block()) {
                task.performLater(id).join();
                seen.expect(Status.COMPLETED, id);
            }
        }
    }

    @Test
    void workOfAFutureLastsUntilItCompletes() {
        Seen seen = watch(this.caller, "future");
        this.caller.entity(Task.class, "future").performLater("future");
        awaitWork("future").publishProgress("later");
        seen.expect(Status.RUNNING, "later");
        result("future").completeExceptionally(new IllegalStateException("expected"));
        seen.expect(Status.FAILED, "later");
    }

    @Test
    void nullReplacesThePreviousValue() {
        Seen seen = watch(this.caller, "cleared");
        sendNamed("cleared").publishProgress(null);
        seen.expect(Status.RUNNING, null);
        result("cleared").complete("done");
        seen.expect(Status.COMPLETED, null);
    }

    @Test
    void alarmPublishesItsProgress() {
        Seen seen = watch(this.caller, "alarm");
        this.caller.entity(Task.class, "alarm").wake();
        seen.expect(Status.RUNNING, "alarm");
        result("alarm").complete("done");
        seen.expect(Status.COMPLETED, "alarm");
    }

    @Test
    void runMethodThatIsStoppedIsLost() {
        Seen seen = new Seen();
        this.caller.watchProgress("run", String.class, seen);
        this.worker.startIfAbsent(ChildSpec.of("run", "slow-job", null)).join();
        seen.expect(Status.RUNNING, "run");
        this.worker.stopIfPresent("run").join();
        seen.expect(Status.LOST, "run");
    }

    @Test
    void endpointWithholdsAndMasksTheValue() {
        sendNamed("secret");
        watch(this.caller, "secret").expect(Status.RUNNING, "secret");
        Query query = new Query(null, null, null, null, null, "@entity/task/secret", null, null, null, null, null, null,
                null, null);
        SanitizedValues masking = new SanitizedValues(List.of((data) -> data.withValue("masked")), true);
        assertThat(Stream.of(values(true), values(false), masking)
            .map((values) -> ProgressView.of(operated(), query, values).running().getFirst().json())
            .toList()).containsExactly("\"secret\"", null, "\"masked\"");
        result("secret").complete("");
    }

    @Test
    void canceledMethodThatReturnsStillCommits() {
        ChildWork work = sendNamed("returns");
        assertThat(work.isCanceled()).isFalse();
        this.caller.cancelMessage(Task.class, "returns", "work");
        await().until(work::isCanceled);
        result("returns").complete("partial");
        await().untilAsserted(() -> assertThat(stored("returns")).hasValue("partial"));
        await().untilAsserted(() -> assertThat(incidents).containsOnlyOnce("CANCELED @entity/task/returns"));
    }

    @Test
    void replacementCancelsOnlyItsPredecessor() {
        ChildWork first = sendNamed("replaced");
        this.caller.send(message("replaced", "replacement").named("work"));
        await().until(first::isCanceled);
        result("replaced").complete("");
        assertThat(awaitWork("replacement").isCanceled()).isFalse();
        result("replacement").complete("");
    }

    @Test
    void interruptRollsBackWithoutARetryOrACompensation() {
        Seen seen = watch(this.caller, "interrupted");
        this.caller.send(message("interrupted", "interrupted").named("work").onFailure(message("refund", "refund")));
        seen.expect(Status.RUNNING, "interrupted");
        this.caller.entity(Task.class, "other").cancel("interrupted");
        seen.expect(Status.CANCELED, "interrupted");
        assertThat(stored("interrupted")).isEmpty();

        await().untilAsserted(() -> assertThat(this.cluster.jdbc()
            .queryForList("select id from PROCESSHUB_MESSAGE where receiver = '@entity/task/interrupted'")).isEmpty());
        result("afterward").complete("done");
        this.caller.send(message("interrupted", "afterward"));
        seen.expect(Status.COMPLETED, "afterward");
        assertThat(running).doesNotContainKey("refund");
    }

    @Test
    void onlyACommittedCancellationTakesEffect() {
        ChildWork spared = sendNamed("spared");
        ChildWork canceled = sendNamed("committed");
        transactions().executeWithoutResult((status) -> {
            this.caller.cancelMessage(Task.class, "spared", "work", true);
            status.setRollbackOnly();
        });
        transactions().executeWithoutResult((status) -> {
            Object savepoint = status.createSavepoint();
            this.caller.cancelMessage(Task.class, "spared", "work", true);
            status.rollbackToSavepoint(savepoint);
            this.caller.cancelMessage(Task.class, "committed", "work", true);
        });
        await().until(canceled::isCanceled);
        result("spared").complete("done");
        await().untilAsserted(() -> assertThat(stored("spared")).hasValue("done"));
        assertThat(spared.isCanceled()).isFalse();
    }

    /** Leaves the rows of a member that has crashed directly after its commit. */
    @Test
    @Tag("variation")
    void cancellationAndItsInterruptNeedNoNotification() {
        Seen seen = watch(this.caller, "silent");
        sendNamed("silent");
        MessageStore store = this.cluster.context(this.worker)
            .getBean(LocalHub.class)
            .messages()
            .requireDatabase()
            .messages();
        String slot = store.slotOf(ChildKey.of("@entity/task/silent"), "work");
        store.requestInterrupts(List.of(store.find(slot + StoredMessage.RUNNING)));
        this.cluster.jdbc().update("delete from PROCESSHUB_MESSAGE where slot = ?", slot);
        seen.expect(Status.CANCELED, "silent");
    }

    @Test
    void interruptReachesAReplacedMessageButNoLaterOne() {
        ChildWork first = sendNamed("twice");
        this.caller.send(message("twice", "skipped").named("work"));
        await().until(first::isCanceled);
        transactions().executeWithoutResult((_) -> {
            this.caller.cancelMessage(Task.class, "twice", "work", true);
            this.caller.send(message("twice", "last").named("work"));
        });
        ChildWork last = awaitWork("last");
        this.caller.cancelMessage(Task.class, "twice", "work");
        await().until(last::isCanceled);
        result("last").complete("done");
        await().untilAsserted(() -> assertThat(stored("twice")).hasValue("done"));
    }

    @Test
    void operatorDiscardsRunningMessages() {
        String id = this.caller.send(message("single", "single"));
        this.caller.send(message("grouped", "grouped").named("work").inGroup("tenant"));
        ChildWork single = awaitWork("single");
        ChildWork grouped = awaitWork("grouped");
        new MessageOperations(operated()).discard(id, null);
        await().until(single::isCanceled);
        assertThat(grouped.isCanceled()).isFalse();
        new MessageOperations(operated()).discardPending(null, null, "tenant", null, values(true));
        await().until(grouped::isCanceled);
        Stream.of("single", "grouped").forEach((step) -> result(step).complete(""));
    }

    @Test
    void operatorInterruptsRunningMessages() {
        Seen one = watch(this.caller, "one");
        Seen all = watch(this.caller, "all");
        String id = this.caller.send(message("one", "one"));
        this.caller.send(message("all", "all").named("work").inGroup("stuck"));
        one.expect(Status.RUNNING, "one");
        all.expect(Status.RUNNING, "all");
        MessageOperations operations = new MessageOperations(operated()).interrupting("true");
        operations.discard(id, null);
        one.expect(Status.CANCELED, "one");
        operations.discardPending(null, null, "stuck", null, values(true));
        all.expect(Status.CANCELED, "all");
    }

    @Test
    void interruptOfADiscardedMessageSparesItsWaitingReplacement() {
        String id = this.caller.send(message("earlier", "earlier").named("work"));
        awaitWork("earlier");
        this.caller.send(message("earlier", "successor").named("work"));
        new MessageOperations(operated()).interrupting("true").discard(id, slotOf("earlier"));

        ChildWork successor = awaitWork("successor");
        this.caller.cancelMessage(Task.class, "earlier", "work");
        await().until(successor::isCanceled);
        assertCommitsWithoutInterrupt("earlier", "successor");
    }

    @Test
    void interruptOfADiscardedReplacementSparesItsRunningPredecessor() {
        sendNamed("predecessor");
        String id = this.caller.send(message("predecessor", "unwanted").named("work"));
        new MessageOperations(operated()).interrupting("true").discard(id, slotOf("predecessor"));

        assertCommitsWithoutInterrupt("predecessor", "predecessor");
    }

    @Test
    void erasureAwaitsTheCompensationsThatAnEntityHasWritten() {
        Stream.of("author", "author-2")
            .forEach((id) -> this.worker
                .entity(Task.class, id, CallOptions.defaults().withTimeout(TestApplications.LONG))
                .sendRejected());
        ChildWork awaited = awaitWork("undo-author");
        ChildWork spared = awaitWork("undo-author-2");

        CompletableFuture<?> erasure = this.caller.erase(ErasureSelector.ofEntity("task", "author"));
        // That erasure has searched the messages when a later one has completed.
        TestApplications.get(this.caller.erase(ErasureSelector.ofGroup("unused")));
        try (FinalSearch _ = FinalSearch.withoutWait()) {
            result("undo-author").complete("");
            TestApplications.get(erasure);
        }

        assertThat(awaited.isCanceled()).isFalse();
        assertThat(statusesOf("undo-author")).isEmpty();
        assertThat(spared.isCanceled()).isFalse();
        result("undo-author-2").complete("");
    }

    /** An erasure neither notifies nor awaits a member that has been evicted. */
    @Test
    void messageThatWasErasedUnnoticedSetsNoPause() {
        String id = this.caller
            .send(HubMessage.toEntity(Task.class, "frozen", (task) -> task.postponeAfter("frozen")).inGroup("frozen"));
        awaitWork("frozen");
        this.cluster.jdbc().update("delete from PROCESSHUB_MESSAGE where id = ?", id);
        Stream.of("frozen", "thawed").forEach((step) -> result(step).complete(""));

        this.caller.send(message("frozen", "thawed"));
        awaitWork("thawed");
        assertThat(this.worker.messagePauses()).isEmpty();
    }

    @Test
    void compensationThatWasErasedUnnoticedIsNotSent() {
        String id = this.caller.send(HubMessage.toEntity(Task.class, "stale", (task) -> task.rejectAfter("stale"))
            .onFailure(message("unsent", "unsent")));
        awaitWork("stale");
        this.cluster.jdbc().update("update PROCESSHUB_MESSAGE set compensation = null where id = ?", id);
        result("stale").complete("");

        await().untilAsserted(() -> assertThat(statusesOf("stale")).containsExactly("DEAD"));
        assertThat(statusesOf("unsent")).isEmpty();
        new MessageOperations(operated()).discard(id, null);
    }

    @ParameterizedTest
    @ValueSource(strings = { "name", "discard", "group", "erasure" })
    @Tag("variation")
    void messageThatHasCommittedAPartIsRunningAndCanBeCanceled(String way) {
        String step = "part-" + way;
        HubMessage message = HubMessage.toEntity(Task.class, step, (task) -> task.commitAndPerform(step)).inGroup(step);
        String id = this.caller.send(way.equals("discard") ? message : message.named("work"));
        ChildWork work = awaitWork(step);
        MessageStore store = delivery().requireDatabase().messages();
        MessageOperations operations = new MessageOperations(operated());

        assertThat(statusesOf(step)).contains("DEAD");
        assertThat(store.backlog(delivery().now()).dead()).isZero();
        assertThat(operations.retryAll(null, values(true))).isEqualTo(Map.of("count", 0L, "more", false));
        assertThat(delivery().inspector()
            .explain(store.listTo(ChildKey.of("@entity/task/" + step), StoredMessage.Status.PENDING, 5)))
            .extracting(MessageWait::cause)
            .containsExactly(MessageWait.Cause.RUNNING);

        List<CompletableFuture<ErasureResult>> erasures = new ArrayList<>();
        switch (way) {
            case "name" -> this.caller.cancelMessage(Task.class, step, "work");
            case "discard" -> operations.discard(id, null);
            case "group" -> operations.discardPending(null, null, step, null, values(true));
            default -> erasures.add(this.caller.erase(ErasureSelector.ofGroup(step)));
        }
        await().until(work::isCanceled);
        result(step).complete("done");
        await().untilAsserted(() -> assertThat(stored(step)).hasValue("done"));
        erasures.forEach((erasure) -> assertThat(TestApplications.get(erasure).messages()).isOne());
    }

    /** Leaves the row of a member that has crashed after a method's own commit. */
    @Test
    @Tag("extended")
    void lostAttemptIsReportedAsADeadLetterAndARunningOneIsNot() {
        this.caller.send(Task.class, "alive", (task) -> task.commitAndPerform("alive"));
        awaitWork("alive");
        MessageStore store = delivery().requireDatabase().messages();
        StoredMessage lost = store.find(this.caller.send(message("lost", "lost").after(Duration.ofDays(1))));
        delivery().commit(List.of(new MessageChange.Begin(lost, lost.as(StoredMessage.Status.DEAD, 1, "begun"))));

        await().untilAsserted(() -> assertThat(incidents).containsOnlyOnce("DEAD_LETTER @entity/task/lost"));
        assertThat(store.backlog(delivery().now()).dead()).isOne();
        assertThat(AttemptNote.find(store.listTo(lost.receiver(), StoredMessage.Status.DEAD, 1).getFirst()).text())
            .contains("a part of its work");
        new MessageOperations(operated()).discard(lost.id(), null);
        result("alive").complete("");
    }

    private List<String> statusesOf(String id) {
        return this.cluster.jdbc()
            .queryForList("select status from PROCESSHUB_MESSAGE where receiver = ?", String.class,
                    "@entity/task/" + id);
    }

    private void assertCommitsWithoutInterrupt(String id, String step) {
        MessageStore store = delivery().requireDatabase().messages();
        assertThat(store.findWithdrawn(Stream.ofNullable(store.find(slotOf(id) + StoredMessage.RUNNING)).toList()))
            .containsValue(false);
        result(step).complete("done");
        await().untilAsserted(() -> assertThat(stored(id)).hasValue("done"));
    }

    private MessageDelivery delivery() {
        return this.cluster.context(this.worker).getBean(LocalHub.class).messages();
    }

    private String slotOf(String id) {
        return delivery().requireDatabase().messages().slotOf(ChildKey.of("@entity/task/" + id), "work");
    }

    /** The receiver always has a call, during which all erasures renew their holds. */
    @Test
    void manyErasuresDoNotStarveTheMessageOfABusyBystander() {
        Task task = this.worker.entity(Task.class, "busy", CallOptions.defaults().withTimeout(TestApplications.LONG));
        List<String> erasures = IntStream.range(0, 1000).mapToObj((i) -> "erased-" + i).toList();
        AtomicInteger calls = new AtomicInteger();
        Runnable call = () -> {
            String step = "busy-" + calls.incrementAndGet();
            Thread.startVirtualThread(() -> task.perform(step));
        };
        call.run();
        awaitWork("busy-1");
        result("bystander").complete("");
        this.worker.send(message("busy", "bystander"));
        try {
            await().until(() -> {
                String current = "busy-" + calls.get();
                call.run();
                erasures.forEach((id) -> delivery().hold(id, new ErasureScope(ErasureSelector.ofEntity("task", id))));
                result(current).complete("");
                awaitWork("busy-" + calls.get());
                return running.containsKey("bystander");
            });
        }
        finally {
            erasures.forEach(delivery().erasures()::release);
            result("busy-" + calls.get()).complete("");
        }
    }

    @Test
    void progressAndACancellationArriveWithoutWaitingForATimer() {
        Seen seen = watch(this.caller, "timed");
        ChildWork work = sendNamed("timed");
        long begin = System.nanoTime();
        try (FrozenTime _ = new FrozenTime()) {
            work.publishProgress("now");
            seen.expect(Status.RUNNING, "now");
            this.caller.cancelMessage(Task.class, "timed", "work", true);
            seen.expect(Status.CANCELED, "now");
        }
        Timings.report("Progress and a cancellation reach a watch", Duration.ofNanos(System.nanoTime() - begin),
                Duration.ofSeconds(1));
    }

    private static final class Seen implements StateWatch.Listener<ChildProgress<String>> {

        private volatile String latest;

        @Override
        public void onState(Optional<ChildProgress<String>> update) {
            this.latest = update.map((progress) -> progress.status() + " " + progress.value()).orElse("idle");
        }

        void expect(Status status, String value) {
            await().pollInterval(Duration.ofMillis(10))
                .untilAsserted(() -> assertThat(this.latest).isEqualTo(status + " " + value));
        }

    }

    public interface Task {

        void perform(String step);

        CompletableFuture<String> performLater(String step);

        void wake();

        void cancel(String id);

        void sendRejected();

        void reject() throws Refused;

        void rejectAfter(String step) throws Refused;

        void postponeAfter(String step);

        void commitAndPerform(String step);

    }

    public static class Refused extends Exception {

        private static final long serialVersionUID = 1L;

        public Refused(String message) {
            super(message);
        }

    }

    record Note(String text) {
    }

    @HubEntity("task")
    record TaskEntity(State<Note> state, ChildContext<Void> child, ProcessHubTemplate hub,
            TransactionTemplate transactions) implements Task, AlarmListener {

        @Override
        public void perform(String step) {
            this.state.set(new Note("begun"));
            try {
                this.state.set(new Note(performLater(step).get()));
            }
            catch (InterruptedException | ExecutionException ex) {
                throw new IllegalStateException(ex);
            }
        }

        @Override
        public CompletableFuture<String> performLater(String step) {
            this.child.currentWork().publishProgress(step);
            running.put(step, this.child.currentWork());
            return result(step);
        }

        @Override
        public void sendRejected() {
            String undo = "undo-" + this.child.entityId();
            this.hub.send(HubMessage.toEntity(Task.class, "rejecting", Task::reject).onFailure(message(undo, undo)));
        }

        @Override
        public void reject() throws Refused {
            throw new Refused("expected");
        }

        @Override
        public void rejectAfter(String step) throws Refused {
            perform(step);
            reject();
        }

        @Override
        public void postponeAfter(String step) {
            perform(step);
            throw new MessagePostponedException(Duration.ofDays(1), MessagePostponedException.Extent.GROUP);
        }

        @Override
        public void commitAndPerform(String step) {
            this.transactions.executeWithoutResult((_) -> this.state.set(new Note("part")));
            perform(step);
        }

        @Override
        public void wake() {
            this.child.setAlarm(Instant.now());
        }

        @Override
        public void onAlarm() {
            perform("alarm");
        }

        @Override
        public void cancel(String id) {
            this.hub.cancelMessage(Task.class, id, "work", true);
        }

    }

    @HubProcess("slow-job")
    static class SlowJob implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.currentWork().publishProgress("run");
            child.sleep(Duration.ofDays(1));
        }

    }

    @Import({ TaskEntity.class, SlowJob.class })
    static class Application extends Counters.Worker {

        @Bean
        DataSourceTransactionManager transactionManager(DataSource database) {
            return new DataSourceTransactionManager(database);
        }

        @Bean
        TransactionTemplate transactionTemplate(DataSourceTransactionManager manager) {
            return new TransactionTemplate(manager);
        }

        @EventListener
        void onIncident(MessageIncidentEvent event) {
            incidents.add(event.kind() + " " + event.receiver());
        }

    }

}
