package io.processhub.internal.execution.mailbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildStateException;
import io.processhub.Concurrent;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.State;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.restart.ExitReason;
import io.processhub.support.TestApplications;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import reactor.core.publisher.Mono;

import static io.processhub.support.TestApplications.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

/** The rules of {@link ChildContext#self}, for one instance. */
@Tag("calls")
@Tag("test-kits")
class CallbacksTest {

    private final Client client = new Client();

    private ChildTestKit kit = ChildTestKit.ofType(Device.class, "d1", null);

    @AfterEach
    void close() {
        this.kit.stop();
    }

    private static ChildTestKit kitOf(Class<?> type) {
        return type.isAnnotationPresent(HubEntity.class) ? ChildTestKit.entity(type, "d1")
                : ChildTestKit.ofType(type, "d1", null);
    }

    private Listener start() {
        this.kit.with(this.client).start();
        if (!this.kit.isActive() && !this.client.listener.isDone()) {
            this.kit.client(Commands.class).ping();
        }
        return get(this.client.listener);
    }

    @Test
    void callbackHasCommittedWhenItReturnsAndCopiesNothing() throws Exception {
        Listener listener = start();
        Object socket = new Object();

        assertThat(listener.on(1, () -> socket)).isSameAs(socket);
        assertThat(this.kit.savedState()).contains(List.of(1));
        assertThat(listener.on(2, () -> ChildContext.current().orElseThrow().key() + MDC.get("processhub.child")))
            .isEqualTo("d1d1");
        assertThat(ChildContext.current()).isEmpty();
        assertThat(List.of(listener).indexOf(listener)).isZero();
        assertThat(listener).hasToString("Callbacks of child 'd1'");
    }

    @Test
    void fewStagesKeepTheirOrderAndDoNotWait() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        CompletionStage<?> first = listener.later(0, () -> pass(gate));
        List<CompletionStage<?>> rest = IntStream.range(1, 10)
            .<CompletionStage<?>>mapToObj((i) -> listener.later(i, () -> null))
            .toList();
        assertThat(first.toCompletableFuture()).isNotDone();

