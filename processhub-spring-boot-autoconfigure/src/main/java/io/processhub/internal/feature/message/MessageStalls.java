package io.processhub.internal.feature.message;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.feature.message.MessageWait.Cause;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.MessageStore.Outline;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.health.RecentFailure;
import io.processhub.internal.support.health.Stall;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Surveys what the hub's due messages are waiting for. It counts the causes, measures how
 * long messages are overdue, and reports the types whose overdue messages make no
 * progress on this member.
 * <p>
 * Each check reads the oldest due messages. In a larger backlog, it also reads the latest
 * ones, and the next page of a cycle through all others. Some of the overdue messages of
 * each type are then followed until they start or have a cause, so an earlier wait that
 * had a cause does not count.
 * <p>
 * One thread checks at a time, and any may read the results without blocking.
 */
public final class MessageStalls {

    /** Messages that start within this time cause no query. */
    private static final Duration GRACE = Duration.ofSeconds(5);

    private static final int PAGE = 2000;

    private static final int LATEST = 100;

    private static final int CONFIRMED_AT_ONCE = 50;

    /** After this time, a check reads no further inboxes for one page. */
    private static final Duration MAX_CONFIRMATION = Duration.ofMillis(250);

    /**
     * Leaves room for the other pages, because the oldest messages usually start soon.
     */
    private static final int FOLLOWED_PER_PAGE = 4;

    private static final int MAX_FOLLOWED = 20;

    private final Map<String, Followed> followed = new ConcurrentHashMap<>();

    private final Map<String, Stall> stalls = new ConcurrentHashMap<>();

    private final RecentFailure failure = new RecentFailure();

    private final Inboxes inboxes;

    private final MessageInspector inspector;

    private final ReceiverActivity activity;

    private @Nullable Outline cursor;

    private volatile boolean backlogged;

    private volatile @Nullable PausedBacklog paused;

    /** The paused backlog that the last survey has covered, which needs no other. */
    private @Nullable PausedBacklog surveyed;

    private volatile Map<Cause, Waiting> waiting = Map.of();

    /**
     * The surveyed messages that have one cause.
     *
     * @param oldest the ID of the oldest one, to which the remaining components refer
     */
    public record Waiting(int count, String oldest, @Nullable Instant nextAttemptAt, @Nullable String blockedBy,
            @Nullable String limit) {

        private Waiting plus(Waiting later) {
            return new Waiting(this.count + later.count, this.oldest, this.nextAttemptAt, this.blockedBy, this.limit);
        }

    }

    MessageStalls(Inboxes inboxes, MessageInspector inspector, ReceiverActivity activity) {
        this.inboxes = inboxes;
        this.inspector = inspector;
        this.activity = activity;
    }

    /**
     * Record how long the oldest due message has waited.
     * @param allPaused the due messages, if all are known to be paused
     */
    void measured(Duration age, @Nullable PausedBacklog allPaused) {
        this.paused = allPaused;
        this.backlogged = age.compareTo(GRACE) >= 0;
    }

    void failed(String cause) {
        this.failure.record(cause);
    }

    /**
     * Survey the messages, and update the stalls. This method blocks.
     * @param ready whether this member may deliver messages
     * @param pollProblem why polling has not completed recently
     */
    public void check(boolean ready, Predicate<ChildKey> responsible, @Nullable String pollProblem) {
        String problem = pollProblem;
        Function<StoredMessage, Category> categories = (message) -> new Category(
                this.inboxes.typeOf(message.receiver()), responsible.test(message.receiver()));
        if (ready && this.backlogged) {
            try {
                reviewFollowed();
                surveyUnlessPaused(categories);
            }
            catch (RuntimeException ex) {
                problem = FailureText.withRoot(ex);
            }
        }
        else {
            this.followed.clear();
            this.waiting = Map.of();
            this.cursor = null;
            this.surveyed = null;
        }
        updateStalls(categories, (problem != null) ? problem : this.failure.get());
    }

