package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.BooleanSupplier;

import io.processhub.ChildKey;
import io.processhub.internal.core.protocol.LimitMessage;
import io.processhub.internal.execution.mailbox.ChildMailbox;
import io.processhub.internal.execution.mailbox.MessageAttempt.Outcome;
import io.processhub.internal.execution.mailbox.MessageAttempt.Verdict;
import io.processhub.internal.feature.message.MessageAttempts.Attempted;
import io.processhub.internal.feature.message.limit.Members;
import io.processhub.internal.feature.message.limit.MessageLimits;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.time.Time;

/**
 * Executes the turns of the {@link ReceiverQueue}. A receiver without a limit executes
 * its messages in such a turn. The messages of a limited receiver are only reported to
 * their dispatcher, and {@link LimitedAttempts} executes them.
 * <p>
 * The methods of a turn block, and return whether more messages may be due. Thread-safe.
 */
final class ReceiverTurns {

    private static final Size MEDIUM_PAGE = Size.of("ReceiverTurns.MEDIUM_PAGE", 8);

    private static final Size LARGE_PAGE = Size.of("ReceiverTurns.LARGE_PAGE", 32);

    private static final int LARGE_MESSAGE = 4096;

    /** How long a receiver executes messages before others get their turn. */
    private static final long TURN = Duration.ofMillis(200).toNanos();

    private final Receivers receivers;

    private final Inboxes inboxes;

    private final MessageAttempts attempts;

    private final ReceiverActivity activity;

    private final MessageLimits limits;

    private final MessageCommits commits;

    private final Members.View view;

    ReceiverTurns(Receivers receivers, Inboxes inboxes, MessageAttempts attempts, ReceiverActivity activity,
            MessageLimits limits, MessageCommits commits, Members.View view) {
        this.receivers = receivers;
        this.inboxes = inboxes;
        this.attempts = attempts;
        this.activity = activity;
        this.limits = limits;
        this.commits = commits;
        this.view = view;
    }

    boolean take(ChildKey receiver, BooleanSupplier mayContinue) {
        ErasureHolds erasures = this.inboxes.erasures();
        return erasures.during(receiver, () -> !erasures.holds(receiver)
                && (hasLimit(receiver) ? reportToDispatcher(receiver, mayContinue) : execute(receiver, mayContinue)));
    }

    private boolean hasLimit(ChildKey receiver) {
        return this.limits.of(this.inboxes.typeOf(receiver)) != null;
    }

    private boolean reportToDispatcher(ChildKey receiver, BooleanSupplier mayContinue) {
        return withDueMessages(receiver, mayContinue, (_, page) -> {
            for (StoredMessage message : page.messages()) {
                this.limits.hint(new LimitMessage.Hint(this.inboxes.typeOf(receiver), message.lane().value(),
                        message.readyAt(), receiver));
            }
            return false;
        });
    }

    private boolean execute(ChildKey receiver, BooleanSupplier mayContinue) {
        if (!this.activity.beginTurn(receiver)) {
            this.commits.remind(receiver, this.inboxes.now());
            return false;
        }
        try {
            Turn turn = () -> this.inboxes.next(receiver, Inboxes.SMALL_PAGE).messages();
            return withDueMessages(receiver, mayContinue,
                    (mailbox, page) -> process(page,
                            (message, time) -> this.attempts.execute(mailbox, message, time, turn),
                            () -> mayContinue.getAsBoolean() && !hasLimit(receiver)));
        }
        finally {
            this.activity.endTurn(receiver);
        }
    }

    /**
     * Pass the mailbox and the first due messages of a local receiver to an action.
     * Notify any other receiver, or record why it cannot receive its messages.
     */
    private boolean withDueMessages(ChildKey receiver, BooleanSupplier mayContinue,
            BiPredicate<ChildMailbox, Inboxes.Page> action) {
        try {
            if (this.receivers.locator().hasUndefinedType(receiver)) {
                return this.attempts.awaitType(receiver);
            }
            if (this.receivers.isLocal(receiver) && !this.receivers.isPausedOrParked(receiver)) {
                // The next holder of a leaving member's receiver finds its messages.
                Inboxes.Page page = this.view.isLeaving() ? null : this.inboxes.next(receiver, Inboxes.SMALL_PAGE);
                if (page == null || page.messages().isEmpty()) {
                    return false;
                }
                ChildMailbox mailbox = this.receivers.open(receiver);
                if (mailbox != null) {
                    return action.test(mailbox, page);
                }
            }
            String cause = this.receivers.wake(receiver);
            return cause != null && process(this.inboxes.next(receiver, Inboxes.SMALL_PAGE),
                    (message, _) -> new Attempted(message, new Outcome(Verdict.NO_RECEIVER, cause)), mayContinue);
        }
        catch (RuntimeException | Error ex) {
            this.attempts.report(receiver, ex);
            return false;
        }
    }

    private boolean process(Inboxes.Page first, BiFunction<StoredMessage, Long, Attempted> attempt,
            BooleanSupplier mayContinue) {
        long end = Time.nanos() + TURN;
        Inboxes.Page page = first;
        Outcome outcome = null;
        int attempted = 0;
        while (true) {
            Set<String> blocked = new HashSet<>();
            for (StoredMessage message : page.messages()) {
                if (blocked.contains(message.sender())) {
                    continue;
                }
                // A page that has been read may take a second turn's time.
                if (attempted++ > 0 && (Time.nanos() - end > TURN || !mayContinue.getAsBoolean())) {
                    return true;
                }
                Attempted result = (outcome != null && outcome.verdict() == Verdict.NO_RECEIVER)
                        ? new Attempted(message, outcome) : attempt.apply(message, page.readAt());
                outcome = result.outcome();
                if (outcome.verdict() == Verdict.INTERRUPTED) {
                    this.commits.remind(message.receiver(), this.inboxes.now());
                    return false;
                }
                if (!this.attempts.settle(result.message(), outcome)) {
                    blocked.add(message.sender());
                }
                if (!result.message().id().equals(message.id())) {
                    // The substitute may also be on this page.
                    return true;
                }
            }
            if (!page.more()) {
                return false;
            }
            long left = end - Time.nanos();
            if (left < 0) {
                return true;
            }
            // Inboxes share a query only if their limits are equal.
            boolean fast = (TURN - left) / attempted * LARGE_PAGE.get() < TURN;
            int limit = page.messages().stream().anyMatch((message) -> message.size() > LARGE_MESSAGE)
                    ? Inboxes.SMALL_PAGE : fast ? LARGE_PAGE.get() : MEDIUM_PAGE.get();
            page = this.inboxes.next(page.messages().getFirst().receiver(), limit);
        }
    }

}
