package io.processhub.examples.auctions;

import java.time.Clock;
import java.time.Instant;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;

@HubProcess(value = "auction", idleTimeout = "10m")
class Auction implements AuctionApi, Handover<AuctionApi.Status>, AlarmListener {

    private final ChildContext<Void> child;

    private final Clock clock;

    private Status status = new Status("", 0, false);

    Auction(ChildContext<Void> child, Clock clock) {
        this.child = child;
        this.clock = clock;
    }

    public void open(Instant deadline) {
        child.setAlarm(deadline);
        update(new Status(status.bidder(), status.amount(), true));
    }

    public Status bid(String bidder, long amount) {
        // An alarm can be late, so check the deadline itself.
        if (child.alarm().filter(clock.instant()::isBefore).isEmpty()) {
            throw new BidRejected("The auction is not open");
        }
        if (amount <= status.amount()) {
            throw new BidRejected("The highest bid is " + status.amount());
        }
        return update(new Status(bidder, amount, true));
    }

    public void onAlarm() {
        update(new Status(status.bidder(), status.amount(), false));
    }

    private Status update(Status next) {
        status = next;
        child.save(next);
        return next;
    }

    public Status status() {
        return status;
    }

    public Status exportState() {
        return status;
    }

    public void importState(Status stored) {
        status = stored;
    }

}
