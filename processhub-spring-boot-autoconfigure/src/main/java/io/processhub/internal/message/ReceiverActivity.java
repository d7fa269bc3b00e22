package io.processhub.internal.message;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.mailbox.ChildMailbox;
import io.processhub.internal.message.limit.Members;
import io.processhub.internal.message.limit.MessageLimits;
import io.processhub.internal.protocol.LimitMessage;
import io.processhub.internal.protocol.LimitMessage.BusyReceiver;
import io.processhub.internal.runtime.Job;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Knows which messages are running in the cluster. Storing that would add a statement to
 * each delivery, so the members report it to each other every second. Thread-safe; never
 * blocks.
 */
final class ReceiverActivity {

    /** How long a report is valid, and how long an attempt counts as recent. */
    private static final Duration RECENT = Duration.ofSeconds(10);

    private static final int MAX_REPORTED = 2000;

    private final Map<ChildKey, OpenAttempt> attempts = new ConcurrentHashMap<>();

    /** Until when the last attempt of each type is recent. */
    private final Map<String, Long> advancing = new ConcurrentHashMap<>();

    private final Map<MemberId, Report> reports = new ConcurrentHashMap<>();

    private final Job job = Job.every(Duration.ofSeconds(1), "report the running messages", this::report);

    private volatile boolean reportedWork;

    private final Receivers receivers;

    private final Members members;

    private final MessageLimits limits;

    ReceiverActivity(Receivers receivers, Members members, MessageLimits limits) {
        this.receivers = receivers;
        this.members = members;
        this.limits = limits;
    }

    Job job() {
        return this.job;
    }

    /** Record the stage of the one message that a receiver has in its mailbox. */
    void entered(StoredMessage message, Stage stage) {
        OpenAttempt attempt = new OpenAttempt(message.id(), stage);
        if (stage == Stage.QUEUED) {
            this.attempts.put(message.receiver(), attempt);
        }
        else {
            // The attempt may have been given up meanwhile.
            this.attempts.replace(message.receiver(), attempt);
        }
    }

    void left(ChildKey receiver) {
        this.attempts.remove(receiver);
    }

    /** Record that an attempt has had an outcome. */
    void advanced(String type) {
        this.advancing.put(type, Time.after(RECENT));
    }

    /** Return whether this member runs a message of a type, or recently has. */
    boolean isWorkingOn(String type) {
        return advancesHere(type) || this.attempts.entrySet()
            .stream()
            .anyMatch((entry) -> entry.getValue().stage() == Stage.RUNNING
                    && this.receivers.locator().typeOf(entry.getKey()).equals(type));
    }

    /** Return whether an attempt of a limited type has recently ended on any member. */
    boolean advances(String type) {
        return advancesHere(type)
                || this.reports.values().stream().anyMatch((report) -> report.activity().advancing().contains(type));
    }

    private boolean advancesHere(String type) {
        Long until = this.advancing.get(type);
        return until != null && !Time.hasPassed(until);
    }

    /** Return what a receiver is busy with, if this member knows of anything. */
    @Nullable BusyReceiver find(ChildKey receiver) {
        BusyReceiver busy = findHere(receiver);
        for (Report report : this.reports.values()) {
            busy = (busy != null) ? busy : report.receivers().get(receiver);
        }
        return busy;
    }

    private @Nullable BusyReceiver findHere(ChildKey receiver) {
        OpenAttempt attempt = this.attempts.get(receiver);
        if (attempt != null && attempt.stage() != Stage.QUEUED) {
            return (attempt.stage() == Stage.RUNNING) ? new BusyReceiver(receiver, attempt.id()) : null;
        }
        ChildMailbox mailbox = this.receivers.host().activeMailbox(receiver);
        return (mailbox != null && mailbox.isExecuting()) ? new BusyReceiver(receiver, null) : null;
    }

    /** Return whether this member would know of a receiver's running message. */
    boolean sees(ChildKey receiver) {
        if (this.members.cluster().isCallOnly()) {
            return false;
        }
        MemberId holder = this.members.view().responsibleFor(receiver);
        if (holder == null || holder.equals(this.members.self())) {
            return true;
        }
        Report report = this.reports.get(holder);
        return this.limits.reportsActivity(holder) && (report == null || report.activity().complete());
    }

    void receive(LimitMessage.Activity activity) {
        Map<ChildKey, BusyReceiver> byKey = new HashMap<>();
        activity.receivers().forEach((busy) -> byKey.put(busy.key(), busy));
        this.reports.put(activity.member(), new Report(activity, byKey, Time.after(RECENT)));
    }

    private void report() {
        this.reports.values().removeIf((report) -> Time.hasPassed(report.validUntil()));
        this.advancing.values().removeIf(Time::hasPassed);
        List<BusyReceiver> busy = this.attempts.keySet()
            .stream()
            .flatMap((receiver) -> Stream.ofNullable(findHere(receiver)))
            .limit(MAX_REPORTED)
            .toList();
        List<String> types = this.advancing.keySet().stream().filter((type) -> this.limits.of(type) != null).toList();
        boolean works = !busy.isEmpty() || !types.isEmpty();
        if (works || this.reportedWork) {
            var activity = new LimitMessage.Activity(this.members.self(), busy, busy.size() < MAX_REPORTED, types);
            for (Member member : this.members.view().members()) {
                if (!member.id().equals(this.members.self()) && this.limits.reportsActivity(member.id())) {
                    this.members.cluster().send(member.node(), activity);
                }
            }
        }
        this.reportedWork = works;
    }

    /** How far a message has come in its receiver's mailbox. */
    enum Stage {

        QUEUED, PREPARING, RUNNING

    }

    private record OpenAttempt(String id, Stage stage) {
    }

    private record Report(LimitMessage.Activity activity, Map<ChildKey, BusyReceiver> receivers, long validUntil) {
    }

}
