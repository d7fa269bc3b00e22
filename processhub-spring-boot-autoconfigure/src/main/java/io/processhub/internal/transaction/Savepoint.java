package io.processhub.internal.transaction;

import java.time.Instant;
import java.util.Arrays;

import io.processhub.internal.state.StateJournal;
import org.jspecify.annotations.Nullable;

/**
 * The state of a bean before a call or callback. If that code throws, its unsaved changes
 * are undone, because a retry would repeat them and a later write would store them.
 *
 * @param fields the bean's serialized state, or {@code null} if it had none or was not
 * exported
 * @param changes the value of {@link StateJournal#changes()}
 * @param restart restarts the child from its stored state
 */
public record Savepoint(StatefulBean bean, ConfirmedWrites writes, byte @Nullable [] fields, long changes,
        @Nullable Instant alarm, Runnable restart) {

    /**
     * Return the bean to this savepoint, or to the state that it has saved since.
     * @param alone whether no other code has used the bean in the meantime
     * @param declared whether the exception is a business outcome, which keeps a changed
     * alarm
     * @return whether the child has to be restarted once its saved changes are confirmed
     */
    public boolean rollBack(boolean alone, boolean declared) {
        byte[] saved = this.writes.read((journal) -> journal.isStateSavedSince(this.changes) ? journal.state() : null);
        if (alone && !declared && saved == null) {
            this.writes.change((journal) -> journal.restoreAlarm(this.changes, this.alarm));
        }
        byte[] target = (saved != null) ? saved : this.fields;
        if (!alone && target == null || this.writes.read(StateJournal::isDeleted)
                || Arrays.equals(this.bean.snapshot(), target)) {
            return false;
        }
        return !alone || target == null || !this.bean.revertTo(target);
    }

    /** Preserve the unsaved changes of earlier calls, which the restart would discard. */
    public void saveEarlierChanges() {
        byte[] earlier = this.fields;
        if (earlier != null && this.bean.isReadable(earlier)) {
            this.writes.change((journal) -> {
                if (!journal.isStateSavedSince(this.changes) && journal.isUnsaved(earlier)) {
                    journal.save(earlier);
                }
            });
        }
    }

}
