package io.processhub.generated;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.generated.Journal.Kind;
import io.processhub.internal.message.MessageDelivery;
import io.processhub.internal.message.MessageEncoder;
import io.processhub.internal.message.MessageWait;
import io.processhub.internal.message.MessageWait.Cause;
import io.processhub.internal.store.StoredMessage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Asks the members why their oldest due messages wait, and compares the causes with the
 * journal once the run has ended.
 */
final class WaitAudit {

    private static final Duration LONG = Duration.ofSeconds(1);

    private final Plan plan;

    private final Journal journal;

    /** Covers the age of a member's report, and the hub's statements around a method. */
    private final Duration slack;

    private final List<Observation> observations = new CopyOnWriteArrayList<>();

    /** A cause that a member has named between two times. */
    record Observation(long from, long to, String id, String work, String receiver, @Nullable String group, Cause cause,
            @Nullable String blockedBy, @Nullable String pausedGroup) {
    }

    WaitAudit(Plan plan, Journal journal) {
        this.plan = plan;
        this.journal = journal;
        this.slack = plan.latency().multipliedBy(30).plusSeconds(5);
    }

    static Application.Request request() {
        return (_, member) -> JsonMapper.shared().writeValueAsString(observe(member.messages()));
    }

    private static List<Observation> observe(MessageDelivery delivery) {
        long from = delivery.now();
        List<StoredMessage> messages = delivery.requireDatabase()
            .messages()
            .list(StoredMessage.Status.PENDING, null, 40)
            .messages();
        List<MessageWait> waits = delivery.inspector().explain(messages);
        List<Observation> found = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            StoredMessage message = messages.get(i);
            MessageWait waiting = waits.get(i);
            String work = JsonMapper.shared().readTree(message.call().args()).path(0).path("id").asString("");
            if (from - message.readyAt() > LONG.toMillis() && !work.isEmpty()) {
                found.add(new Observation(from, delivery.now(), message.id(), work, message.call().receiver(),
                        MessageEncoder.groupOf(message), waiting.cause(), waiting.blockedBy(),
                        (waiting.pause() != null) ? waiting.pause().messages().group() : null));
            }
        }
        return found;
    }

    void add(String reply) {
        assertThat(reply).doesNotStartWith("error");
        this.observations.addAll(List.of(JsonMapper.shared().readValue(reply, Observation[].class)));
    }

    /**
     * Check all causes.
     * @param bound how long a message may wait without one, unless it is part of a crowd
     */
    void verify(Duration bound) {
        Map<String, Observation> unchangedSince = new HashMap<>();
        for (Observation seen : this.observations) {
            assertThat(isTrue(seen)).as("the journal confirms %s", seen).isTrue();
            if (seen.cause() != Cause.RUNNING && seen.cause() != Cause.UNKNOWN) {
                assertThat(ranThroughout(seen)).as("%s was running", seen).isFalse();
            }
            long lasted = seen.from()
                    - unchangedSince.merge(seen.id(), seen, (old, next) -> (old.cause() == next.cause()) ? old : next)
                        .to();
            if (seen.cause() == Cause.READY && this.plan.all(Crowd.class).isEmpty()) {
                assertThat(lasted).as("the unexplained wait of %s", seen).isLessThan(bound.toMillis());
            }
            if (lasted > this.slack.toMillis() && !this.plan.has(Plan.Behavior.BUSY)
                    && seen.receiver().matches("@entity/(plain|transactional)/.*")) {
                assertThat(switch (seen.cause()) {
                    case RECEIVER -> otherWorkWentFirst(seen, seen.receiver() + " ", this.slack);
                    // An attempt counts as recent for 10 s.
                    case LIMIT -> otherWorkWentFirst(seen, " message", this.slack.plusSeconds(10));
                    default -> true;
                }).as("other work was in the way of %s", seen).isTrue();
            }
        }
    }

    /** Return whether work that had not ended long before began ahead of the observed. */
    private boolean otherWorkWentFirst(Observation seen, String context, Duration recent) {
        long end = first(Kind.RETURNED, seen.work());
        return this.journal.find(Kind.RETURNED, Kind.THREW)
            .stream()
            .anyMatch((entry) -> entry.detail().contains(context) && !entry.subject().equals(seen.work())
                    && entry.time().toEpochMilli() >= seen.from() - recent.toMillis()
                    && first(Kind.BEGAN, entry.subject()) <= end);
    }

    private boolean isTrue(Observation seen) {
        return switch (seen.cause()) {
            // The method may still be waiting for a connection.
            case RUNNING ->
                Math.min(first(Kind.BEGAN, seen.work()), first(Kind.POSTPONED, seen.work())) < Long.MAX_VALUE;
            case RETRY -> Math.min(first(Kind.THREW, seen.work()), first(Kind.POSTPONED, seen.work())) <= seen.to();
            case POSTPONEMENT -> first(Kind.POSTPONED, seen.work()) <= seen.to();
            case PAUSE -> (seen.pausedGroup() == null || seen.pausedGroup().equals(seen.group()))
                    && (this.plan.has(Feature.PAUSED_MESSAGES) || !this.plan.all(Crowd.class).isEmpty()
                            || this.journal.find(Kind.POSTPONED)
                                .stream()
                                .anyMatch((entry) -> entry.time().toEpochMilli() <= seen.to()));
            case EARLIER_MESSAGE -> this.observations.stream()
                .filter((other) -> other.id().equals(seen.blockedBy()))
                .allMatch((other) -> other.receiver().equals(seen.receiver()) && precedes(other.work(), seen.work()));
            // The journal has neither the calls that keep an entity busy nor the hub's
            // own.
            case RECEIVER -> this.observations.stream()
                .filter((other) -> other.id().equals(seen.blockedBy()))
                .allMatch((other) -> other.receiver().equals(seen.receiver()) && !other.id().equals(seen.id()));
            case LIMIT -> seen.receiver().startsWith("@entity/grouped/") || this.plan.has(Feature.LIMITED_MESSAGES)
                    || this.plan.has(Feature.GROUPED_MESSAGES);
            case READY, UNKNOWN -> true;
            case TIME, RELEASE, ENDED -> false;
        };
    }

    /** The earlier work may have been replaced or discarded before it began. */
    private boolean precedes(String earlier, String later) {
        long began = first(Kind.BEGAN, earlier);
        return began == Long.MAX_VALUE || began <= first(Kind.RETURNED, later);
    }

    private boolean ranThroughout(Observation seen) {
        long end = Math.min(first(Kind.RETURNED, seen.work()), first(Kind.THREW, seen.work()));
        return first(Kind.BEGAN, seen.work()) < seen.from() - this.slack.toMillis() && end > seen.to()
                && end < Long.MAX_VALUE;
    }

    private long first(Kind kind, String work) {
        List<Journal.Entry> entries = this.journal.find(kind, work);
        return entries.isEmpty() ? Long.MAX_VALUE : entries.getFirst().time().toEpochMilli();
    }

}
