package io.processhub.internal.hub;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VotingMessage;

/**
 * The input queue of a hub's event loop. Voting messages have priority, because leases
 * depend on prompt responses. They delay other inputs by at most one batch. Order is
 * preserved among voting messages and among the other inputs. Supports many producers and
 * one consumer.
 */
final class LoopQueue {

    private static final int MAX_BATCH_SIZE = 10_000;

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

    private static boolean isVote(CoordinatorInput signal) {
        return signal instanceof CoordinatorInput.Received(Message message) && message instanceof VotingMessage;
    }

    /** Return the next batch, or an empty list if nothing arrives within the timeout. */
    List<CoordinatorInput> take(long nanos) throws InterruptedException {
        this.lock.lock();
        try {
            long left = nanos;
            while (this.votes.isEmpty() && this.others.isEmpty() && left > 0) {
                left = this.filled.awaitNanos(left);
            }
            this.votesBefore = !this.votes.isEmpty() && (!this.votesBefore || this.others.isEmpty());
            return drain(this.votesBefore ? this.votes : this.others);
        }
        finally {
            this.lock.unlock();
        }
    }

    private static List<CoordinatorInput> drain(Deque<CoordinatorInput> from) {
        List<CoordinatorInput> taken = new ArrayList<>(Math.min(from.size(), MAX_BATCH_SIZE));
        while (taken.size() < MAX_BATCH_SIZE && !from.isEmpty()) {
            taken.add(from.remove());
        }
        return taken;
    }

}
