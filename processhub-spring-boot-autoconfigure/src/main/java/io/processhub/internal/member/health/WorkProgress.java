package io.processhub.internal.member.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

import io.processhub.internal.execution.entity.ChildTimers;
import io.processhub.internal.execution.entity.DueWork;
import io.processhub.internal.execution.entity.Entities;
import io.processhub.internal.feature.message.MessageStalls;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.support.health.Stall;
import org.jspecify.annotations.Nullable;

/**
 * Reports the due messages and alarms of this member that make no progress. It runs apart
 * from the polls, which may be what hangs.
 */
public final class WorkProgress {

    public static final Duration INTERVAL = Duration.ofSeconds(5);

    private final MemberContext member;

    private final MessageStalls messages;

    private final ChildTimers timers;

    private final Entities entities;

    private final List<DueWork> messagePolls = new CopyOnWriteArrayList<>();

    private final List<DueWork> alarmPolls = new CopyOnWriteArrayList<>();

    private final Stall alarms = new Stall("The due alarms");

    /** While polling fails, it is unknown whether anything is due. */
    private final Stall polls = new Stall("The polls for due messages and alarms");

    public WorkProgress(MemberContext member, MessageStalls messages, ChildTimers timers, Entities entities) {
        this.member = member;
        this.messages = messages;
        this.timers = timers;
        this.entities = entities;
    }

    public void watchMessages(DueWork poll) {
        this.messagePolls.add(poll);
    }

    public void watchAlarms(DueWork poll) {
        this.alarmPolls.add(poll);
    }

    public boolean isNeeded() {
        return !this.messagePolls.isEmpty() || !this.alarmPolls.isEmpty() || this.timers.hasAlarmListeners();
    }

    /** Update the stalls. This method blocks. */
    public void check() {
        // Health reports a member that may not run children.
        boolean ready = this.member.isReady();
        String alarmPoll = problemOf(this.alarmPolls);
        String messagePoll = problemOf(this.messagePolls);
        update(this.polls, ready && (alarmPoll != null || messagePoll != null),
                (messagePoll != null) ? messagePoll : alarmPoll);
        update(this.alarms,
                !this.timers.takeProgress() && ready
                        && (this.timers.hasWaitingAlarm()
                                || alarmPoll == null && this.entities.alarms().overdue().isPositive()),
                this.timers.failedActivation().get());
        this.messages.check(ready, this.member.locator()::isResponsibleFor, messagePoll);
    }

    private static void update(Stall stall, boolean waiting, @Nullable String cause) {
        if (waiting) {
            stall.continues(cause);
        }
        else {
            stall.end();
        }
    }

    private static @Nullable String problemOf(List<DueWork> polls) {
        return polls.stream().map(DueWork::problem).filter(Objects::nonNull).findFirst().orElse(null);
    }

    /** Describe the current stalls, without blocking. */
    public List<String> problems() {
        List<String> problems = new ArrayList<>(this.messages.problems());
        Stream.of(this.alarms, this.polls).map(Stall::problem).filter(Objects::nonNull).forEach(problems::add);
        return problems;
    }

}
