package io.processhub.internal.execution.handover;

import java.time.Instant;
import java.util.Arrays;

import io.processhub.internal.execution.transaction.UnitOfWork;
import io.processhub.internal.storage.state.ChildState;
import io.processhub.internal.storage.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * A call of a child that changes its own fields and saves them explicitly. If the call
 * throws, its unsaved changes are undone, because a retry would repeat them and a later
 * write would store them.
 */
final class HandoverCall extends UnitOfWork {

    private final ChildState state;

    /**
     * The bean's state before the call, or {@code null} if it had none or was not
     * exported.
     */
    private final byte @Nullable [] fields;

    private final long changesBefore;

    private final @Nullable Instant alarmBefore;

    /** Whether other calls may have used the bean since this one began. */
    private boolean interleaved;

    private boolean handlesAlarm;

    HandoverCall(AlarmBinding child, String method, boolean concurrent) {
        super(child, method);
        this.state = child.state();
        this.interleaved = concurrent;
        // A bean with a run method can only be restarted, which is done only if it relies
        // on confirmed writes.
        this.fields = (child instanceof HandoverBinding handover
                && (!handover.hasRun() || this.state.read(StateJournal::usesConfirmedWrites)))
                        ? handover.bean().snapshot() : null;
        this.changesBefore = this.state.read(StateJournal::changes);
        this.alarmBefore = child.alarm();
    }

    @Override
    public void handlesAlarm(Instant time) {
        this.handlesAlarm = true;
    }

    @Override
    public void suspend() {
        this.interleaved = true;
        end();
        this.state.flush();
    }

    @Override
    public void finish(byte @Nullable [] reply) {
        if (this.handlesAlarm) {
            this.state.change((journal) -> journal.alarmHandled(this.changesBefore));
        }
        super.finish(reply);
    }

    @Override
    public void fail(byte @Nullable [] reply, boolean business, String cause) {
        // A business exception is too common to restart a child that other calls are
        // changing.
        HandoverBinding handover = (child() instanceof HandoverBinding own && !(business && this.interleaved)) ? own
                : null;
        boolean alone = !this.interleaved && (handover == null || !handover.hasRun());
        byte[] saved = this.state
            .read((journal) -> journal.isStateSavedSince(this.changesBefore) ? journal.state() : null);
        if (this.handlesAlarm || handover != null && alone && !business && saved == null) {
            this.state.change((journal) -> journal.restoreAlarm(this.changesBefore, this.alarmBefore));
        }
        boolean reverted = handover == null || revert(handover.bean(), (saved != null) ? saved : this.fields, alone);
        if (handover != null && !reverted && alone && saved == null) {
            saveEarlierChanges(handover.bean());
        }
        super.fail(reply, business, cause);
        if (handover != null && !reverted) {
            this.state.writer().awaitWritten(handover.limit());
            this.state.abandon("a call changed the state and then failed without saving it");
        }
    }

    /**
     * Return whether the bean has the given state again, or cannot be compared with one.
     */
    private boolean revert(StatefulBean bean, byte @Nullable [] target, boolean alone) {
        return !alone && target == null || this.state.read(StateJournal::isDeleted)
                || Arrays.equals(bean.snapshot(), target) || alone && target != null && bean.revertTo(target);
    }

    /** Preserve the unsaved changes of earlier calls, which the restart would discard. */
    private void saveEarlierChanges(StatefulBean bean) {
        byte[] earlier = this.fields;
        if (earlier != null && bean.isReadable(earlier)) {
            this.state.change((journal) -> {
                if (!journal.isStateSavedSince(this.changesBefore) && journal.isUnsaved(earlier)) {
                    journal.save(earlier);
                }
            });
        }
    }

}
