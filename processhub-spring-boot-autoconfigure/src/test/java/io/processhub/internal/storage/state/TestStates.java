package io.processhub.internal.storage.state;

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.execution.child.ExecutionState;
import io.processhub.internal.execution.child.LeaseDeadline;
import io.processhub.internal.execution.handover.HandoverBinding;
import io.processhub.internal.execution.mailbox.CallResult;
import io.processhub.internal.execution.mailbox.ChildIdentity;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.mailbox.IncomingCall;
import io.processhub.internal.execution.mailbox.MailboxOwner;
import io.processhub.internal.execution.mailbox.MailboxWork;
import io.processhub.internal.execution.mailbox.MemberWork;
import io.processhub.internal.execution.mailbox.ReplyGate;
import io.processhub.internal.execution.mailbox.RunningWork;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.transaction.StateBinding;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.EarlyContext;
import io.processhub.internal.storage.store.Lineage;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.logging.RepeatedFailures;
import io.processhub.support.MemoryStateStore;
import io.processhub.support.TestStateSettings;
import org.jspecify.annotations.Nullable;

/** Creates the state objects of one instance of a child, without a hub. */
public final class TestStates {

    private TestStates() {
    }

    public static HandoverBinding restore(ChildTypes.Instance bean, StateClaim claim, Checkpoints checkpoints,
            LeaseDeadline lease) throws InterruptedException {
        ExecutionState owner = new ExecutionState(lease, Thread.currentThread(), () -> {
        });
        StateLoader loader = new StateLoader(claim, new StateLoader.Request("counter", false, false, false, 0, false),
                checkpoints, owner, (_) -> {
                });
        HandoverBinding binding = new HandoverBinding(
                new StateBinding.Child("hub", claim.key(), "counter", checkpoints, new RepeatedFailures(), () -> {
                }), loader.load(false), bean, owner, (_) -> false);
        binding.restore();
        return binding;
    }

    /** Return a mailbox whose bean has no stored state. */
    public static ChildMailbox mailbox(ChildKey key, BooleanSupplier active, Consumer<List<IncomingCall>> returned,
            Function<MailboxWork, ChildObserver.@Nullable EndCallback> observer) {
        StateBinding binding = new StateBinding(new StateBinding.Child(
                "hub", key, "test", new Checkpoints(TestStateSettings.of(new MemoryStateStore(),
                        new JsonStateSerializer(ValueJson.PLAIN), 1000, HandoverSettings.DEFAULT)),
                new RepeatedFailures(), () -> {
                }));
        return mailbox(binding, new ExecutionMonitor(ExecutionSettings.DEFAULT), active, returned, observer);
    }

    public static ChildMailbox mailbox(StateBinding binding, ExecutionMonitor monitor, BooleanSupplier active,
            Consumer<List<IncomingCall>> returned,
            Function<MailboxWork, ChildObserver.@Nullable EndCallback> observer) {
        ReplyGate gate = new ReplyGate(() -> binding, InstantSource.system(), false);
        RunningWork running = new MemberWork(monitor, Duration.ofMinutes(10)).track("test");
        return new ChildMailbox(new ChildIdentity(monitor, binding.child().key()), new MailboxOwner() {

            @Override
            public ChildContext<?> context() {
                return new EarlyContext(ChildSpec.of(binding.key().value(), "test", null), null, null);
            }

            @Override
            public RunningWork work() {
                return running;
            }

            @Override
            public Thread newThread(Runnable call) {
                return Thread.ofVirtual().unstarted(call);
            }

            @Override
            public boolean isActive() {
                return active.getAsBoolean();
            }

            @Override
            public boolean holdsClaim() {
                return active.getAsBoolean();
            }

            @Override
            public boolean mayBeFenced() {
                return false;
            }

            @Override
            public void restart() {
            }

            @Override
            public @Nullable TransactionOwner transactionOwner() {
                return null;
            }

            @Override
            public void reply(MailboxWork work, CallResult result) {
                work.reply(result);
            }

            @Override
            public void returnCalls(List<IncomingCall> calls) {
                returned.accept(calls);
            }

            @Override
            public ChildObserver.@Nullable EndCallback observe(MailboxWork work) {
                return observer.apply(work);
            }

            @Override
            public ReplyGate gate() {
                return gate;
            }

            @Override
            public void merge(byte[] state, Lineage history) {
            }

            @Override
            public void deliver() {
            }

            @Override
            public void maintain(IncomingCall call) {
            }

        });
    }

}
