package io.processhub.internal.execution.mailbox;

import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.JvmExit;
import io.processhub.internal.execution.progress.WorkHandle;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;
import io.processhub.internal.support.size.LazyCollections;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The running work of a child, or of all entities of a range: calls and their futures,
 * messages, tasks and marked sections. A move waits until there is none.
 * <p>
 * The wait consists of rounds, each of which ends with the work that was running at its
 * beginning. A round holds back all new work for half a second, which is usually enough.
 * After that it holds back a method only for twice as long as the method took last time.
 * Quick calls therefore continue beside slow or hanging work, but a stream of slow calls
 * cannot prevent the move.
 * <p>
 * A client's callbacks are never held back, because the running work may wait for one.
 * The move does not wait for those that begin meanwhile, so a flood cannot prolong it.
 * <p>
 * This class is thread-safe. It may be called with the lock of a mailbox.
 */
public final class RunningWork implements ExecutionMonitor.Backlog {

    private static final Logger log = EscapingLogger.of(RunningWork.class);

    private static final LogThrottle warnings = new LogThrottle(log);

    private static final long HOLD_ALL = Duration.ofMillis(500).toNanos();

    /** Shorter durations count as zero, so that most calls write no shared data. */
    private static final long QUICK = HOLD_ALL / 2;

    /** The grace period of work that has already used up the time of a shutdown. */
    private static final Duration LAST_GRACE = Duration.ofMillis(500);

    private static final String SECTION = "deferMove()";

    private final MemberWork member;

    private final Map<String, Long> durations;

    private Set<Piece> running = Collections.emptySet();

    private @Nullable Wait wait;

    RunningWork(MemberWork member, Map<String, Long> durations) {
        this.member = member;
        this.durations = durations;
    }

    /** A move that waits for the work, or is about to end the child. */
    private static final class Wait {

        /** Cleared when it has been called. */
        private @Nullable Runnable onEnded;

        private Set<Piece> awaited = Set.of();

        private final Set<ChildMailbox> held = new HashSet<>();

        private final long since = Time.nanos();

        private long roundStart;

        private long holdAll = HOLD_ALL;

    }

    /** Return whether a mailbox may begin work now. If not, it is notified later. */
    private boolean admits(MailboxWork work, ChildMailbox mailbox) {
        if (work.isRetried() && this.member.isLeaving()) {
            return false;
        }
        Wait current = this.wait;
        if (current == null || !holds(current, work.method(), work.id() != null)) {
            return true;
        }
        if (current.held.add(mailbox) && current.held.size() == 1) {
            long left = current.roundStart + current.holdAll - Time.nanos();
            Scheduler.SHARED.after(Duration.ofNanos((left > 0) ? left : HOLD_ALL), this::retryHeld);
        }
        return false;
    }

    private boolean holds(Wait current, String method, boolean fromChild) {
        long elapsed = Time.nanos() - current.roundStart;
        if (elapsed < current.holdAll) {
            return true;
        }
        Long last = this.durations.get(method);
        if (fromChild) {
            // The running work may be waiting for this call, so it is held back only for
            // as long as the earlier rounds have taken.
            return last != null && current.onEnded != null
                    && elapsed < Math.min(2 * last, current.roundStart - current.since);
        }
        // A leaving member has no time for a further round.
        return (last != null) ? elapsed < 2 * last
                : this.member.isLeaving() && current.awaited.stream().anyMatch((piece) -> piece.method.equals(method));
    }

    /** Begin a piece of work, or return {@code null} if it has to wait for a move. */
    synchronized @Nullable Piece tryBegin(MailboxWork work, ChildMailbox mailbox) {
        if (work instanceof Callback) {
            Piece callback = add(new Piece(work.key(), work.method()));
            callback.delaysMove = this.wait == null;
            return callback;
        }
        return admits(work, mailbox) ? add(new Piece(work.key(), work.method())) : null;
    }

    private Piece add(Piece piece) {
        this.running = LazyCollections.with(this.running, piece);
        return piece;
    }

    /**
     * Begin a marked section, waiting while a move is imminent. A section within running
     * work never waits.
     * @param mayContinue whether the child has not been asked to end
     */
    public synchronized AutoCloseable beginSection(ChildKey key, BooleanSupplier mayContinue)
            throws InterruptedException {
        Thread thread = Thread.currentThread();
        if (!ChildIdentity.isInCall() && !isInSection(thread)) {
            while (mayContinue.getAsBoolean() && holdsSections()) {
                wait(100);
            }
            if (!mayContinue.getAsBoolean()) {
                throw new InterruptedException("Child '" + key + "' has to stop");
            }
        }
        Piece section = add(new Piece(key, SECTION));
        section.thread = thread;
        section.detachedAt = section.since;
        return section::end;
    }

    /** Return whether a thread that begins a section has to wait. */
    public synchronized boolean holdsSections() {
        Wait current = this.wait;
        return this.member.isLeaving()
                || current != null && (current.onEnded == null || holds(current, SECTION, false));
    }

    public synchronized boolean isInSection(Thread thread) {
        return this.running.stream().anyMatch((piece) -> piece.thread == thread && piece.isSection());
    }

    /** Return whether a move has waited for this work, or the member is leaving. */
    synchronized boolean isMoving() {
        return this.member.isLeaving() || this.wait != null;
    }

    /** Return the children that have running work. */
    public synchronized Set<ChildKey> children() {
        return this.running.stream().map((piece) -> piece.key).collect(Collectors.toSet());
    }

    /** Return whether a child has a future or a section that has not ended. */
    public synchronized boolean continues(ChildKey key) {
        return !this.running.isEmpty()
                && this.running.stream().anyMatch((piece) -> piece.detachedAt != null && piece.key.equals(key));
    }

