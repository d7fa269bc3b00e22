package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildProgress;
import io.processhub.ChildWork;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubTemplate;
import io.processhub.ScheduledRun;
import io.processhub.State;
import io.processhub.StateWatch;
import io.processhub.generated.Journal.Kind;
import io.processhub.support.Outlasting;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.transaction.annotation.Transactional;

/** The application's entities, ordinary child and schedules. */
final class Children {

    private Children() {
    }

    /**
     * The state of every child.
     *
     * @param done the IDs of the work that has been performed, in order
     */
    record History(List<String> done, long touches, @Nullable Work alarm) {

        static final History NONE = new History(List.of(), 0, null);

        History with(Work work) {
            return new History(Stream.concat(this.done.stream(), Stream.of(work.id())).toList(), this.touches,
                    this.alarm);
        }

    }

    public static class RefusedException extends Exception {

    }

    public interface Api {

        /** Return the position of the work in the history. */
        int perform(Work work);

        CompletableFuture<Void> performLater(Work work);

        void refuse(Work work) throws RefusedException;

        /** Postpone the first attempt, after a change that must be rolled back. */
        void postpone(Work work, long millis, int extent);

        /** Postpone the first attempt, after a transaction of the method's own. */
        void commitAndPostpone(Work work, long millis);

        /** Send the work, of which only the first gets the name. */
        void forward(String receiver, List<Work> works, @Nullable String name);

        void setAlarm(Instant time, Work work);

        void touch(Duration duration);

    }

    public interface PlainApi extends Api {

    }

    public interface TransactionalApi extends Api {

    }

    record Parts(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub, Worker worker) {
    }

    abstract static class Account implements Api, AlarmListener {

        private final Parts parts;

        Account(Parts parts) {
            this.parts = parts;
        }

        private History history() {
            return this.parts.state().orElse(History.NONE);
        }

        @Override
        public int perform(Work work) {
            ChildContext<Void> child = this.parts.child();
            this.parts.worker()
                .perform(work, child.key().value() + (child.message().isPresent() ? " message" : " call"),
                        () -> this.parts.state().set(history().with(work)));
            return history().done().size();
        }

        @Override
        public CompletableFuture<Void> performLater(Work work) {
            return CompletableFuture.runAsync(
                    () -> this.parts.worker()
                        .performInOwnTransaction(work, "future",
                                () -> this.parts.state().update(History.NONE, (old) -> old.with(work))),
                    Thread::startVirtualThread);
        }

        @Override
        public void refuse(Work work) throws RefusedException {
            perform(work);
            throw new RefusedException();
        }

        @Override
        public void postpone(Work work, long millis, int extent) {
            Journal journal = this.parts.worker().journal();
            if (journal.find(Kind.POSTPONED, work.id()).isEmpty()) {
                this.parts.state().set(history().with(work));
                journal.add(Kind.POSTPONED, work.id(), extent);
                throw new MessagePostponedException(Duration.ofMillis(millis),
                        MessagePostponedException.Extent.values()[extent]);
            }
            perform(work);
        }

        @Override
        public void commitAndPostpone(Work work, long millis) {
            Worker worker = this.parts.worker();
            if (worker.journal().find(Kind.POSTPONED, work.id()).isEmpty()) {
                worker.transactions()
                    .executeWithoutResult(
                            (_) -> worker.jdbc().update("insert into effects values (?)", work.id() + "/0"));
                worker.journal().add(Kind.POSTPONED, work.id(), "after a commit");
                throw new MessagePostponedException(Duration.ofMillis(millis));
            }
            perform(work);
        }

        @Override
        public void forward(String receiver, List<Work> works, @Nullable String name) {
            Class<? extends Api> api = (this instanceof PlainApi) ? PlainApi.class : TransactionalApi.class;
            for (Work work : works) {
                HubMessage message = HubMessage.toEntity(api, receiver, (to) -> to.perform(work));
                this.parts.hub().send((name != null && work.equals(works.getFirst())) ? message.named(name) : message);
            }
        }

        @Override
        public void setAlarm(Instant time, Work work) {
            this.parts.state().set(new History(history().done(), history().touches(), work));
            this.parts.child().setAlarm(time);
        }

        @Override
        public void onAlarm() {
            perform(Objects.requireNonNull(history().alarm()));
        }

        @Override
        public void touch(Duration duration) {
            Worker.waitIf(true, duration);
            this.parts.state().set(new History(history().done(), history().touches() + 1, history().alarm()));
        }

    }

    @HubEntity(value = "plain", idleTimeout = "${test.idle-timeout}")
    @ConditionalOnBooleanProperty(name = "test.pipelining", havingValue = false)
    static class PlainAccount extends Account implements PlainApi {