    private void reviewFollowed() {
        if (this.followed.isEmpty()) {
            return;
        }
        List<StoredMessage> current = this.inboxes.store()
            .refresh(this.followed.values().stream().map(Followed::message).toList());
        List<MessageWait> waits = this.inspector.explainAmong(current, current);
        this.followed.keySet().retainAll(current.stream().map(StoredMessage::id).collect(Collectors.toSet()));
        for (int i = 0; i < current.size(); i++) {
            StoredMessage message = current.get(i);
            MessageWait latest = waits.get(i);
            this.followed.computeIfPresent(message.id(), (_, known) -> known.next(message, latest));
        }
    }

    private void surveyUnlessPaused(Function<StoredMessage, Category> categories) {
        PausedBacklog backlog = this.paused;
        if (backlog == null || !backlog.equals(this.surveyed)) {
            survey(categories);
            Waiting counted = this.waiting.get(Cause.PAUSE);
            int due = (backlog != null) ? backlog.pages().stream().mapToInt(PausedBacklog.Page::size).sum() : 0;
            this.surveyed = (counted != null && counted.count() == Math.min(due, PAGE)) ? backlog : null;
        }
    }

    private void survey(Function<StoredMessage, Category> categories) {
        MessageStore store = this.inboxes.store();
        long dueBy = this.inboxes.now() - GRACE.toMillis();
        List<Outline> oldest = store.outlineDue(dueBy, null, PAGE);
        List<MessageWait> waits = explain(oldest);
        this.waiting = count(oldest, waits);
        int examined = follow(oldest, waits, categories);
        if (oldest.size() < PAGE && examined == oldest.size()) {
            this.cursor = null;
            return;
        }
        List<Outline> next = store.outlineDue(dueBy, (this.cursor != null) ? this.cursor : oldest.get(examined - 1),
                PAGE);
        examined = follow(next, explain(next), categories);
        this.cursor = (next.size() < PAGE && examined == next.size()) ? null : next.get(examined - 1);
        List<Outline> latest = store.outlineLatest(dueBy, LATEST);
        follow(latest, explain(latest), categories);
    }

    private List<MessageWait> explain(List<Outline> page) {
        return this.inspector.explainAmong(page.stream().map(Outline::message).toList(),
                page.stream().sorted(Comparator.comparingLong(Outline::sequence)).map(Outline::message).toList());
    }

    private static Map<Cause, Waiting> count(List<Outline> page, List<MessageWait> waits) {
        Map<Cause, Waiting> counts = new EnumMap<>(Cause.class);
        for (int i = 0; i < page.size(); i++) {
            MessageWait one = waits.get(i);
            AttemptNote note = AttemptNote.find(page.get(i).message());
            // Such a message is ready or running for a moment at each of its attempts.
            boolean unsupported = note != null && note.cause() == Cause.RELEASE && one.pause() == null;
            counts.merge(unsupported ? Cause.RELEASE : one.cause(),
                    new Waiting(1, page.get(i).message().id(), one.nextAttemptAt(), one.blockedBy(), one.limit()),
                    Waiting::plus);
        }
        return Collections.unmodifiableMap(counts);
    }

