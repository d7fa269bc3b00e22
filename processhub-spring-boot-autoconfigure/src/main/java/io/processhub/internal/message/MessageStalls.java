package io.processhub.internal.message;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.internal.logging.FailureText;
import io.processhub.internal.message.MessageWait.Cause;
import io.processhub.internal.message.limit.Flow;
import io.processhub.internal.runtime.RecentFailure;
import io.processhub.internal.runtime.Stall;
import io.processhub.internal.store.MessageStore.Due;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Measures how long messages are overdue, and reports the types whose overdue messages
 * make no progress on this member.
 * <p>
 * For each type, it follows a few receivers that polling has found, on this member and on
 * others. One is overdue for as long as the same message is first in its inbox and
 * {@linkplain MessageWait.Cause#READY ready}. The cost is thus independent of the
 * backlog, and an earlier wait that had a cause does not count. Thread-safe.
 */
public final class MessageStalls {

    /** A receiver that continues within this time causes no query. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final int SAMPLE_SIZE = 4;

    private static final int CANDIDATES_PER_PAGE = 16;

    private final Map<Sample, Map<ChildKey, Followed>> samples = new ConcurrentHashMap<>();

    private final Map<String, Stall> stalls = new ConcurrentHashMap<>();

    private final RecentFailure failure = new RecentFailure();

    private final Inboxes inboxes;

    private final MessageInspector inspector;

    private final ReceiverActivity activity;

    MessageStalls(Inboxes inboxes, MessageInspector inspector, ReceiverActivity activity) {
        this.inboxes = inboxes;
        this.inspector = inspector;
        this.activity = activity;
    }

    /** Choose at random, so that a message that has a reason to wait hides no other. */
    void found(List<Due> page, long now, Predicate<ChildKey> responsible) {
        Map<String, Integer> candidates = new HashMap<>();
        int first = ThreadLocalRandom.current().nextInt(page.size() + 1);
        for (int i = 0; i < page.size(); i++) {
            Due message = page.get((first + i) % page.size());
            String type = this.inboxes.typeOf(message.receiver());
            if (message.retryAt() <= now && candidates.getOrDefault(type, 0) < CANDIDATES_PER_PAGE
                    && !this.inboxes.pauses().isKnownToHold(new Flow(type, message.lane()))) {
                candidates.merge(type, 1, Integer::sum);
                boolean local = responsible.test(message.receiver());
                Map<ChildKey, Followed> sample = sampleOf(type, local);
                // Only a query shows that another member's receiver has continued.
                if (sample.size() < SAMPLE_SIZE
                        && (local || now - Math.max(message.readyAt(), message.retryAt()) > GRACE.toMillis())) {
                    sample.putIfAbsent(message.receiver(), new Followed());
                }
            }
        }
    }

    private Map<ChildKey, Followed> sampleOf(String type, boolean local) {
        return this.samples.computeIfAbsent(new Sample(type, local), (_) -> new ConcurrentHashMap<>());
    }

    void progressed(ChildKey receiver) {
        String type = this.inboxes.typeOf(receiver);
        this.activity.advanced(type);
        sampleOf(type, true).remove(receiver);
    }

    void failed(String cause) {
        this.failure.record(cause);
    }

    /**
     * Examine the followed receivers, and update the stalls. This method blocks.
     * @param ready whether this member may deliver messages
     * @param pollProblem why polling has not completed recently
     */
    public void check(boolean ready, Predicate<ChildKey> responsible, @Nullable String pollProblem) {
        this.samples.forEach((sample, followed) -> followed.keySet()
            .removeIf((receiver) -> !ready || responsible.test(receiver) != sample.local()));
        String unreadable = examineAll();
        this.samples.forEach((sample, followed) -> {
            if (sample.local()) {
                Stall stall = this.stalls.computeIfAbsent(sample.type(),
                        (type) -> new Stall("The due messages to the type '" + type + "'"));
                Optional<ChildKey> stuck = followed.entrySet()
                    .stream()
                    .filter((entry) -> entry.getValue().overdue || unreadable != null)
                    .map(Map.Entry::getKey)
                    .findAny();
                if (stuck.isEmpty() || this.activity.isWorkingOn(sample.type())) {
                    stall.end();
                }
                else {
                    stall.continues((unreadable != null) ? unreadable : causeOf(stuck.get(), pollProblem));
                }
            }
        });
    }

    /** Stop at the first failure, and describe it. */
    private @Nullable String examineAll() {
        try {
            for (Map<ChildKey, Followed> sample : this.samples.values()) {
                sample.entrySet().removeIf((entry) -> !examine(entry.getKey(), entry.getValue()));
            }
            return null;
        }
        catch (RuntimeException ex) {
            return FailureText.withRoot(ex);
        }
    }

    /** Return whether to follow a receiver further. */
    private boolean examine(ChildKey receiver, Followed followed) {
        if (Time.since(followed.since).compareTo(GRACE) < 0) {
            return true;
        }
        List<StoredMessage> next = this.inboxes.next(receiver, Inboxes.SMALL_PAGE).messages();
        if (next.isEmpty()) {
            return false;
        }
        StoredMessage first = next.getFirst();
        String attempt = first.id() + "/" + first.retryAt();
        if (followed.attempt != null && !followed.attempt.equals(attempt)) {
            return false;
        }
        Cause cause = this.inspector.explainFirst(first).cause();
        if (cause == Cause.READY || (cause == Cause.RECEIVER && this.inspector.isDown(receiver))) {
            followed.overdue = followed.attempt != null;
            followed.attempt = attempt;
            followed.explained = false;
            return true;
        }
        // A passing call must not restart the time of a message that is stuck.
        boolean tolerated = followed.overdue && !followed.explained;
        followed.explained = true;
        return tolerated;
    }

    private @Nullable String causeOf(ChildKey receiver, @Nullable String pollProblem) {
        if (this.inspector.isDown(receiver)) {
            return "child " + receiver + " is not running";
        }
        return (pollProblem != null) ? pollProblem : this.failure.get();
    }

    /** Return how long a message of the whole hub has been overdue, without blocking. */
    Duration overdue() {
        return this.samples.values()
            .stream()
            .flatMap((sample) -> sample.values().stream())
            .filter((followed) -> followed.overdue)
            .map((followed) -> Time.since(followed.since))
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    }

    /** Describe the current stalls, without blocking. */
    public List<String> problems() {
        return this.stalls.values().stream().map(Stall::problem).filter(Objects::nonNull).sorted().toList();
    }

    private record Sample(String type, boolean local) {
    }

    /** Only the checking thread changes an instance. */
    private static final class Followed {

        private final long since = Time.nanos();

        /** Identifies the attempt that was next at the first examination. */
        private @Nullable String attempt;

        /** Whether the wait had a cause at the last examination. */
        private boolean explained;

        private volatile boolean overdue;

    }

}