        PlainAccount(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub, Worker worker) {
            super(new Parts(state, child, hub, worker));
        }

    }

    /** An annotation on the class would not apply to inherited methods. */
    @HubEntity(value = "transactional", idleTimeout = "${test.idle-timeout}")
    @ConditionalOnBooleanProperty(name = "test.pipelining", havingValue = false)
    static class TransactionalAccount extends Account implements TransactionalApi {

        TransactionalAccount(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub, Worker worker) {
            super(new Parts(state, child, hub, worker));
        }

        @Override
        @Transactional
        public int perform(Work work) {
            return super.perform(work);
        }

        @Override
        @Transactional
        public void refuse(Work work) throws RefusedException {
            super.refuse(work);
        }

        @Override
        @Transactional
        public void postpone(Work work, long millis, int extent) {
            super.postpone(work, millis, extent);
        }

        @Override
        @Transactional
        public void forward(String receiver, List<Work> works, @Nullable String name) {
            super.forward(receiver, works, name);
        }

        @Override
        @Transactional
        public void onAlarm() {
            super.onAlarm();
        }

    }

    @HubEntity(value = "plain", idleTimeout = "${test.idle-timeout}", pipelined = true)
    @ConditionalOnBooleanProperty("test.pipelining")
    static class PipelinedPlainAccount extends PlainAccount {

        PipelinedPlainAccount(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub, Worker worker) {
            super(state, child, hub, worker);
        }

    }

    @HubEntity(value = "transactional", idleTimeout = "${test.idle-timeout}", pipelined = true)
    @ConditionalOnBooleanProperty("test.pipelining")
    static class PipelinedTransactionalAccount extends TransactionalAccount {

        PipelinedTransactionalAccount(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub,
                Worker worker) {
            super(state, child, hub, worker);
        }

    }

    public interface HangingApi {

        void hang(Work work);

    }

    @HubEntity(value = "hanging", idleTimeout = "${test.idle-timeout}")
    record Hanging(State<History> state, Worker worker) implements HangingApi {

        @Override
        public void hang(Work work) {
            Runnable change = () -> this.state.set(this.state.orElse(History.NONE).with(work));
            if (this.worker.journal().find(Kind.POSTPONED, work.id()).isEmpty()) {
                change.run();
                this.worker.journal().add(Kind.POSTPONED, work.id(), "hangs");
                while (!Thread.interrupted()) {
                    LockSupport.park();
                }
                throw new IllegalStateException(Work.FAILURE);
            }
            this.worker.perform(work, "hanging", change);
        }

    }

    public interface OutlastingApi {

        void outlast(Work work, Outlasting way);

    }

    @HubEntity(value = "outlasting", idleTimeout = "${test.idle-timeout}")
    static class OutlastingReceiver implements OutlastingApi {

        private final State<History> state;

        private final Worker worker;

        OutlastingReceiver(State<History> state, Worker worker) {
            this.state = state;
            this.worker = worker;
        }

        @Override
        @Transactional
        public void outlast(Work work, Outlasting way) {
            // The interrupt is pending at either the first statement or the commit.
            boolean waitsFirst = way == Outlasting.JOIN;
            if (waitsFirst) {
                way.awaitInterrupt();
            }
            this.worker.perform(work, "outlasting", () -> this.state.set(this.state.orElse(History.NONE).with(work)));
            if (!waitsFirst) {
                way.awaitInterrupt();
            }
        }

    }

    public interface StreamingApi {

        void stream(Work work, boolean interrupted);

    }

    /**
     * Publishes the ID of its work until it is canceled, and then commits or throws. It
     * has no transaction, because its wait would take connections from other features.
     */
    @HubEntity(value = "streaming", idleTimeout = "${test.idle-timeout}")
    static class Streaming implements StreamingApi {

        private final Parts parts;

        Streaming(State<History> state, ChildContext<Void> child, ProcessHubTemplate hub, Worker worker) {
            this.parts = new Parts(state, child, hub, worker);
        }

        @Override
        public void stream(Work work, boolean interrupted) {
            ChildWork current = this.parts.child().currentWork();
            State<History> state = this.parts.state();
            state.set(state.orElse(History.NONE).with(work));
            Journal journal = this.parts.worker().journal();
            journal.add(Kind.POSTPONED, work.id(), "waits for its cancellation");
            while ((interrupted || !current.isCanceled()) && journal.find(Kind.RELEASED, work.id()).isEmpty()) {
                current.publishProgress(work.id());
                Worker.waitIf(true, Duration.ofMillis(100));
            }
            this.parts.worker().perform(work, "streaming", () -> {
            });
        }

    }

    record ProgressRecorder(Journal journal, Work work) implements StateWatch.Listener<ChildProgress<String>> {

