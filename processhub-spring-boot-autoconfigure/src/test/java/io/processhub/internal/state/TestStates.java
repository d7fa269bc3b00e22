package io.processhub.internal.state;

import java.time.InstantSource;

import io.processhub.ChildKey;
import io.processhub.internal.child.ExecutionState;
import io.processhub.internal.child.LeaseDeadline;
import io.processhub.internal.handover.HandoverBinding;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.mailbox.Callee;
import io.processhub.internal.mailbox.ReplyGate;
import io.processhub.internal.store.StateClaim;
import io.processhub.internal.transaction.StateBinding;
import io.processhub.internal.type.ChildTypes;
import io.processhub.support.MemoryStateStore;

/** Creates the state objects of one instance of a child, without a hub. */
public final class TestStates {

    private TestStates() {
    }

    public static HandoverBinding restore(ChildTypes.Instance bean, StateClaim claim, Checkpoints checkpoints,
            LeaseDeadline lease) throws InterruptedException {
        ExecutionState owner = new ExecutionState(lease, Thread.currentThread(), () -> {
        });
        StateLoader loader = new StateLoader(claim, new StateLoader.Request("counter", false, false, false, 0),
                checkpoints, owner, (_) -> {
                });
        HandoverBinding binding = new HandoverBinding(
                new StateBinding.Child("hub", claim.key(), "counter", checkpoints, () -> {
                }), loader.load(false), bean, owner);
        binding.restore();
        return binding;
    }

    /** Return the operations of a mailbox whose bean has no stored state. */
    public static Callee.Operations stateless(ChildKey key) {
        StateBinding binding = new StateBinding(new StateBinding.Child("hub", key, "test", new Checkpoints(
                new StateSettings(new MemoryStateStore(), new JsonStateSerializer(), 1000, HandoverSettings.DEFAULT)),
                () -> {
                }));
        return new Callee.Operations(new ReplyGate(() -> binding, InstantSource.system(), false), (_) -> {
        }, () -> {
        }, (_) -> {
        });
    }

}