        gate.countDown();
        get(rest.getLast().thenRun(() -> assertThatNoException().isThrownBy(() -> listener.on(10, () -> null))));
        assertThat(this.kit.savedState()).contains(IntStream.rangeClosed(0, 10).boxed().toList());
    }

    @Test
    void declaredExceptionFailsTheInstanceAndNoLaterCallbackRuns() throws Exception {
        Listener listener = start();
        listener.on(1, () -> null);
        IOException failure = new IOException("broken");

        assertThatThrownBy(() -> listener.on(2, () -> {
            throw failure;
        })).isSameAs(failure);
        assertThatThrownBy(() -> listener.on(3, () -> null)).isInstanceOf(ChildCallException.class);
        assertFailed("broken");
        assertThat(this.kit.savedState()).contains(List.of(1));
    }

    @Test
    void failedStageFailsTheInstanceAndTheQueuedCallbacks() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        listener.later(1, () -> {
            gate.await();
            return CompletableFuture.failedStage(new IOException("broken"));
        });
        CompletionStage<?> next = listener.later(2, () -> null);
        gate.countDown();

        assertThatThrownBy(() -> get(next)).hasCauseInstanceOf(ChildCallException.class);
        assertFailed("broken");
        assertThat(this.kit.savedState()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(classes = { Device.class, ConcurrentDevice.class })
    void burstOfStagesMakesTheClientWait(Class<?> type) throws Exception {
        this.kit = kitOf(type);
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        List<CompletionStage<?>> accepted = new CopyOnWriteArrayList<>();
        Thread reader = Thread.startVirtualThread(
                () -> IntStream.range(0, 200).forEach((i) -> accepted.add(listener.later(i, () -> pass(gate)))));
        await().until(() -> accepted.size() >= 10 && !reader.getState().equals(Thread.State.RUNNABLE));
        assertThat(accepted.size()).isLessThan(20);

        gate.countDown();
        reader.join();
        accepted.forEach(TestApplications::get);
    }

    @Test
    void childDoesNotWaitForItsOwnProxy() throws Exception {
        Listener listener = start();
        get((CompletionStage<?>) listener.on(0,
                () -> IntStream.range(1, 100)
                    .<CompletionStage<?>>mapToObj((i) -> listener.later(i, () -> null))
                    .toList()
                    .getLast()));
        assertThat(this.kit.savedState()).contains(numbers(100));
    }

    @Test
    void childThatFillsItsOwnMailboxFails() {
        Listener listener = start();
        listener.later(0, () -> {
            IntStream.rangeClosed(0, CallQueue.MAX_CALLS).forEach((i) -> listener.later(i, () -> null));
            return null;
        });
        assertFailed("already wait");
    }

    @Test
    void standbyRejectsCallbacks() {
        this.kit.role(Role.PASSIVE);
        Listener listener = start();
        assertThatThrownBy(() -> listener.on(1, () -> null)).hasMessageContaining("awaitActiveRole");
        assertFailed("standby");
    }

    @ParameterizedTest
    @ValueSource(classes = { Device.class, DeviceEntity.class })
    void stopRunsCallbacksUntilTheClientIsClosed(Class<?> type) throws Exception {
        this.kit = kitOf(type);
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        listener.later(0, () -> pass(gate));
        FutureTask<Object> waiting = waitingCallback(listener, 1);
        this.client.onClose = (closing) -> {
            gate.countDown();
            waiting.get();
            closing.on(2, () -> null);
            closing.later(3, () -> null);
            closing.later(4, () -> null);
        };

        assertThat(this.kit.stop()).isInstanceOf(ExitReason.Stopped.class);
        assertThat(this.kit.savedState()).contains(numbers(5));
        assertThat(this.client.interruptedInClose).isFalse();
        assertThatThrownBy(() -> listener.on(5, () -> null)).isInstanceOf(ChildCallException.class);
    }

    @ParameterizedTest
    @ValueSource(classes = { Tally.class, TallyEntity.class })
    void handoverIncludesTheCallbacksOfTheClosingClient(Class<?> type) {
        this.kit = kitOf(type);
        start();
        this.client.onClose = (closing) -> {
            closing.on(0, () -> null);
            closing.later(1, () -> null);
        };
        if (type == Tally.class) {
            this.kit.move();
        }
        else {
            this.kit.passivate();
        }
        assertThat(this.kit.savedState()).contains(2);
    }

    @Test
    void deletedEntityRejectsTheCallbacksOfTheClosingClient() throws Exception {
        this.kit = kitOf(TallyEntity.class);
        start().on(0, () -> null);
        CompletableFuture<Throwable> rejection = new CompletableFuture<>();
        this.client.onClose = (closing) -> rejection.complete(catchThrowable(() -> closing.on(0, () -> null)));
        this.kit.delete();
        assertThat(get(rejection)).isInstanceOf(ChildCallException.class);
        assertThat(this.kit.savedState()).isEmpty();
    }

    @Test
    void entityStaysDeletedIfACallbackOfTheClosingClientDeletesIt() throws Exception {
        this.kit = kitOf(TallyEntity.class);
        start().on(0, () -> null);
        this.client.onClose = (closing) -> closing.on(1,
                () -> CurrentWork.deleteEntity("test", this.client.child.key()));
        this.kit.passivate();
        assertThat(this.kit.savedState()).isEmpty();
    }

    @Test
    void childConnectsAgainIfItsHandoverFailsAfterItHasClosedItsClient() throws Exception {
        this.kit = ChildTestKit.ofType(Tally.class, "d1", null);
        Listener first = start();
        CompletableFuture<Listener> second = new CompletableFuture<>();
        this.client.onConnect = second::complete;
        this.client.exportFails = true;
        assertThatThrownBy(this.kit::move).isInstanceOf(AssertionError.class);
        this.client.exportFails = false;

        assertThatThrownBy(() -> first.on(0, () -> null)).isInstanceOf(ChildCallException.class);
        get(second).on(0, () -> null);
        this.kit.move();
        assertThat(this.kit.savedState()).contains(1);
    }

    @Test
    void childIsActivatedAgainBeforeItRegainsItsRole() {
        List<String> history = new CopyOnWriteArrayList<>();
        this.kit = ChildTestKit
            .withoutRun(Subscriber.class, (ChildContext<Void> child) -> new Subscriber(child, history), null)
            .start();
        await().until(() -> history.size() == 2);
        assertThatThrownBy(this.kit::move).isInstanceOf(AssertionError.class);

        await().until(() -> history.size() == 6);
        assertThat(history).containsExactly("open", "ACTIVE", "PASSIVE", "close", "open", "ACTIVE");
    }

    @Test
    void disconnectionThatTheCloseCausesEndsTheCallbacksButIsNoFailure() {
        this.kit = ChildTestKit.ofType(Tally.class, "d1", null);
        start();
        List<Throwable> thrown = new CopyOnWriteArrayList<>();
        this.client.onClose = (closing) -> {
            thrown.add(catchThrowable(() -> closing.on(0, () -> {
                throw new IOException("disconnected");
            })));
            thrown.add(catchThrowable(() -> closing.on(1, () -> null)));
        };
        this.kit.move();
        assertThat(thrown).hasExactlyElementsOfTypes(IOException.class, ChildCallException.class);
        assertThat(this.kit.awaitEnd()).isInstanceOf(ExitReason.Stopped.class);
    }

    @Test
    void lostLeaseRejectsWaitingCallbacks() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        listener.later(0, () -> pass(gate));
        FutureTask<Object> waiting = waitingCallback(listener, 1);
        Thread.startVirtualThread(this.kit::loseLease);
        await().until(() -> !this.client.child.isActive());
        gate.countDown();
        assertThatThrownBy(waiting::get).hasCauseInstanceOf(ChildCallException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void runCompletesOnlyWithTheCallbacksThatWereAccepted(boolean lastFails) {
        this.kit = ChildTestKit.ofType(Download.class, "d1", null);
        this.client.onConnect = (listener) -> {
            IntStream.range(0, 200).forEach((i) -> listener.later(i, () -> null));
            listener.later(200, () -> {
                await().pollInSameThread().until(() -> !this.client.child.isActive());
                return lastFails ? CompletableFuture.failedStage(new IOException("broken")) : null;
            });
        };
        start();
        assertThat(this.kit.awaitEnd()).isInstanceOf(lastFails ? ExitReason.Failed.class : ExitReason.Completed.class);
        assertThat(this.kit.savedState()).contains(numbers(lastFails ? 200 : 201));
    }

    @Test
    @Tag("extended")
    void floodEndsWithinTheGracePeriod() {
        Listener listener = start();
        this.client.reader = CompletableFuture.supplyAsync(() -> catchThrowable(() -> {
            while (true) {
                listener.on(0, () -> {
                    Thread.sleep(10);
                    return null;
                });
            }
        }), Thread::startVirtualThread);
        assertThat(this.kit.stop()).isInstanceOf(ExitReason.Stopped.class);
        assertThat(get(this.client.reader)).isInstanceOf(ChildCallException.class);
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void inlineCallbackMakesAnEarlierReadStale(boolean update) throws Exception {
        Listener listener = start();
        listener.on(0, () -> null);
        State<List<Integer>> events = this.client.events;
        Runnable inline = () -> assertThatNoException().isThrownBy(() -> listener.on(1, () -> {
            events.set(List.copyOf(events.get()));
            return null;
        }));
        UnaryOperator<List<Integer>> change = (read) -> {
            List<Integer> next = new ArrayList<>(read);
            inline.run();
            next.add(2);
            return next;
        };
        this.client.onCall = () -> {
            assertThatExceptionOfType(ChildStateException.class)
                .isThrownBy(
                        update ? () -> events.update(List.of(), change) : () -> events.set(change.apply(events.get())))
                .withMessageContaining("callback");
            events.set(Stream.concat(events.get().stream(), Stream.of(2)).toList());
        };
        this.kit.client(Commands.class).ping();
        assertThat(this.kit.savedState()).contains(numbers(3));
    }

    @Test
    void inlineCallbackSharesAValueThatIsChangedInPlace() throws Exception {
        Listener listener = start();
        listener.on(0, () -> null);
        this.client.onCall = () -> {
            List<Integer> read = this.client.events.get();
            assertThatNoException().isThrownBy(() -> listener.on(1, () -> null));
            read.add(2);
            this.client.events.set(read);
        };
        this.kit.client(Commands.class).ping();
        assertThat(this.kit.savedState()).contains(numbers(3));
    }

    @ParameterizedTest
    @ValueSource(strings = { "never", "before", "after" })
    void valueThatAnInlineCallbackHasReplacedCannotBeChangedInPlace(String readsAgain) throws Exception {
        Listener listener = start();
        listener.on(0, () -> null);
        this.client.onCall = () -> {
            List<Integer> read = this.client.events.get();
            assertThatNoException()
                .isThrownBy(() -> listener.on(1, () -> this.client.events.update(List.of(), ArrayList::new)));
            if (readsAgain.equals("before")) {
                this.client.events.get();
            }
            read.add(2);
            if (readsAgain.equals("after")) {
                this.client.events.get().add(3);
            }
        };
        assertThatThrownBy(this.kit.client(Commands.class)::ping).hasMessageContaining("callback");
        assertFailed("rolled back");
    }

    @Test
    void inlineCallbacksMayReplaceAValueWithOneThatSharesItsParts() {
        this.kit = ChildTestKit.ofType(Journal.class, "d1", null).state(new Page(0, new ArrayList<>())).start();
        this.kit.client(Pages.class).fetch();
        assertThat(this.kit.savedState()).contains(new Page(3, List.of(0, 1, 2, -1)));
    }

    @Test
    void staleUpdateOutsideACallFailsTheInstanceWhoseCallbackItDrops() {
        Listener listener = start();
        assertThatExceptionOfType(ChildStateException.class)
            .isThrownBy(() -> this.client.events.update(new ArrayList<>(), (_) -> {
                assertThatNoException().isThrownBy(() -> listener.on(1, () -> null));
                return List.of(2);
            }));
        assertFailed("rolled back");
    }

    @Test
    @Tag("extended")
    void closingAClientThatAwaitsAHangingCallbackDoesNotDeadlock() {
        Listener listener = start();
        CompletableFuture<?> begun = new CompletableFuture<>();
        this.client.reader = CompletableFuture.supplyAsync(
                () -> catchThrowable(
                        () -> listener.on(1, () -> begun.complete(null) ? pass(new CountDownLatch(1)) : null)),
                Thread::startVirtualThread);
        get(begun);
        CompletableFuture<ExitReason> end = CompletableFuture.supplyAsync(this.kit::stop, Thread::startVirtualThread);
        get(this.client.reader);
        var _ = catchThrowable(() -> get(end));
        assertThat(this.kit.awaitEnd()).isInstanceOf(ExitReason.Stopped.class);
    }

    @ParameterizedTest
    @ValueSource(classes = { Device.class, DeviceEntity.class })
    void clientCallsBackBeforeConnectReturns(Class<?> type) {
        this.kit = kitOf(type);
        this.client.onConnect = (listener) -> {
            listener.on(1, () -> null);
            FutureTask<Object> elsewhere = new FutureTask<>(() -> listener.on(2, () -> null));
            Thread.startVirtualThread(elsewhere);
            elsewhere.get();
        };
        this.kit.with(this.client).start();
        this.kit.client(Commands.class).ping();
        get(this.client.listener);
        assertThat(this.kit.savedState()).contains(List.of(1, 2));
    }

    @Test
    void callbackWithinACallCommitsWithIt() {
        start();
        this.kit.client(Commands.class).echo(1, false, false);
        assertThat(this.kit.savedState()).contains(List.of(1));
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void callbackWithinACallFailsWithIt(boolean callbackThrows) {
        start();
        assertThatThrownBy(() -> this.kit.client(Commands.class).echo(1, callbackThrows, !callbackThrows))
            .isInstanceOf(ChildCallException.class);
        assertFailed(callbackThrows ? "broken" : "rolled back");
        assertThat(this.kit.savedState()).isEmpty();
    }

    @Test
    void defaultMethodRunsInTheClient() throws Exception {
        Listener listener = start();
        assertThat(listener.both(1, 2)).isSameAs(Thread.currentThread());
        assertThat(this.kit.savedState()).contains(List.of(1, 2));
    }

    @Test
    void unsuitableListenerIsRejected() throws Exception {
        ChildContext<?> child = (ChildContext<?>) start().on(1, () -> ChildContext.current().orElseThrow());
        assertThatIllegalArgumentException().isThrownBy(() -> child.self(Runnable.class));
        assertThatIllegalArgumentException().isThrownBy(() -> child.self(Device.class));
        assertThatIllegalArgumentException().isThrownBy(() -> child.self(Reactive.class))
            .withMessageContaining("CompletionStage");
    }

    @Test
    void awaitStopRestsOnTheSimulatedClockAndEndsWithTheLease() {
        start();
        this.kit.timePasses(Duration.ofDays(365));
        this.kit.loseLease();
        assertThat(this.kit.awaitEnd()).isInstanceOf(ExitReason.Stopped.class);
    }

    @Test
    void childThatStaysAfterAFailedMoveKeepsItsProxy() {
        this.kit = ChildTestKit.ofType(Immovable.class, "d1", null);
        CompletableFuture<Runnable> proxy = new CompletableFuture<>();
        this.kit.with(proxy).start();
        Runnable listener = get(proxy);
        assertThatThrownBy(this.kit::move).isInstanceOf(AssertionError.class);
        await().until(() -> this.kit.isActive());
        listener.run();
        assertThat(this.kit.heartbeats()).isOne();
    }

    private void assertFailed(String cause) {
        assertThat(this.kit.awaitEnd()).isInstanceOfSatisfying(ExitReason.Failed.class,
                (failed) -> assertThat(failed.error()).contains(cause));
    }

    private static FutureTask<Object> waitingCallback(Listener listener, int event) {
        FutureTask<Object> waiting = new FutureTask<>(() -> listener.on(event, () -> null));
        Thread thread = Thread.startVirtualThread(waiting);
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return waiting;
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    private static Object pass(CountDownLatch gate) throws InterruptedException {
        gate.await();
        return null;
    }

    interface Listener {

        Object on(int event, Callable<?> action) throws Exception;

        CompletionStage<?> later(int event, Callable<?> action);

        default Thread both(int first, int second) throws Exception {
            on(first, () -> null);
            on(second, () -> null);
            return Thread.currentThread();
        }

    }

    interface Reactive {

        Mono<Void> handle();

    }

    interface Commands {

        void ping();

        void echo(int event, boolean callbackThrows, boolean callThrows);

    }

    interface Connect {

        void with(Listener listener) throws Exception;

    }

    static class Client {

        final CompletableFuture<Listener> listener = new CompletableFuture<>();

        volatile Connect onConnect = (_) -> {
        };

        volatile Connect onClose = (_) -> {
        };

        volatile Runnable onCall = () -> {
        };

        volatile ChildContext<?> child;

        volatile State<List<Integer>> events;

        volatile boolean exportFails;

        volatile CompletableFuture<?> reader = CompletableFuture.allOf();

        volatile boolean interruptedInClose;

        AutoCloseable connect(Listener proxy) throws Exception {
            this.child = ChildContext.current().orElseThrow();
            this.onConnect.with(proxy);
            this.listener.complete(proxy);
            return () -> {
                this.interruptedInClose = Thread.interrupted();
                this.onClose.with(proxy);
                this.reader.join();
            };
        }

    }

    abstract static class Receiver implements Listener, Commands, Reactive {

        final Client client;

        private final State<List<Integer>> events;

        Receiver(State<List<Integer>> events, Client client) {
            this.events = events;
            this.client = client;
            client.events = events;
        }

        @Override
        public Object on(int event, Callable<?> action) throws Exception {
            this.events.orElse(new ArrayList<>()).add(event);
            return action.call();
        }

        @Override
        public CompletionStage<?> later(int event, Callable<?> action) {
            try {
                return (CompletionStage<?>) on(event, action);
            }
            catch (Exception ex) {
                throw new IllegalStateException(ex);
            }
        }

        @Override
        public Mono<Void> handle() {
            return Mono.empty();
        }

        @Override
        public void ping() {
            this.client.onCall.run();
        }

        @Override
        public void echo(int event, boolean callbackThrows, boolean callThrows) {
            var _ = catchThrowable(() -> get(this.client.listener).on(event, () -> {
                if (callbackThrows) {
                    throw new IOException("broken");
                }
                return null;
            }));
            if (callThrows) {
                throw new IllegalStateException();
            }
        }

    }

    @HubProcess("device")
    static class Device extends Receiver implements ChildProcess<Void> {

        Device(State<List<Integer>> events, Client client) {
            super(events, client);
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            try (var _ = this.client.connect(child.self(Listener.class))) {
                child.awaitStop();
            }
        }

    }

    /** Completes once its client has delivered the events. */
    @HubProcess("download")
    static class Download extends Receiver implements ChildProcess<Void> {

        Download(State<List<Integer>> events, Client client) {
            super(events, client);
        }

        @Override
        public void run(ChildContext<Void> child) throws Exception {
            this.client.connect(child.self(Listener.class)).close();
        }

    }

    /** Counts events in a field. */
    @HubProcess("tally")
    static class Tally implements ChildLifecycle, Handover<Integer>, Listener, Commands {

        private final AtomicInteger count = new AtomicInteger();

        private final ChildContext<Void> child;

        private final Client client;

        private AutoCloseable connection;

        Tally(ChildContext<Void> child, Client client) {
            this.child = child;
            this.client = client;
        }

        @Override
        public void onActivate() throws Exception {
            this.connection = this.client.connect(this.child.self(Listener.class));
        }

        @Override
        public void onDeactivate() throws Exception {
            this.connection.close();
        }

        @Override
        public Object on(int event, Callable<?> action) throws Exception {
            Object result = action.call();
            this.count.incrementAndGet();
            return result;
        }

        @Override
        public CompletionStage<?> later(int event, Callable<?> action) {
            assertThatNoException().isThrownBy(() -> on(event, action));
            return null;
        }

        @Override
        public void ping() {
        }

        @Override
        public void echo(int event, boolean callbackThrows, boolean callThrows) {
        }

        @Override
        public Integer exportState() {
            if (this.client.exportFails) {
                throw new IllegalStateException("cannot move");
            }
            return this.count.get();
        }

        @Override
        public void importState(Integer state) {
            this.count.set(state);
        }

    }

    @HubEntity("tally-entity")
    static class TallyEntity extends Tally {

        TallyEntity(ChildContext<Void> child, Client client) {
            super(child, client);
        }

    }

    @Concurrent
    @HubProcess("concurrent-device")
    static class ConcurrentDevice extends Tally {

        ConcurrentDevice(ChildContext<Void> child, Client client) {
            super(child, client);
        }

    }

    @HubEntity("device-entity")
    static class DeviceEntity extends Receiver implements ChildLifecycle {

        private final ChildContext<Void> child;

        private AutoCloseable connection;

        DeviceEntity(State<List<Integer>> events, Client client, ChildContext<Void> child) {
            super(events, client);
            this.child = child;
        }

        @Override
        public void onActivate() throws Exception {
            this.connection = this.client.connect(this.child.self(Listener.class));
        }

        @Override
        public void onDeactivate() throws Exception {
            this.connection.close();
        }

    }

    record Page(int cursor, List<Integer> events) {
    }

    interface Pages {

        void fetch();

    }

    /** Its synchronous client delivers several events within one call. */
    @HubProcess("journal")
    record Journal(ChildContext<Void> child, State<Page> page) implements Pages, IntConsumer {

        @Override
        public void fetch() {
            int cursor = this.page.get().cursor();
            IntStream.range(cursor, cursor + 3).forEach(this.child.self(IntConsumer.class));
            this.page.get().events().add(-1);
        }

        @Override
        public void accept(int event) {
            List<Integer> events = this.page.get().events();
            events.add(event);
            this.page.set(new Page(event + 1, events));
        }

    }

    /** Opens its connection when it is activated, and subscribes when it has the role. */
    @HubProcess("subscriber")
    record Subscriber(ChildContext<Void> child,
            List<String> history) implements ChildLifecycle, RoleAware, Handover<Integer>, Runnable {

        @Override
        public void onActivate() throws InterruptedException {
            this.child.self(Runnable.class);
            // The handshake gives an early notification the time to overtake it.
            Thread.sleep(50);
            this.history.add("open");
        }

        @Override
        public void onRole(Role role) {
            this.history.add(role.name());
        }

        @Override
        public void onDeactivate() {
            this.history.add("close");
        }

        @Override
        public void run() {
        }

        @Override
        public Integer exportState() {
            if (!this.child.isActive()) {
                throw new IllegalStateException("cannot move");
            }
            return 1;
        }

        @Override
        public void importState(Integer state) {
        }

    }

    @HubProcess("immovable")
    record Immovable(ChildContext<Void> child,
            CompletableFuture<Runnable> proxy) implements ChildLifecycle, Handover<Integer>, Runnable {

        @Override
        public void onActivate() {
            this.proxy.complete(this.child.self(Runnable.class));
        }

        @Override
        public void run() {
            this.child.heartbeat();
        }

        @Override
        public Integer exportState() {
            if (!this.child.isActive()) {
                throw new IllegalStateException("cannot move");
            }
            return 1;
        }

        @Override
        public void importState(Integer state) {
        }

    }

}