        @Override
        public void onState(Optional<ChildProgress<String>> update) {
            update.ifPresent((progress) -> this.journal.add(Kind.WATCHED, this.work.id(),
                    progress.status() + " " + progress.value()));
        }

    }

    public interface CrowdApi {

        void receive(Work work);

    }

    /** The receivers of a {@link Crowd}, to which the features' limits do not apply. */
    @HubEntity(value = "crowd", idleTimeout = "${test.idle-timeout}")
    record CrowdReceiver(State<History> state, Worker worker) implements CrowdApi {

        @Override
        public void receive(Work work) {
            this.worker.perform(work, "crowd", () -> this.state.set(this.state.orElse(History.NONE).with(work)));
        }

    }

    public interface GroupedApi {

        void receive(Work work);

    }

    @HubEntity(value = "grouped", idleTimeout = "${test.idle-timeout}")
    record GroupedReceiver(State<History> state, Worker worker) implements GroupedApi {

        @Override
        public void receive(Work work) {
            new CrowdReceiver(this.state, this.worker).receive(work);
        }

    }

    @HubProcess(value = "job", maxStartsPerSecond = "${test.starts-per-second}")
    record Job(State<History> state, Worker worker) implements ChildProcess<Work> {

        @Override
        public void run(ChildContext<Work> child) throws Exception {
            if (!this.state.isPresent()) {
                try (var _ = child.deferMove()) {
                    this.worker.performInOwnTransaction(child.args(), "run",
                            () -> this.state.update(History.NONE, (old) -> old.with(child.args())));
                }
            }
            child.sleep(Duration.ofDays(1));
        }

    }

    @HubProcess("listener")
    record Listener(ChildContext<Work> child, State<History> state,
            Worker worker) implements ChildProcess<Work>, Runnable {

        @Override
        public void run(ChildContext<Work> child) throws InterruptedException {
            if (!this.state.isPresent()) {
                var _ = CompletableFuture.runAsync(child.self(Runnable.class), Thread::startVirtualThread);
            }
            child.awaitStop();
        }

        @Override
        public void run() {
            this.worker.performInOwnTransaction(this.child.args(), "callback",
                    () -> this.state.set(this.state.orElse(History.NONE).with(this.child.args())));
        }

    }

    @HubProcess(value = "connection", heartbeatTimeout = "${test.heartbeat-timeout}")
    record Connection(State<History> state, Worker worker) implements ChildProcess<Work> {

        @Override
        public void run(ChildContext<Work> child) throws Exception {
            Work work = child.args();
            child.awaitActiveRole();
            if (this.worker.journal().find(Kind.POSTPONED, work.id()).isEmpty()) {
                this.worker.journal().add(Kind.POSTPONED, work.id(), "hangs");
                Thread.sleep(Duration.ofDays(1));
            }
            Thread.startVirtualThread(() -> {
                while (child.isActive()) {
                    child.heartbeat();
                    Worker.waitIf(true, Duration.ofMillis(100));
                }
            });
            try (var _ = child.deferMove()) {
                if (!this.state.isPresent()) {
                    this.worker.performInOwnTransaction(work, "run",
                            () -> this.state.update(History.NONE, (old) -> old.with(work)));
                }
            }
            child.sleep(Duration.ofDays(1));
        }

    }

    public interface ReplicatedApi {

        void perform(Work work);

    }

    @HubProcess("replicated")
    record Replicated(State<History> state, ChildContext<Void> child, Worker worker) implements ReplicatedApi {

        @Override
        public void perform(Work work) {
            // The prefix makes the audit check that no two invocations overlap.
            this.worker.performInOwnTransaction(work, "@" + this.child.key().value(),
                    () -> this.state.set(this.state.orElse(History.NONE).with(work)));
        }

    }

    /** Each run performs the oldest work that the test has queued for it. */
    static class Schedules {

        private final Worker worker;

        Schedules(Worker worker) {
            this.worker = worker;
        }

        @HubScheduled(name = "plain", fixedRate = "300ms")
        public void plain(ScheduledRun run) {
            Journal journal = this.worker.journal();
            journal.add(Kind.SCHEDULED, run.name() + "@" + run.scheduledTime(), run.epoch());
            journal.find(Kind.QUEUED, run.name())
                .stream()
                .map((entry) -> JsonMapper.shared().readValue(entry.detail(), Work.class))
                .filter((work) -> journal.find(Kind.BEGAN, work.id()).isEmpty())
                .findFirst()
                .ifPresent((work) -> this.worker.perform(work, "@schedule/" + run.name(), () -> {
                }));
        }

        @Transactional
        @HubScheduled(name = "transactional", fixedRate = "300ms")
        public void transactional(ScheduledRun run) {
            plain(run);
        }

    }

}
