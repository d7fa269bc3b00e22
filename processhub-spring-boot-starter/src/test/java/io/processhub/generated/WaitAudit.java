package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

import io.processhub.MessageIncidentEvent;
import io.processhub.generated.Journal.Kind;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.feature.message.MessageWait;
import io.processhub.internal.feature.message.MessageWait.Cause;
import io.processhub.internal.storage.store.StoredMessage;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.context.event.EventListener;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Asks the members why their oldest due messages wait, and compares the causes with the
 * journal once the run has ended.
 */
final class WaitAudit {

    private static final Duration LONG = Duration.ofSeconds(1);

    private final Plan plan;

    private final Journal journal;

    /** Covers the hub's statements around a method, and a busy machine. */
    private final long slack;

    /** Whether the members agree at all times on where a receiver runs. */
    private final boolean steady;

    private final List<Observation> observations = new ArrayList<>();

    private final Map<String, Observation> byId = new HashMap<>();

    /** A cause that a member has named between two times. */
    record Observation(long from, long to, String id, boolean named, String work, String sender, String receiver,
            @Nullable String group, Cause cause, @Nullable String blockedBy, @Nullable String pausedGroup) {
    }

    /** Records the unusual endings of messages. */
    record Incidents(Journal journal) {

        @EventListener
        void onIncident(MessageIncidentEvent event) {
            this.journal.add(Kind.INCIDENT, event.kind().name(), event.messageId());
        }

    }

    WaitAudit(Plan plan, Journal journal) {
        this.plan = plan;
        this.journal = journal;
        this.slack = plan.latency().multipliedBy(30).plusSeconds(10).toMillis();
        this.steady = plan.all(Event.class).stream().allMatch(Event.LONG_SNAPSHOT::equals);
    }

    static Application.Request request() {
        return (_, member) -> JsonMapper.shared().writeValueAsString(observe(member.messages()));
    }

    private static List<Observation> observe(MessageDelivery delivery) {
        long from = System.currentTimeMillis();
        long dueBy = delivery.now() - LONG.toMillis();
        List<StoredMessage> messages = delivery.requireDatabase()
            .messages()
            .list(StoredMessage.Status.PENDING, null, 20)
            .messages()
            .stream()
            .filter((message) -> message.readyAt() < dueBy && !workOf(message).isEmpty())
            .toList();
        List<MessageWait> waits = messages.isEmpty() ? List.of() : delivery.inspector().explain(messages);
        long to = System.currentTimeMillis();
        List<Observation> found = new ArrayList<>();
        for (int i = 0; i < messages.size(); i++) {
            StoredMessage message = messages.get(i);
            MessageWait waiting = waits.get(i);
            found.add(new Observation(from, to, message.id(), message.isNamed(), workOf(message), message.sender(),
                    message.call().receiver(), MessageEncoder.groupOf(message), waiting.cause(), waiting.blockedBy(),
                    (waiting.pause() != null) ? waiting.pause().messages().group() : null));
        }
        return found;
    }

    private static String workOf(StoredMessage message) {
        return JsonMapper.shared().readTree(message.call().args()).path(0).path("id").asString("");
    }

    void add(String reply) {
        if (!reply.startsWith("[")) {
            // The queries of an operator can time out behind those of a crowd.
            assertThat(!this.steady || this.plan.isSlow() || !this.plan.all(Crowd.class).isEmpty()).as(reply).isTrue();
            return;
        }
        for (Observation seen : JsonMapper.shared().readValue(reply, Observation[].class)) {
            this.observations.add(seen);
            this.byId.put(seen.id(), seen);
        }
    }

    /**
     * Return whether the features' incidents were published. A member that stops can lose
     * one.
     */
    boolean hasIncidents() {
        return !this.steady || Map
            .of(Feature.COMPENSATED_MESSAGES, "COMPENSATED", Feature.HANGING_MESSAGES, "TIMED_OUT",
                    Feature.CANCELED_RUNNING_MESSAGES, "CANCELED")
            .entrySet()
            .stream()
            .allMatch((expected) -> !this.plan.has(expected.getKey())
                    || !this.journal.find(Kind.INCIDENT, expected.getValue()).isEmpty());
    }

