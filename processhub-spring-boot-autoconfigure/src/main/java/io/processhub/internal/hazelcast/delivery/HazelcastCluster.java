package io.processhub.internal.hazelcast.delivery;

import java.net.InetAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;

import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.HazelcastInstanceNotActiveException;
import com.hazelcast.spi.properties.ClusterProperty;
import com.hazelcast.spi.properties.HazelcastProperties;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.loop.MergePreference;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VotingMessage;
import io.processhub.internal.hazelcast.bridge.Delivery;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.hazelcast.bridge.Receipts;
import io.processhub.internal.hazelcast.recovery.ClusterRecovery;
import io.processhub.internal.hazelcast.recovery.SilentNodes;
import io.processhub.internal.hazelcast.wire.ProtocolNumber;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@link Cluster} whose nodes are Hazelcast members. Each hub has its own {@code
 * HazelcastCluster}. A node's ID is the UUID of the Hazelcast member, which changes after
 * each cluster merge.
 * <p>
 * This class is thread-safe. The listener is called on Hazelcast's threads, or on the
 * sender's thread for a message to the local node. {@link #close} does not shut down
 * Hazelcast.
 */
public final class HazelcastCluster implements Cluster {

    private static final String PEERS = "processhub.peers";

    private static final Logger log = EscapingLogger.of(HazelcastCluster.class);

    private final HazelcastInstance hazelcast;

    /** Unlike the instance, this can still be read after a shutdown. */
    private final com.hazelcast.cluster.Cluster members;

    private final String hubId;

    private final boolean callOnly;

    private final Map<String, DeliveryQueues> queues = new ConcurrentHashMap<>();

    private volatile @Nullable ClusterWatch watch;

    private volatile @Nullable SilentNodes silentNodes;

    /**
     * Create the cluster for a hub.
     * @throws IllegalArgumentException if the instance is a client
     */
    public HazelcastCluster(HazelcastInstance hazelcast, String hubId) {
        if (!MemberNode.isMember(hazelcast)) {
            throw new IllegalArgumentException(
                    "Hazelcast instance '" + hazelcast.getName() + "' is a " + hazelcast.getClass().getName()
                            + ", not a cluster member. Create it with Hazelcast.newHazelcastInstance.");
        }
        this.hazelcast = hazelcast;
        this.members = hazelcast.getCluster();
        this.hubId = hubId;
        this.callOnly = ClusterRecovery.isCallOnly(hazelcast.getCluster().getLocalMember());
    }

    @Override
    public boolean isCallOnly() {
        return this.callOnly;
    }

    /**
     * Register the supplier of the addresses that this member is trying to reach, for
     * {@link #unreachedPeers}.
     */
    public static void reportPeers(Config config, Supplier<List<String>> peers) {
        config.getUserContext().put(PEERS, peers);
    }

    /**
     * Start listening.
     * @throws HubStartException if the cluster has another protocol number
     * @throws IllegalStateException if a hub with the same ID already listens on this
     * Hazelcast instance
     */
    @Override
    public void open(Listener listener) {
        ProtocolNumber.require(this.hazelcast.getCluster().getMembers(), this.hazelcast.getCluster().getLocalMember());
        if (this.hazelcast.getUserContext().putIfAbsent(Delivery.address(this.hubId), listener) != null) {
            throw new IllegalStateException("hub-id: '" + this.hubId + "' is in use on Hazelcast instance '"
                    + this.hazelcast.getName() + "'. Give each hub its own ID.");
        }
        ClusterWatch opened = new ClusterWatch(this.hazelcast, listener, this.queues.keySet()::retainAll);
        this.watch = opened;
        this.silentNodes = ClusterRecovery.silentNodes(this.hazelcast,
                Duration.ofSeconds(new HazelcastProperties(this.hazelcast.getConfig())
                    .getSeconds(ClusterProperty.HEARTBEAT_INTERVAL_SECONDS)));
        opened.open();
    }

    @Override
    public void close() {
        ClusterWatch opened = this.watch;
        if (opened != null) {
            this.watch = null;
            this.silentNodes = null;
            try {
                opened.close();
                prefer(MergePreference.NONE);
                this.hazelcast.getUserContext().remove(Delivery.address(this.hubId));
            }
            catch (HazelcastInstanceNotActiveException ex) {
                log.debug("Nothing to close: the Hazelcast instance has shut down.", ex);
            }
        }
    }

