package io.processhub.internal.execution.mailbox;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/** Tests which thread completes a {@link ReplyFuture}. */
@Tag("calls")
@NullUnmarked
class ReplyFutureTest {

    private final ReplyFuture future = new ReplyFuture();

    private final List<Runnable> submitted = new CopyOnWriteArrayList<>();

    private record Caller(Thread thread, FutureTask<Object> task) {

        Object result() throws Exception {
            return this.task.get(30, TimeUnit.SECONDS);
        }

    }

    private static Caller blockedIn(Callable<Object> wait) {
        FutureTask<Object> task = new FutureTask<>(wait);
        Thread thread = Thread.startVirtualThread(task);
        await().until(() -> thread.getState() == Thread.State.WAITING);
        return new Caller(thread, task);
    }

    /** Deliver a reply whose value is the thread that completes the future. */
    private void deliver() {
        this.future.deliver(() -> this.future.complete(Thread.currentThread()), this.submitted::add);
    }

    private void runSubmitted() {
        assertThat(this.future).isNotDone();
        assertThat(this.submitted).hasSize(1);
        this.submitted.getFirst().run();
    }

    @ParameterizedTest
    @ValueSource(booleans = { true, false })
    void blockedCallerCompletesTheFutureItself(boolean joins) throws Exception {
        List<Thread> observers = new CopyOnWriteArrayList<>();
        this.future.observe((_) -> observers.add(Thread.currentThread()));
        Caller caller = blockedIn(() -> joins ? this.future.join() : this.future.get());
        deliver();
        assertThat(caller.result()).isSameAs(caller.thread());
        assertThat(observers).containsExactly(caller.thread());
        assertThat(this.submitted).isEmpty();
    }

    @Test
    void executorCompletesTheFutureIfNoThreadWaits() {
        deliver();
        runSubmitted();
        assertThat(this.future).isCompleted();
    }

    @Test
    void executorCompletesTheFutureIfItHasCallbacks() throws Exception {
        Caller caller = blockedIn(this.future::join);
        this.future.thenApply(String::valueOf);
        deliver();
        runSubmitted();
        assertThat(caller.result()).isSameAs(Thread.currentThread());
    }

    @Test
    void everyWaitingThreadReceivesTheReply() throws Exception {
        Caller first = blockedIn(this.future::join);
        Caller second = blockedIn(this.future::get);
        deliver();
        runSubmitted();
        assertThat(first.result()).isSameAs(Thread.currentThread()).isSameAs(second.result());
    }

    @Test
    void replyIsNotLostWhenTheCallerWasInterrupted() {
        Caller caller = blockedIn(this.future::get);
        caller.thread().interrupt();
        assertThatThrownBy(caller::result).hasCauseInstanceOf(InterruptedException.class);
        deliver();
        runSubmitted();
        assertThat(this.future).isCompleted();
    }

    @Test
    void cancellationWakesTheCaller() {
        Caller caller = blockedIn(this.future::join);
        this.future.cancel(false);
        assertThatThrownBy(caller::result).hasCauseInstanceOf(CancellationException.class);
    }

}