    /**
     * Check all causes.
     * @param bound how long a message may wait without one, unless a crowd or slow
     * methods occupy its member
     */
    void verify(Duration bound, Audit audit) {
        System.out.println("Observed causes: "
                + this.observations.stream().collect(Collectors.groupingBy(Observation::cause, Collectors.counting())));
        Map<String, Observation> unchangedSince = new HashMap<>();
        Set<Observation> confirmed = new HashSet<>();
        for (Observation seen : this.observations) {
            assertThat(isPossible(seen) && (this.plan.isDisruptive() || isConfirmed(seen)))
                .as("the journal confirms %s", seen)
                .isTrue();
            Observation since = unchangedSince.merge(seen.id(), seen,
                    (old, next) -> (old.cause() == next.cause()) ? old : next);
            long lasted = seen.from() - since.to();
            if (this.steady && Set.of(Cause.READY, Cause.LIMIT, Cause.RECEIVER).contains(seen.cause())) {
                assertThat(ranThroughout(seen)).as("%s was running", seen).isFalse();
            }
            if (!this.steady || !this.plan.all(Crowd.class).isEmpty()) {
                continue;
            }
            if ((seen.cause() == Cause.READY || seen.cause() == Cause.UNKNOWN) && lasted > bound.toMillis()) {
                assertThat(
                        audit.timeWithoutSlowWork(Instant.ofEpochMilli(since.to()), Instant.ofEpochMilli(seen.from())))
                    .as("the unexplained wait of %s", seen)
                    .isLessThan(bound);
            }
            // The journal lacks the calls that keep an entity busy.
            if (lasted > this.slack && !this.plan.has(Plan.Behavior.BUSY)
                    && seen.receiver().matches("@entity/(plain|transactional)/.*") && confirmed.add(since)) {
                assertThat(switch (seen.cause()) {
                    case RECEIVER -> otherWorkWentFirst(since, seen.receiver() + " ")
                            || otherWorkWentFirst(since, "future") || this.plan.has(Plan.Setting.LONG_WAITS);
                    case LIMIT -> otherWorkWentFirst(since, "@entity/");
                    default -> true;
                }).as("other work was in the way of %s", seen).isTrue();
            }
        }
    }

    /** Return whether work that had not ended long before began ahead of the observed. */
    private boolean otherWorkWentFirst(Observation seen, String context) {
        long end = first(Kind.RETURNED, seen.work());
        return this.journal.find(Kind.RETURNED, Kind.THREW)
            .stream()
            .anyMatch((entry) -> entry.time().toEpochMilli() >= seen.from() - this.slack
                    && entry.detail().contains(context) && !entry.subject().equals(seen.work())
                    && first(Kind.BEGAN, entry.subject()) <= end);
    }

    /** Check what holds despite any fault. */
    private boolean isPossible(Observation seen) {
        Observation blocker = this.byId.get(seen.blockedBy());
        if (blocker != null && (blocker.id().equals(seen.id()) || !blocker.receiver().equals(seen.receiver()))) {
            return false;
        }
        return switch (seen.cause()) {
            case POSTPONEMENT -> first(Kind.POSTPONED, seen.work()) <= seen.to();
            case PAUSE -> (seen.pausedGroup() != null) ? seen.pausedGroup().equals(seen.group())
                    : this.plan.has(Feature.POSTPONED_MESSAGES);
            case EARLIER_MESSAGE ->
                seen.blockedBy() != null && (blocker == null || blocker.sender().equals(seen.sender()));
            case LIMIT -> seen.receiver().startsWith("@entity/grouped/") || this.plan.has(Feature.LIMITED_MESSAGES)
                    || this.plan.has(Feature.GROUPED_MESSAGES);
            case ERASURE -> this.plan.has(Feature.ERASURES);
            case TIME -> false;
            case RUNNING, RETRY, RECEIVER, RELEASE, ENDED, READY, UNKNOWN -> true;
        };
    }

    /** Check what holds if no attempt is lost. */
    private boolean isConfirmed(Observation seen) {
        long began = Math.min(first(Kind.BEGAN, seen.work()), first(Kind.POSTPONED, seen.work()));
        boolean mayBeWithdrawn = seen.named() || seen.group() != null || this.plan.has(Feature.ERASURES);
        Observation blocker = this.byId.get(seen.blockedBy());
        return switch (seen.cause()) {
            // The method may still be waiting for a connection.
            case RUNNING -> began < Long.MAX_VALUE || mayBeWithdrawn;
            case RETRY -> began <= seen.to();
            case ENDED -> began <= seen.to() || mayBeWithdrawn;
            // A compensation can commit before an earlier message of its receiver to
            // itself.
            case EARLIER_MESSAGE ->
                blocker == null || seen.sender().equals(seen.receiver()) || precedes(blocker.work(), seen.work());
            case RELEASE -> false;
            case TIME, ERASURE, POSTPONEMENT, PAUSE, LIMIT, RECEIVER, READY, UNKNOWN -> true;
        };
    }

    /** The earlier work may have been replaced or discarded before it began. */
    private boolean precedes(String earlier, String later) {
        long began = first(Kind.BEGAN, earlier);
        return began == Long.MAX_VALUE || began <= first(Kind.RETURNED, later);
    }

    private boolean ranThroughout(Observation seen) {
        long end = Math.min(first(Kind.RETURNED, seen.work()), first(Kind.THREW, seen.work()));
        return first(Kind.BEGAN, seen.work()) < seen.from() - this.slack / 5 && end > seen.to() && end < Long.MAX_VALUE;
    }

    private long first(Kind kind, String work) {
        List<Journal.Entry> entries = this.journal.find(kind, work);
        return entries.isEmpty() ? Long.MAX_VALUE : entries.getFirst().time().toEpochMilli();
    }

}