    @Override
    public String node() {
        return this.members.getLocalMember().getUuid().toString();
    }

    @Override
    public boolean mayHaveNode(String node) {
        return !this.hazelcast.getLifecycleService().isRunning()
                || this.members.getMembers().stream().anyMatch((member) -> member.getUuid().toString().equals(node));
    }

    @Override
    public String address() {
        return MemberNode.format(this.hazelcast.getCluster().getLocalMember().getSocketAddress());
    }

    @Override
    public InetAddress inetAddress() {
        return this.hazelcast.getCluster().getLocalMember().getSocketAddress().getAddress();
    }

    @Override
    public Instant time() {
        return Instant.ofEpochMilli(this.hazelcast.getCluster().getClusterTime());
    }

    @Override
    public List<String> unreachedPeers() {
        try {
            if (this.hazelcast.getCluster().getMembers().size() == 1
                    && this.hazelcast.getUserContext().get(PEERS) instanceof Supplier<?> source
                    && source.get() instanceof List<?> peers) {
                return peers.stream().map(String::valueOf).toList();
            }
        }
        catch (HazelcastInstanceNotActiveException ex) {
            log.debug("No peers to report: the Hazelcast instance has shut down.", ex);
        }
        return List.of();
    }

    @Override
    public Map<String, Duration> silentNodes() {
        SilentNodes silent = this.silentNodes;
        return (silent != null) ? silent.find() : Map.of();
    }

    /** Return whether another node responds within a second that it runs this hub. */
    public boolean isRunningOnAnotherNode() {
        List<CompletableFuture<Boolean>> responses = new ArrayList<>();
        for (Member member : this.hazelcast.getCluster().getMembers()) {
            if (!member.localMember() && !ClusterRecovery.isCallOnly(member)) {
                CompletableFuture<Object> response = invoke(member.getUuid().toString(),
                        new Delivery(this.hubId, false, List.of(), 0));
                responses.add(response.orTimeout(1, TimeUnit.SECONDS).handle((runs, _) -> Boolean.TRUE.equals(runs)));
            }
        }
        return responses.stream().anyMatch(CompletableFuture::join);
    }

    @Override
    public void send(Map<String, List<Message>> mail) {
        IdentityHashMap<Message, Parcel> parcels = new IdentityHashMap<>();
        mail.forEach((node, messages) -> post(node,
                messages.stream()
                    .filter((message) -> !sendToCallOnlyMaster(message))
                    .map((message) -> parcels.computeIfAbsent(message, Parcel::new))
                    .toList()));
    }

    /**
     * Only Hazelcast's oldest member can remove a node, and coordinators do not see it if
     * it only calls. If ProcessHub has started that member, the oldest worker makes it do
     * so instead.
     */
    private boolean sendToCallOnlyMaster(Message message) {
        Optional<Member> master = (message instanceof VotingMessage.RemovalRequest)
                ? this.hazelcast.getCluster()
                    .getMembers()
                    .stream()
                    .findFirst()
                    .filter((oldest) -> ClusterRecovery.isCallOnly(oldest) && !ClusterRecovery.runsOn(oldest))
                : Optional.empty();
        master.ifPresent((oldest) -> send(oldest.getUuid().toString(), message));
        return master.isPresent();
    }

    @Override
    public void send(String node, Message message) {
        post(node, List.of(new Parcel(message)));
    }

    private void post(String node, List<Parcel> parcels) {
        try {
            Member member = member(node);
            if (member == null) {
                log.debug("Dropped {} messages to node {}: it is not in the cluster.", parcels.size(), node);
                undelivered(parcels);
            }
            else if (member.localMember()) {
                parcels.forEach((parcel) -> notifyHub((hub) -> hub.received(parcel.message())));
            }
            else if (isMerging()) {
                // This node must not restore a quorum or move a child before its states
                // have arrived.
                undelivered(parcels);
            }
            else if (!parcels.isEmpty()) {
                this.queues.computeIfAbsent(node, (id) -> DeliveryQueues.to(id, new Link(id))).send(parcels);
            }
        }
        catch (RuntimeException ex) {
            log.debug("Dropped {} messages to node {}.", parcels.size(), node, ex);
        }
    }

    @Override
    public void remove(String node) {
        Member member = member(node);
        if (member != null) {
            ClusterRecovery.expel(MemberNode.of(this.hazelcast), member, "too few members can reach it");
        }
    }

