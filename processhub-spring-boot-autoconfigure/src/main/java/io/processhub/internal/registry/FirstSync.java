package io.processhub.internal.registry;

import java.time.Duration;
import java.time.Instant;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

import io.processhub.ChildRecord;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.LocalMember;
import io.processhub.internal.protocol.MembershipView;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.Outbox;
import org.jspecify.annotations.Nullable;

/**
 * Gives a member that has just come all rows at once: it asks the eldest member that has
 * them. Comparisons, which find what was missed, take a second or more.
 */
public final class FirstSync {

    /** How many retry delays the next rows may take to come. */
    private static final int PATIENCE = 3;

    private final LocalMember member;

    private final RegistryView view;

    private final SynchronizationCalls strategy;

    private final Duration retryDelay;

    /** Members that have said that they have all rows. */
    private final Set<MemberId> informed = new HashSet<>();

    /** Those of them that were asked, each once before one is asked again. */
    private final Set<MemberId> tried = new HashSet<>();

    private @Nullable MemberId asked;

    private Instant askAgainAt = Instant.MIN;

    private volatile boolean over;

    FirstSync(LocalMember member, RegistryView view, SynchronizationCalls strategy, Duration retryDelay) {
        this.member = member;
        this.view = view;
        this.strategy = strategy;
        this.retryDelay = retryDelay;
    }

    /**
     * Whether this member has been given all rows, or nobody had any. May be asked from
     * any thread.
     */
    public boolean isOver() {
        return this.over;
    }

    /**
     * After a merge the others may have rows although there are none here. If there are
     * some, both sides have news for each other, which comparisons find.
     */
    public void merged() {
        if (this.view.size() == 0) {
            this.over = false;
            this.informed.clear();
            this.tried.clear();
            this.asked = null;
        }
    }

    public void heard(Message.Hello hello) {
        if (hello.informed() && !this.over) {
            this.informed.add(hello.member().id());
        }
    }

    /**
     * Asks, if it is time to. Whoever did not answer may be busy, or the answer was lost:
     * it is asked again after the others, while the last node that came is new.
     */
    public void look() {
        boolean meeting = !this.member.directory().isAcquainted() && isFresh(this.retryDelay);
        if (this.over || meeting || isWaiting()) {
            return;
        }
        List<Member> sources = this.member.directory()
            .others()
            .stream()
            .filter((member) -> this.informed.contains(member.id()))
            .toList();
        if (isFresh(MembershipView.SILENCE)
                && sources.stream().allMatch((member) -> this.tried.contains(member.id()))) {
            this.tried.clear();
        }
        // a node that keeps silent for long has no member
        sources.stream()
            .filter((member) -> !this.tried.contains(member.id()))
            .findFirst()
            .ifPresentOrElse(this::ask,
                    () -> this.over = this.member.directory().isAcquainted() || !isFresh(MembershipView.SILENCE));
    }

    /** Whether the last node has joined less than so long ago. */
    private boolean isFresh(Duration time) {
        return this.member.now().isBefore(this.member.directory().lastArrival().plus(time));
    }

    private boolean isWaiting() {
        return this.asked != null && this.member.directory().isHere(this.asked)
                && this.member.now().isBefore(this.askAgainAt);
    }

    private void ask(Member source) {
        this.asked = source.id();
        this.tried.add(source.id());
        goesOn();
        this.member.send(source.node(),
                new Message.SyncRequest(this.member.directory().self().node(), this.view.digest()));
    }

    /** Rows have come, and more may. */
    public void goesOn() {
        this.askAgainAt = this.member.now().plus(this.retryDelay.multipliedBy(PATIENCE));
    }

    /**
     * Sends the rows of all buckets that differ, unless the strategy forbids it. Who has
     * just come itself leaves that to others.
     */
    public void receive(Message.SyncRequest request) {
        if (!this.over) {
            return;
        }
        List<Long> ours = this.view.digest();
        if (request.buckets().size() == ours.size() && this.strategy.fillsNewcomers()) {
            BitSet different = new BitSet();
            for (int i = 0; i < ours.size(); i++) {
                different.set(i, !ours.get(i).equals(request.buckets().get(i)));
            }
            for (List<ChildRecord> chunk : Outbox.chunks(this.view.rows(different))) {
                this.member.send(request.replyTo(), new Message.Rows(chunk));
            }
        }
        this.member.send(request.replyTo(), new Message.SyncEnd());
    }

    /** The rows came before this. */
    public void end() {
        this.over = true;
    }

}
