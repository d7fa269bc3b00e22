package io.processhub.internal.storage.state;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

import io.processhub.internal.storage.store.Attachments;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a {@link CheckpointWriter} sends next, and records what the store has
 * accepted. It does no I/O. The writer's lock guards it, and only
 * {@link #writtenVersion()} and {@link #isConfirmed} may be called without that lock.
 * <p>
 * These invariants hold:
 * <ul>
 * <li>At most one state is queued. A newer one replaces it, and inherits its attachments
 * and its need for a confirmation.</li>
 * <li>A state stays queued until the store has accepted that same array, so the response
 * to an older write never removes a newer state.</li>
 * <li>A version is never used for two different contents.</li>
 * <li>A write with attachments is repeated unchanged until the store has accepted it, so
 * that the store applies its attachments at most once.</li>
 * <li>Sequence numbers count the queued states, and versions count the writes. The
 * confirmation of a sequence number covers all lower ones.</li>
 * </ul>
 */
final class CheckpointQueue {

    /** Whether to retain the written state, so that it can be written again. */
    private final boolean retainsWritten;

    private byte @Nullable [] newest;

    /** What has to be committed with {@link #newest}. */
    private List<Attachments> attached = List.of();

    /** A write with attachments whose outcome is unknown. */
    private @Nullable Attempt inDoubt;

    /** The highest version that has been sent to the store. */
    private long version;

    private byte @Nullable [] written;

    private volatile long writtenVersion;

    /** The sequence number of the most recently queued state. */
    private long sequence;

    /** The sequence number of the latest state that must be confirmed. */
    private long required;

    /** The sequence number of the latest state that the store has confirmed. */
    private volatile long confirmed;

    /**
     * One write.
     *
     * @param confirms the sequence number that it confirms, or 0 if it needs no
     * confirmation
     */
    record Attempt(long version, byte[] state, Attachments attachments, long confirms) {
    }

    CheckpointQueue(boolean retainsWritten) {
        this.retainsWritten = retainsWritten;
    }

    /**
     * Return whether there is a state that is newer than a version in the store. It is
     * either queued or has been written since.
     */
    boolean isAheadOf(long storedVersion) {
        return this.newest != null || this.writtenVersion > storedVersion;
    }

    /** Return the queued state, or else the last written one if that is retained. */
    byte @Nullable [] latest() {
        return (this.newest != null) ? this.newest : this.written;
    }

    /** Make all further writes use a higher version than the given one. */
    void continueAfter(long storedVersion) {
        this.version = Math.max(this.version, storedVersion);
    }

    /** Return a version for a write that bypasses this queue. */
    long reserveVersion() {
        return ++this.version;
    }

    /** Record what the store contains. */
    void stored(long storedVersion, byte @Nullable [] state) {
        this.written = this.retainsWritten ? state : null;
        this.writtenVersion = storedVersion;
    }

    byte @Nullable [] written() {
        return this.written;
    }

    long writtenVersion() {
        return this.writtenVersion;
    }

    /** Queue a state, replacing any that has not been written yet. */
    void put(byte[] state) {
        this.newest = state;
        this.sequence++;
    }

    /** Commit other rows with the state that is queued next. */
    void attach(Attachments attachments) {
        if (!attachments.isEmpty()) {
            this.attached = this.attached.isEmpty() ? new ArrayList<>(1) : this.attached;
            this.attached.add(attachments);
        }
    }

    /** Require a confirmation for the state that is queued next. */
    void requireConfirmation() {
        this.required = this.sequence + 1;
    }

    /** Return the next write. A state must be queued. */
    Attempt nextAttempt() {
        if (this.inDoubt != null) {
            return this.inDoubt;
        }
        Attempt attempt = new Attempt(++this.version, Objects.requireNonNull(this.newest),
                Attachments.combine(this.attached), hasUnconfirmed() ? this.sequence : 0);
        this.attached = List.of();
        this.inDoubt = attempt.attachments().isEmpty() ? null : attempt;
        return attempt;
    }

    /** Record that the store has accepted a write. */
    void accepted(Attempt attempt) {
        this.inDoubt = null;
        stored(attempt.version(), attempt.state());
        this.confirmed = Math.max(this.confirmed, attempt.confirms());
        this.newest = (this.newest == attempt.state()) ? null : this.newest;
    }

    /** Return whether the current write must be repeated under the same version. */
    boolean isInDoubt() {
        return this.inDoubt != null;
    }

    /** Repeat the current write above the version that the store already has. */
    void retryAbove(long storedVersion) {
        this.version = storedVersion;
    }

    /** Drop the queued state, because the store will never accept it. */
    void discard() {
        this.newest = null;
    }

    boolean isEmpty() {
        return this.newest == null;
    }

    /** Return whether a write with attachments is outstanding. */
    boolean hasAttachments() {
        return this.inDoubt != null || !this.attached.isEmpty();
    }

    long required() {
        return this.required;
    }

    boolean isConfirmed(long sequenceNumber) {
        return this.confirmed >= sequenceNumber;
    }

    boolean hasUnconfirmed() {
        return !isConfirmed(this.required);
    }

}