    @Override
    public void forget(String node) {
        Member member = member(node);
        if (member != null) {
            MemberNode.of(this.hazelcast).suspect(member, "it has removed this member");
        }
    }

    @Override
    public void prefer(MergePreference preference) {
        ClusterRecovery.prefer(this.hazelcast, this.hubId, preference);
        ClusterWatch opened = this.watch;
        if (opened != null) {
            opened.setEvicted(!preference.voters().isEmpty());
        }
    }

    @Override
    public boolean isIdle() {
        return this.queues.values().stream().allMatch((to) -> to.others().isIdle());
    }

    @Override
    public Duration roundTrip() {
        return Duration
            .ofNanos(this.queues.values().stream().mapToLong((to) -> to.others().roundTripNanos()).max().orElse(0));
    }

    @Override
    public boolean isMerging() {
        ClusterWatch opened = this.watch;
        return opened != null && opened.isMerging();
    }

    @Override
    public SharedTexts texts() {
        return SharedTexts.of(() -> this.hazelcast.<String, String>getMap("processhub.texts." + this.hubId));
    }

    private void notifyHub(Consumer<Listener> notification) {
        if (this.hazelcast.getUserContext().get(Delivery.address(this.hubId)) instanceof Listener listener) {
            notification.accept(listener);
        }
    }

    private void undelivered(List<Parcel> parcels) {
        notifyHub((hub) -> parcels.forEach((parcel) -> hub.undelivered(parcel.message())));
    }

    private CompletableFuture<Object> invoke(String node, Delivery delivery) {
        try {
            Member member = member(node);
            if (member == null) {
                throw new IllegalStateException("Node " + node + " is not in the cluster");
            }
            return MemberNode.of(this.hazelcast).send(delivery, member);
        }
        catch (RuntimeException ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    private @Nullable Member member(String node) {
        try {
            return MemberNode.of(this.hazelcast).member(UUID.fromString(node));
        }
        catch (IllegalArgumentException ex) {
            return null;
        }
    }

    /** Carries this hub's deliveries to one node. */
    private final class Link implements DeliveryQueues.Carrier {

        private final String node;

        private final MemberNode local = MemberNode.of(HazelcastCluster.this.hazelcast);

        private final UUID localId = this.local.id();

        private final Receipts receipts;

        private final boolean repeats;

        private final DeliveryTimer inquiries = new DeliveryTimer(RepeatedDelivery.INTERVAL);

        Link(String node) {
            this.node = node;
            Member member = member(node);
            this.repeats = member != null && ClusterRecovery.runsOn(member);
            this.receipts = this.local.receipts(HazelcastCluster.this.hubId, UUID.fromString(node));
        }

        @Override
        public Receipts receipts() {
            return this.receipts;
        }

        @Override
        public CompletableFuture<?> deliver(boolean urgent, List<Parcel> queued) {
            // The target would not recognize a copy that arrives from another node ID.
            List<Parcel> parcels = this.localId.equals(this.local.id()) ? queued
                    : queued.stream().filter((parcel) -> parcel.number() == 0).toList();
            Delivery delivery = new Delivery(HazelcastCluster.this.hubId, urgent, parcels, this.receipts.receipt());
            CompletableFuture<Object> answer = (this.repeats && !urgent && !parcels.isEmpty())
                    ? new RepeatedDelivery(delivery, this::attempt, this.inquiries).start()
                    : invoke(this.node, delivery);
            answer.thenAccept((response) -> {
                if (!response.equals(true)) {
                    notifyHub((hub) -> hub.absent(this.node));
                    undelivered(parcels.subList(response.equals(Delivery.ONLY_FIRST) ? 1 : 0, parcels.size()));
                }
            });
            // Return a copy, because the queue fails the returned future on timeout. The
            // callback above must still run if the response arrives after that timeout.
            return answer.copy();
        }

        private CompletableFuture<Object> attempt(Delivery delivery) {
            if (!this.localId.equals(this.local.id())) {
                return CompletableFuture
                    .failedFuture(new IllegalStateException("This node has merged into another cluster"));
            }
            return invoke(this.node, delivery);
        }

        @Override
        public boolean repeats() {
            return this.repeats;
        }

        @Override
        public void sendOneWay(Parcel parcel) {
            Member member = member(this.node);
            if (member != null) {
                this.local.sendOneWay(Delivery.oneWay(HazelcastCluster.this.hubId,
                        VotingMessage.isUrgent(parcel.message()), parcel, this.receipts.receipt()), member);
            }
        }

    }

}
