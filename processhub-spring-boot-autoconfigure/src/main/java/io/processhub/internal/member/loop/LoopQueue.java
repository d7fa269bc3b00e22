package io.processhub.internal.member.loop;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;

/**
 * The input queue of a hub's event loop. Voting messages have priority, because leases
 * depend on prompt responses. They delay other inputs by at most one batch. Order is
 * preserved among voting messages and among the other inputs. Supports many producers and
 * one consumer.
 */
final class LoopQueue {

    private final ReentrantLock lock = new ReentrantLock();

    private final Condition filled = this.lock.newCondition();

    private final Deque<CoordinatorInput> votes = new ArrayDeque<>();

    private final Deque<CoordinatorInput> others = new ArrayDeque<>();

    private boolean votesBefore;

    void post(CoordinatorInput signal) {
        this.lock.lock();
        try {
            (isVote(signal) ? this.votes : this.others).add(signal);
            this.filled.signal();
        }
        finally {
            this.lock.unlock();
        }
    }

    static boolean isVote(CoordinatorInput signal) {
        return signal instanceof CoordinatorInput.ArbiterRead
                || signal instanceof CoordinatorInput.Received(Message message) && VotingMessage.isUrgent(message);
    }

    /**
     * Return the next batch, or an empty list if nothing arrives within the timeout.
     * @param limit the number of children after which a batch ends
     */
    List<CoordinatorInput> take(long nanos, int limit) throws InterruptedException {
        this.lock.lock();
        try {
            long left = nanos;
            while (this.votes.isEmpty() && this.others.isEmpty() && left > 0) {
                left = this.filled.awaitNanos(left);
            }
            this.votesBefore = !this.votes.isEmpty() && (!this.votesBefore || this.others.isEmpty());
            return this.votesBefore ? drain(this.votes, Integer.MAX_VALUE) : drain(this.others, limit);
        }
        finally {
            this.lock.unlock();
        }
    }

    private static List<CoordinatorInput> drain(Deque<CoordinatorInput> from, int limit) {
        List<CoordinatorInput> taken = new ArrayList<>();
        int children = 0;
        while (children < limit && !from.isEmpty()) {
            taken.add(from.remove());
            children += children(taken.getLast());
        }
        return taken;
    }

    private static int children(CoordinatorInput signal) {
        return switch (signal) {
            case CoordinatorInput.Tick _ -> 0;
            case CoordinatorInput.Start start -> start.specs().size();
            case CoordinatorInput.MapResponse response -> response.records().size();
            case CoordinatorInput.Received(Message.Records rows) -> rows.records().size();
            case CoordinatorInput.Received(Message.GossipRecords rows) -> rows.records().size();
            case CoordinatorInput.Received(Message.StartChildren start) -> start.specs().size();
            case CoordinatorInput.Received(Message.StartResponse response) -> response.started().size();
            case CoordinatorInput.Received(VotingMessage.TableResponse table) -> table.grants().size();
            default -> 1;
        };
    }

}