    /** Stop waiting for the work of a child that has ended. */
    synchronized void abandon(ChildKey key) {
        abandonIf((piece) -> piece.key.equals(key));
    }

    private void abandonIf(Predicate<Piece> condition) {
        if (!this.running.isEmpty()) {
            this.running.stream().filter(condition).toList().forEach(this::remove);
        }
    }

    /**
     * Hold back work until {@link #resume}, and report when none is running.
     * @param onEnded must not block or call a mailbox
     */
    public synchronized void await(Runnable onEnded) {
        Wait current = Objects.requireNonNullElseGet(this.wait, Wait::new);
        this.wait = current;
        current.onEnded = onEnded;
        current.holdAll = HOLD_ALL;
        beginRound(current);
        if (current.onEnded != null) {
            this.member.monitor().backlogs().add(this);
        }
    }

    private void beginRound(Wait current) {
        current.roundStart = Time.nanos();
        current.awaited = this.running.stream()
            .filter((piece) -> piece.delaysMove)
            .collect(Collectors.toCollection(HashSet::new));
        Runnable onEnded = current.onEnded;
        if (onEnded != null && (current.awaited.isEmpty() || this.member.isOverdue())) {
            current.onEnded = null;
            onEnded.run();
        }
    }

    private void remove(Piece piece) {
        if (piece.parts > 0) {
            piece.handle.end(ChildProgress.Status.LOST);
        }
        else {
            piece.handle.end();
        }
        this.running = LazyCollections.without(this.running, piece);
        Wait current = this.wait;
        if (current != null && current.onEnded != null && current.awaited.remove(piece) && current.awaited.isEmpty()) {
            beginRound(current);
        }
    }

    /**
     * Release the work that is held back.
     * @param stays whether the move has been canceled; otherwise slow work keeps waiting
     */
    public void resume(boolean stays) {
        List<ChildMailbox> held;
        synchronized (this) {
            held = takeHeld();
            if (this.wait != null) {
                this.wait.holdAll = 0;
                this.wait.onEnded = null;
            }
            this.wait = stays ? null : this.wait;
            notifyAll();
        }
        held.forEach(ChildMailbox::startQueuedCalls);
    }

    private synchronized List<ChildMailbox> takeHeld() {
        Set<ChildMailbox> held = (this.wait != null) ? this.wait.held : new HashSet<>();
        List<ChildMailbox> taken = List.copyOf(held);
        held.clear();
        return taken;
    }

    private void retryHeld() {
        takeHeld().forEach(ChildMailbox::startQueuedCalls);
    }

    /** Return how long a child that has to end may take before it is interrupted. */
    public Duration grace(Duration configured) {
        return this.member.isOverdue() ? Collections.min(List.of(configured, LAST_GRACE)) : configured;
    }

    /** Stop waiting for work that may never end. */
    @Override
    public synchronized void dropExpired() {
        abandonIf(this::hasExpired);
        Wait current = this.wait;
        if (current != null && current.onEnded != null && this.member.isLeaving()) {
            abandonIf((piece) -> piece.thread != null && JvmExit.isCalledBy(piece.thread));
            if (this.member.isOverdue()) {
                beginRound(current);
            }
        }
        if (this.running.isEmpty()) {
            this.member.monitor().backlogs().remove(this);
        }
    }

    private boolean hasExpired(Piece piece) {
        boolean expired = piece.detachedAt != null && !piece.isSection() && Time.hasPassed(piece.callerDeadline)
                && Time.since(piece.detachedAt).compareTo(this.member.maxDeferTime()) > 0;
        if (expired) {
            warnings.warn(piece.method,
                    "The future that child {} returned from {} has not completed within {}"
                            + " (processhub.migration.hot-swap.max-defer-time). The child may now be passivated.",
                    piece.key, piece.method, this.member.maxDeferTime());
        }
        return expired;
    }

    /** One call with its future, message, task or section. */
    final class Piece {

        private final ChildKey key;

        private final String method;

        private final WorkHandle handle;

        private final long since = Time.nanos();

        private @Nullable Thread thread;

        /** Since when the work has continued outside the mailbox. */
        private @Nullable Long detachedAt;

        private long callerDeadline;

        private int parts = 1;

        private boolean delaysMove = true;

        private Piece(ChildKey key, String method) {
            this.key = key;
            this.method = method;
            this.handle = new WorkHandle(key, method.equals(ChildMethods.RECEIVE) ? "receive" : method);
        }

        WorkHandle handle() {
            return this.handle;
        }

        private boolean isSection() {
            return this.method.equals(SECTION);
        }

        void runsOn(Thread runner) {
            synchronized (RunningWork.this) {
                this.thread = runner;
            }
        }

        /** Require one more call of {@link #end()}, for a future. */
        void continueElsewhere(long deadline) {
            synchronized (RunningWork.this) {
                this.parts++;
                this.thread = null;
                this.detachedAt = Time.nanos();
                this.callerDeadline = deadline;
                RunningWork.this.member.monitor().backlogs().add(RunningWork.this);
            }
        }

        void end() {
            synchronized (RunningWork.this) {
                if (--this.parts == 0 && RunningWork.this.running.contains(this)) {
                    long elapsed = Time.nanos() - this.since;
                    Long duration = (elapsed < QUICK) ? 0 : elapsed;
                    if (!duration.equals(RunningWork.this.durations.get(this.method))) {
                        RunningWork.this.durations.put(this.method, duration);
                    }
                    remove(this);
                }
            }
        }

    }

}
