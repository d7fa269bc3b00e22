package io.processhub.examples.auctions;

import java.time.Instant;

interface AuctionApi {

    record Status(String bidder, long amount, boolean open) {
    }

    class BidRejected extends RuntimeException {

        BidRejected(String reason) {
            super(reason);
        }

    }

    void open(Instant deadline);

    Status bid(String bidder, long amount) throws BidRejected;

    Status status();

}
