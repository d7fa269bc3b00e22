package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.MessageReceiver;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.storage.state.Checkpoints;
import io.processhub.internal.storage.state.HandoverSettings;
import io.processhub.internal.storage.state.TestStates;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.RepeatedFailures;
import io.processhub.internal.support.time.MonotonicClock;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestChildTypes;
import io.processhub.support.TestStateSettings;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests how the hub reports work that waits for its store. */
@Tag("messages")
@Tag("calls")
@ExtendWith(OutputCaptureExtension.class)
class SlowStoreTest {

    private static final ChildKey KEY = ChildKey.of("slow-store");

    private final MemoryStateStore store = new MemoryStateStore();

    private final Checkpoints checkpoints = new Checkpoints(
            TestStateSettings.of(this.store, new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT));

    private final ExecutionMonitor monitor = new ExecutionMonitor(new ExecutionSettings(1_000_000, 1_000_000,
            Duration.ofMillis(1), ExecutionSettings.OnBlocked.INTERRUPT, false, false, () -> {
            }, () -> false));

    private final Receiver bean = new Receiver();

    @Test
    void slowCheckOfAMessageDoesNotInterruptItsMethod(CapturedOutput output) {
        StateBinding binding = new StateBinding(
                new StateBinding.Child("hub", KEY, "test", this.checkpoints, new RepeatedFailures(), () -> {
                }));
        StoredMessage message = new StoredMessage("m", "m", "sender",
                new StoredMessage.Invocation(KEY.value(), ChildMethods.RECEIVE, "[\"a\"]"), null, "{}", 1, 0,
                StoredMessage.Status.PENDING, 0, null);
        CompletableFuture<Boolean> exists = new CompletableFuture<>();
        open(binding).offer(List
            .of(MessageAttempt.of(message, new IncomingArguments.Serialized(message.call().args(), ValueJson.PLAIN),
                    new HashMap<>(), new Outbox(), exists::join, null, false)));
        await().until(() -> exists.getNumberOfDependents() > 0);

        awaitReport();
        exists.complete(true);

        await().until(this.bean.interrupted::isDone);
        assertThat(this.bean.interrupted).isCompletedWithValue(false);
        assertThat(output).contains("Child slow-store has been waiting");
    }

    @ParameterizedTest
    @CsvSource({ "false, has been waiting", "true, has been blocked" })
    void slowWriteCountsAsBlockedOnlyWithinTheMethod(boolean within, String report, CapturedOutput output)
            throws InterruptedException {
        MonotonicClock clock = new MonotonicClock();
        LeaseDeadline lease = new LeaseDeadline(clock);
        lease.renew(clock.instant().plus(Duration.ofDays(1)));
        HandoverBinding binding = TestStates.restore(TestChildTypes.instanceOf(this.bean), new StateClaim(KEY, 1, 1),
                this.checkpoints, lease);
        Consumer<Object> method = (_) -> {
            binding.state().stage((journal) -> journal.save(new byte[] { '1' }));
            if (within) {
                binding.state().confirm();
            }
        };
        LocalTask task = new LocalTask(Kind.LISTENER, binding.child(), "save", Map.of(), method, false,
                new CompletableFuture<>());
        this.store.hold();
        open(binding).offer(List.of(task));
        await().until(() -> this.store.saves() > 0);

        awaitReport();
        this.store.release();

        await().until(task.executed()::isDone);
        assertThat(output).contains("Child slow-store " + report);
    }

    private ChildMailbox open(StateBinding binding) {
        ChildMailbox mailbox = TestStates.mailbox(binding, this.monitor, () -> true, (_) -> {
        }, (_) -> null);
        mailbox.open(this.bean, ChildMethods.of(ResolvableType.forInstance(this.bean)));
        mailbox.signalReady();
        return mailbox;
    }

    private void awaitReport() {
        await().until(() -> {
            this.monitor.checkCalls();
            return this.monitor.blockedCount() == 1;
        });
    }

    private static final class Receiver implements MessageReceiver<Object>, ChildProcess<Void>, Handover<Integer> {

        private final CompletableFuture<Boolean> interrupted = new CompletableFuture<>();

        @Override
        public @Nullable Object receive(Object message) {
            this.interrupted.complete(Thread.currentThread().isInterrupted());
            return null;
        }

        @Override
        public void run(ChildContext<Void> context) {
        }

        @Override
        public Integer exportState() {
            return 0;
        }

        @Override
        public void importState(Integer state) {
        }

    }

    private static final class Outbox implements MessageOutbox {

        @Override
        public @Nullable TransactionalStore database() {
            return null;
        }

        @Override
        public void committed(List<MessageChange> changes) {
        }

    }

}
