package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Field;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.Member;
import com.hazelcast.config.Config;
import com.hazelcast.config.ConfigAccessor;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.nio.Connection;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.PartitionStateManagerImpl;
import com.hazelcast.internal.partition.membergroup.DefaultMemberGroup;
import com.hazelcast.internal.partition.membergroup.MemberGroupFactory;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.util.ConcurrencyUtil;
import com.hazelcast.logging.LogListener;
import com.hazelcast.spi.partitiongroup.MemberGroup;
import org.jspecify.annotations.Nullable;

/** The local Hazelcast member, which may still be starting. */
public final class MemberNode {

    private final Node node;

    MemberNode(Node node) {
        this.node = node;
    }

    /** Return whether {@link #of} supports the instance. It does not support clients. */
    public static boolean isMember(HazelcastInstance instance) {
        return instance instanceof HazelcastInstanceProxy;
    }

    /**
     * Return the node of a member.
     * @throws HazelcastInstanceNotActiveException if the member has shut down
     */
    public static MemberNode of(HazelcastInstance member) {
        return new MemberNode(((HazelcastInstanceProxy) member).getOriginal().node);
    }

    public Config config() {
        return this.node.getConfig();
    }

    /** Return the join settings of the network configuration that is in effect. */
    public JoinConfig joinConfig() {
        return ConfigAccessor.getActiveMemberNetworkConfig(config()).getJoin();
    }

    /** Return this member's ID, which changes when it merges into another cluster. */
    public UUID id() {
        return this.node.getThisUuid();
    }

    public Address address() {
        return this.node.getThisAddress();
    }

    /** Return whether the member has not begun to shut down. */
    public boolean isRunning() {
        return this.node.isRunning();
    }

    /** Return whether the member has joined a cluster or formed its own. */
    public boolean isJoined() {
        return this.node.getClusterService().isJoined();
    }

    /** Return the ID that the cluster received when it was formed. */
    public @Nullable UUID clusterId() {
        return this.node.getClusterService().getClusterId();
    }

    public int clusterSize() {
        return this.node.getClusterService().getSize();
    }

    public boolean hasMember(Address address) {
        return this.node.getClusterService().getMember(address) != null;
    }

    public @Nullable Member member(UUID id) {
        return this.node.getClusterService().getMember(id);
    }

    /**
     * Replace the function that divides the members into partition groups, and rearrange
     * the existing partitions. A group holds at most one copy of each partition.
     */
    public void groupMembers(Function<List<Member>, Collection<List<Member>>> grouping) {
        InternalPartitionServiceImpl partitions = this.node.partitionService;
        MemberGroupFactory factory = (members) -> grouping.apply(List.copyOf(members))
            .stream()
            .<MemberGroup>map(DefaultMemberGroup::new)
            .toList();
        try {
            Field field = PartitionStateManagerImpl.class.getDeclaredField("memberGroupFactory");
            field.setAccessible(true);
            field.set(partitions.getPartitionStateManager(), factory);
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException(
                    "Cannot apply processhub.cluster.zone to Hazelcast " + HazelcastInternals.version(), ex);
        }
        partitions.updateMemberGroupSize();
        if (this.node.isMaster()) {
            partitions.getMigrationManager().triggerControlTask();
        }
    }

    /** Treat a member as failed without waiting for the heartbeat timeout. */
    public void suspect(Member member, String reason) {
        this.node.getClusterService().suspectMember(member, reason, true);
    }

    /**
     * Send messages to a member. The callback runs on the thread that completes the call.
     */
    public void send(Delivery delivery, Member target, BiConsumer<Object, @Nullable Throwable> callback) {
        this.node.getNodeEngine()
            .getOperationService()
            .createInvocationBuilder(ClusterServiceImpl.SERVICE_NAME, delivery.setCallerUuid(id()), target.getAddress())
            // The next delivery is sent from one of Hazelcast's response threads, which
            // may make only asynchronous calls.
            .setAsync()
            .invoke()
            .whenCompleteAsync(callback, ConcurrencyUtil.CALLER_RUNS);
    }

    /** Send a {@linkplain Delivery#oneWay one-way} delivery to a member. */
    public void sendOneWay(Delivery delivery, Member target) {
        this.node.getNodeEngine().getOperationService().send(delivery.setCallerUuid(id()), target.getAddress());
    }

    /** Return a hub's receipts for another member. */
    public Receipts receipts(String hubId, UUID other) {
        @SuppressWarnings("unchecked")
        Map<UUID, Receipts> all = (Map<UUID, Receipts>) this.node.hazelcastInstance.getUserContext()
            .computeIfAbsent("processhub.receipts." + hubId, (_) -> new ConcurrentHashMap<>());
        Receipts known = all.get(other);
        if (known != null) {
            return known;
        }
        all.keySet().removeIf((id) -> member(id) == null);
        return all.computeIfAbsent(other, (_) -> new Receipts());
    }

    /** Return the addresses of the members that have a connection to this member. */
    public List<Address> connectedAddresses() {
        return this.node.getServer()
            .getConnectionManager(EndpointQualifier.MEMBER)
            .getConnections()
            .stream()
            .map(Connection::getRemoteAddress)
            .filter(Objects::nonNull)
            .toList();
    }

    /** Close the open connections whose remote port matches. */
    public void closeConnections(IntPredicate ports, String reason) {
        this.node.getServer().getConnections().forEach((connection) -> close(connection, ports, reason));
    }

    /** From now on, close each new connection whose remote port matches. */
    public void closeNewConnections(IntPredicate ports, String reason) {
        this.node.getServer().addConnectionListener(new ConnectionListener<ServerConnection>() {

            @Override
            public void connectionAdded(ServerConnection connection) {
                close(connection, ports, reason);
            }

            @Override
            public void connectionRemoved(ServerConnection connection) {
            }

        });
    }

    private static void close(ServerConnection connection, IntPredicate ports, String reason) {
        if (connection.getRemoteAddress() != null && ports.test(connection.getRemoteAddress().getPort())) {
            connection.close(reason, null);
        }
    }

    /**
     * Add a log listener. Messages from the joiner subclasses in {@link MemberLauncher}
     * are passed on under the logger name of Hazelcast's own joiner.
     */
    public void addLogListener(Level level, LogListener listener) {
        this.node.loggingService.addLogListener(level, (event) -> {
            if (event.getLogRecord().getLoggerName().startsWith(MemberLauncher.class.getName())) {
                event.getLogRecord().setLoggerName(TcpIpJoiner.class.getName());
            }
            listener.log(event);
        });
    }

    /** Return the nodes that hold a partition and its first backups, without blocking. */
    public Set<UUID> holdersOf(int partition, int backups) {
        return IntStream.rangeClosed(0, backups)
            .mapToObj(this.node.getPartitionService().getPartition(partition, false)::getReplica)
            .filter(Objects::nonNull)
            .map(PartitionReplica::uuid)
            .collect(Collectors.toSet());
    }

}
