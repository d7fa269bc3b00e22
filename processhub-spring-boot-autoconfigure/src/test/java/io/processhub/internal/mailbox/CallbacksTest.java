package io.processhub.internal.mailbox;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.Role;
import io.processhub.State;
import io.processhub.restart.ExitReason;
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

    private Listener start() {
        this.kit.with(this.client).start();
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
    void stagesKeepTheirOrderAndDoNotWait() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        CompletionStage<?> first = listener.later(0, () -> pass(gate));
        List<CompletionStage<?>> rest = IntStream.range(1, 100)
            .<CompletionStage<?>>mapToObj((i) -> listener.later(i, () -> null))
            .toList();
        assertThat(first.toCompletableFuture()).isNotDone();

        gate.countDown();
        get(rest.getLast().thenRun(() -> assertThatNoException().isThrownBy(() -> listener.on(100, () -> null))));
        assertThat(this.kit.savedState()).contains(IntStream.rangeClosed(0, 100).boxed().toList());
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

    @Test
    void fullMailboxFailsTheInstance() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        IntStream.rangeClosed(0, CallQueue.MAX_CALLS + 1).forEach((i) -> listener.later(i, () -> pass(gate)));
        gate.countDown();
        assertFailed("already wait");
    }

    @Test
    void standbyRejectsCallbacks() {
        this.kit.role(Role.PASSIVE);
        Listener listener = start();
        assertThatThrownBy(() -> listener.on(1, () -> null)).hasMessageContaining("awaitActiveRole");
        assertFailed("standby");
    }

    @Test
    void stopRejectsWaitingCallbacksAndLetsTheRunningOneFinish() {
        Listener listener = start();
        CountDownLatch gate = new CountDownLatch(1);
        CompletableFuture<?> begun = new CompletableFuture<>();
        CompletionStage<?> running = listener.later(1, () -> begun.complete(null) ? pass(gate) : null);
        get(begun);
        FutureTask<Object> waiting = new FutureTask<>(() -> listener.on(2, () -> null));
        Thread thread = Thread.startVirtualThread(waiting);
        await().until(() -> thread.getState() == Thread.State.WAITING);

        CompletableFuture<ExitReason> end = CompletableFuture.supplyAsync(this.kit::stop, Thread::startVirtualThread);
        assertThatThrownBy(waiting::get).hasCauseInstanceOf(ChildCallException.class);
        gate.countDown();
        get(running);
        assertThat(get(end)).isInstanceOf(ExitReason.Stopped.class);
        assertThat(this.kit.savedState()).contains(List.of(1));
        assertThat(this.client.interruptedInClose).isFalse();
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
        this.kit = ChildTestKit.ofType(type, "d1", null);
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

        volatile CompletableFuture<?> reader = CompletableFuture.allOf();

        volatile boolean interruptedInClose;

        AutoCloseable connect(Listener proxy) throws Exception {
            this.onConnect.with(proxy);
            this.listener.complete(proxy);
            return () -> {
                this.interruptedInClose = Thread.interrupted();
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

    @HubEntity("device-entity")
    static class DeviceEntity extends Receiver implements ChildLifecycle {

        private final ChildContext<Void> child;

        DeviceEntity(State<List<Integer>> events, Client client, ChildContext<Void> child) {
            super(events, client);
            this.child = child;
        }

        @Override
        public void onActivate() throws Exception {
            this.client.connect(this.child.self(Listener.class));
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
