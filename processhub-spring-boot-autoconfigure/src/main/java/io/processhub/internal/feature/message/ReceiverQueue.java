package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.BiPredicate;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.support.background.BackgroundWork;
import io.processhub.internal.support.background.WorkKind;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/**
 * Gives the receivers that may have due messages their turns as background work, one turn
 * at a time each. It is bounded, because polling finds again what it drops. Thread-safe;
 * never blocks.
 */
final class ReceiverQueue {

    private static final WorkKind BACKLOG = WorkKind.of("backlog", 4, 256).runningChildren();

    /**
     * A new message overtakes a burst. Polling also adds the overtaken receivers to the
     * backlog.
     */
    private static final WorkKind FRESH = WorkKind.of("inbox", 4, 256).runningChildren().withNewestFirst();

    /**
     * Has its own limits, because an unreachable member must not delay local receivers.
     */
    private static final WorkKind REMOTE = WorkKind.of("notify", 16, 256).withNewestFirst();

    /**
     * An older notification is left to polling. It could activate an entity whose range
     * no longer remembers that it was deleted.
     */
    private static final Duration MAX_NOTIFICATION_AGE = Duration.ofMinutes(1);

    private static final Size MAX_FRESH_PER_TYPE = Size.of("ReceiverQueue.MAX_FRESH_PER_TYPE", 2000);

    private static final Size MAX_BACKLOG_PER_TYPE = Size.of("ReceiverQueue.MAX_BACKLOG_PER_TYPE", 20_000);

    private final Map<Category, SequencedMap<ChildKey, BackgroundWork.Task>> waiting = new HashMap<>();

    /** Whether each receiver has been notified again during its turn. */
    private final Map<ChildKey, Boolean> running = new HashMap<>();

    private final BackgroundWork background;

    private final Receivers receivers;

    private final BiPredicate<ChildKey, BackgroundWork.Task> turn;

    private int finished;

    private record Category(WorkKind kind, String type) {
    }

    /**
     * Create a queue, given the work of one turn, which returns whether more messages may
     * be due.
     */
    ReceiverQueue(BackgroundWork background, Receivers receivers, BiPredicate<ChildKey, BackgroundWork.Task> turn) {
        this.background = background;
        this.receivers = receivers;
        this.turn = turn;
    }

    /** Add the receiver of a message that has just become due. */
    void addFresh(ChildKey receiver) {
        Category category = new Category(this.receivers.isLocal(receiver) ? FRESH : REMOTE,
                this.receivers.locator().typeOf(receiver));
        synchronized (this) {
            if (this.running.replace(receiver, true) == null) {
                Optional.ofNullable(tasks(category).remove(receiver)).ifPresent(BackgroundWork.Task::release);
                add(category, receiver);
                if (tasks(category).size() > MAX_FRESH_PER_TYPE.get()) {
                    tasks(category).pollFirstEntry().getValue().release();
                }
            }
        }
    }

    /**
     * Add a receiver behind the others of its type, unless it is known or there are too
     * many.
     */
    synchronized void addToBacklog(ChildKey receiver) {
        Category category = new Category(BACKLOG, this.receivers.locator().typeOf(receiver));
        if (!this.running.containsKey(receiver) && tasks(category).size() < MAX_BACKLOG_PER_TYPE.get()) {
            add(category, receiver);
        }
    }

    /** Remove the waiting notifications of some receivers on other members. */
    synchronized void dropRemote(Predicate<ChildKey> dropped) {
        this.waiting.forEach((category, tasks) -> {
            if (category.kind().equals(REMOTE)) {
                for (ChildKey receiver : tasks.keySet().stream().filter(dropped).toList()) {
                    Optional.ofNullable(tasks.remove(receiver)).ifPresent(BackgroundWork.Task::release);
                }
            }
        });
    }

    /**
     * Return how many receivers have had their last turn since the previous call. The
     * others are queued again, so polling need not replace them.
     */
    synchronized int takeFinishedCount() {
        int count = this.finished;
        this.finished = 0;
        return count;
    }

    private SequencedMap<ChildKey, BackgroundWork.Task> tasks(Category category) {
        return this.waiting.computeIfAbsent(category, (_) -> new LinkedHashMap<>());
    }

    private void add(Category category, ChildKey receiver) {
        long queuedAt = Time.nanos();
        tasks(category).computeIfAbsent(receiver, (_) -> this.background.execute(category.kind(), category.type(),
                (task) -> run(category, receiver, task, queuedAt)));
    }

    private void run(Category category, ChildKey receiver, BackgroundWork.Task task, long queuedAt) {
        if (begin(category.type(), receiver, task)) {
            boolean outdated = category.kind().equals(REMOTE)
                    && Time.since(queuedAt).compareTo(MAX_NOTIFICATION_AGE) > 0;
            boolean more = !outdated && this.turn.test(receiver, task);
            if (end(receiver, more)) {
                addFresh(receiver);
            }
            else if (more) {
                addToBacklog(receiver);
            }
        }
    }

    private synchronized boolean begin(String type, ChildKey receiver, BackgroundWork.Task task) {
        for (WorkKind kind : List.of(BACKLOG, FRESH, REMOTE)) {
            BackgroundWork.Task other = tasks(new Category(kind, type)).remove(receiver);
            if (other != null && other != task) {
                other.release();
            }
        }
        return !this.running.merge(receiver, false, (_, _) -> true);
    }

    private synchronized boolean end(ChildKey receiver, boolean more) {
        this.finished += more ? 0 : 1;
        return Boolean.TRUE.equals(this.running.remove(receiver));
    }

}
