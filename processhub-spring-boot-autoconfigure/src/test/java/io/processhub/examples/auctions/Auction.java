package io.processhub.examples.auctions;

import java.time.Clock;
import java.time.Instant;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.State;

@HubEntity("auction")
class Auction implements AuctionApi, AlarmListener {

    private final State<Status> state;

    private final ChildContext<Void> child;

    private final Clock clock;

    Auction(State<Status> state, ChildContext<Void> child, Clock clock) {
        this.state = state;
        this.child = child;
        this.clock = clock;
    }

    public void open(Instant deadline) {
        child.setAlarm(deadline);
        state.set(new Status(status().bidder(), status().amount(), true));
    }

    public Status bid(String bidder, long amount) {
        // An alarm can be late, so check the deadline itself.
        if (child.alarm().filter(clock.instant()::isBefore).isEmpty()) {
            throw new BidRejected("The auction is not open");
        }
        if (amount <= status().amount()) {
            throw new BidRejected("The highest bid is " + status().amount());
        }
        state.set(new Status(bidder, amount, true));
        return status();
    }

    public void onAlarm() {
        state.set(new Status(status().bidder(), status().amount(), false));
    }

    public Status status() {
        return state.orElse(new Status("", 0, false));
    }

}
