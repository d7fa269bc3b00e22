package io.processhub.internal.hazelcast.delivery;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.internal.protocol.VotingMessage;

/**
 * Ways for messages to one node. Votes have one of their own, so that no lease runs out
 * because its renewal waits behind rows. Each way keeps its own order.
 *
 * @param votes for what leases and grants rest on
 * @param others for everything else
 */
record DeliveryQueues(DeliveryQueue votes, DeliveryQueue others) {

    /** Less than a lease: what comes later would be of no use. */
    private static final Duration PATIENCE_WITH_VOTES = Duration.ofMillis(250);

    /** More than the pauses of a busy JVM. */
    private static final Duration PATIENCE = Duration.ofSeconds(3);

    /** How parcels get to a node. */
    interface Carrier {

        /**
         * Begins a delivery.
         * @param urgent whether it overtakes what else is on its way to the node
         * @return completes when it has arrived, or failed
         */
        CompletableFuture<?> deliver(String node, boolean urgent, List<Parcel> parcels);

    }

    static DeliveryQueues to(String node, Carrier carrier) {
        return new DeliveryQueues(
                new DeliveryQueue(node, PATIENCE_WITH_VOTES, (parcels) -> carrier.deliver(node, true, parcels)),
                new DeliveryQueue(node, PATIENCE, (parcels) -> carrier.deliver(node, false, parcels)));
    }

    void send(List<Parcel> parcels) {
        List<Parcel> voting = new ArrayList<>();
        List<Parcel> rest = new ArrayList<>(parcels.size());
        for (Parcel parcel : parcels) {
            ((parcel.message() instanceof VotingMessage) ? voting : rest).add(parcel);
        }
        this.votes.send(voting);
        this.others.send(rest);
    }

}
