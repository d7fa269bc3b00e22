package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.hazelcast.bridge.Receipts;

/**
 * The two queues of messages for one Hazelcast member. Each queue preserves order. Voting
 * messages have their own queue, so that a lease cannot expire while its renewal waits
 * behind registry updates.
 */
final class DeliveryQueues {

    /**
     * How long unacknowledged voting messages delay the next ones. It is shorter than a
     * lease, because a vote is useless once the lease has expired.
     */
    private static final Duration VOTE_TIMEOUT = Duration.ofMillis(250);

    /**
     * How long other unacknowledged messages delay the next ones. It is longer than the
     * typical pause of a busy JVM.
     */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final DeliveryQueue votes;

    private final DeliveryQueue others;

    /**
     * Create an instance.
     * @param votes the queue for messages about leases and grants
     * @param others the queue for all other messages
     */
    DeliveryQueues(DeliveryQueue votes, DeliveryQueue others) {
        this.votes = votes;
        this.others = others;
    }

    DeliveryQueue others() {
        return this.others;
    }

    /**
     * Sends a batch of outgoing messages over the network to another Hazelcast member.
     */
    interface Carrier {

        /**
         * Start a delivery.
         * @param urgent whether it may overtake other traffic to the node
         * @return a future that completes when the delivery has arrived or failed, with
         * {@code true} if the hub received it
         */
        CompletableFuture<?> deliver(boolean urgent, List<Parcel> parcels);

        /** Send a message without requesting an acknowledgment. */
        void sendOneWay(Parcel parcel);

        Receipts receipts();

        /**
         * Return whether deliveries that are not urgent are repeated until they arrive.
         */
        boolean repeats();

    }

    static DeliveryQueues to(String node, Carrier carrier) {
        return new DeliveryQueues(new DeliveryQueue(node, VOTE_TIMEOUT, true, carrier),
                new DeliveryQueue(node, TIMEOUT, false, carrier));
    }

    void send(List<Parcel> parcels) {
        List<Parcel> voting = new ArrayList<>();
        List<Parcel> rest = new ArrayList<>(parcels.size());
        for (Parcel parcel : parcels) {
            (VotingMessage.isUrgent(parcel.message()) ? voting : rest).add(parcel);
        }
        this.votes.send(voting);
        this.others.send(rest);
    }

}