    /**
     * Follow some overdue messages of a page. Their inboxes must confirm that, because a
     * predecessor may be on another page.
     * @return how many rows have been examined
     */
    private int follow(List<Outline> page, List<MessageWait> waits, Function<StoredMessage, Category> categories) {
        Map<Category, Integer> taken = new HashMap<>();
        this.followed.values().forEach((known) -> taken.merge(categories.apply(known.message()), 1, Integer::sum));
        Map<Category, Integer> candidates = new HashMap<>();
        long end = Time.after(MAX_CONFIRMATION);
        int examined = 0;
        do {
            // Usually the first candidates suffice, and each adds three subqueries.
            int size = (examined == 0) ? 2 * FOLLOWED_PER_PAGE : CONFIRMED_AT_ONCE;
            List<StoredMessage> batch = new ArrayList<>();
            for (; examined < page.size() && batch.size() < size; examined++) {
                StoredMessage message = page.get(examined).message();
                if (waits.get(examined).overdue() && !this.followed.containsKey(message.id())) {
                    Category category = categories.apply(message);
                    if (isWorthConfirming(candidates.merge(category, 1, Integer::sum),
                            taken.getOrDefault(category, 0))) {
                        batch.add(message);
                    }
                }
            }
            List<MessageWait> confirmed = batch.isEmpty() ? List.of() : this.inspector.explain(batch);
            Map<Category, Integer> added = new HashMap<>();
            for (int i = 0; i < batch.size(); i++) {
                StoredMessage message = batch.get(i);
                Category category = categories.apply(message);
                if (confirmed.get(i).overdue() && added.merge(category, 1, Integer::sum) <= FOLLOWED_PER_PAGE) {
                    taken.merge(category, 1, Integer::sum);
                    this.followed.put(message.id(), new Followed(message, confirmed.get(i), Time.nanos(), false));
                }
            }
        }
        while (examined < page.size() && !Time.hasPassed(end));
        return examined;
    }

    /**
     * Until a category has a followed message, all its candidates are searched. After
     * that, a sample suffices, because a full search would slow down the backlog.
     * @param candidate the number of the candidate among those of its category and page
     */
    private static boolean isWorthConfirming(int candidate, int followed) {
        return followed == 0 || candidate <= Math.min(FOLLOWED_PER_PAGE, MAX_FOLLOWED - followed);
    }

    private void updateStalls(Function<StoredMessage, Category> categories, @Nullable String problem) {
        Map<String, Followed> stuck = new HashMap<>();
        for (Followed known : this.followed.values()) {
            Category category = categories.apply(known.message());
            if (category.local()) {
                stuck.put(category.type(), known);
                this.stalls.computeIfAbsent(category.type(),
                        (type) -> new Stall("The due messages to the type '" + type + "'"));
            }
        }
        this.stalls.forEach((type, stall) -> {
            Followed known = stuck.get(type);
            if (known == null || this.activity.isWorkingOn(type)) {
                stall.end();
            }
            else {
                boolean down = known.last().overdue() && known.last().cause() == Cause.RECEIVER;
                stall.continues(down ? "child " + known.message().receiver() + " is not running" : problem);
            }
        });
    }

    /** Return how long a message of the whole hub has been overdue. */
    Duration overdue() {
        return this.followed.values()
            .stream()
            .filter(Followed::lasting)
            .map((known) -> Time.since(known.since()))
            .max(Comparator.naturalOrder())
            .orElse(Duration.ZERO);
    }

    /** Return the causes of the hub's oldest due messages. */
    public Map<Cause, Waiting> waiting() {
        return this.waiting;
    }

    /** Describe the current stalls. */
    public List<String> problems() {
        return this.stalls.values().stream().map(Stall::problem).filter(Objects::nonNull).sorted().toList();
    }

    /** The messages to one type, either on this member or on the others. */
    private record Category(String type, boolean local) {
    }

    /**
     * A message that has been found overdue.
     *
     * @param lasting whether a second check has found that too
     */
    private record Followed(StoredMessage message, MessageWait last, long since, boolean lasting) {

        @Nullable Followed next(StoredMessage current, MessageWait latest) {
            // A passing call or a late response must not restart the time.
            boolean tolerated = this.lasting && this.last.overdue()
                    && (latest.cause() == Cause.RECEIVER || latest.cause() == Cause.UNKNOWN);
            return (current.retryAt() == this.message.retryAt() && (latest.overdue() || tolerated))
                    ? new Followed(current, latest, this.since, true) : null;
        }

    }

}
