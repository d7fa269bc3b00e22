package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Field;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.logging.Level;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import com.hazelcast.cluster.Address;
import com.hazelcast.cluster.ClusterState;
import com.hazelcast.cluster.Member;
import com.hazelcast.cluster.MembershipEvent;
import com.hazelcast.cluster.impl.MemberImpl;
import com.hazelcast.config.AdvancedNetworkConfig;
import com.hazelcast.config.Config;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.core.MemberLeftException;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.HazelcastInstanceProxy;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.cluster.impl.ClusterServiceImpl;
import com.hazelcast.internal.cluster.impl.MembershipManager;
import com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage;
import com.hazelcast.internal.cluster.impl.SplitBrainJoinMessage.SplitBrainMergeCheckResult;
import com.hazelcast.internal.cluster.impl.TcpIpJoiner;
import com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp;
import com.hazelcast.internal.cluster.impl.operations.SplitBrainMergeValidationOp;
import com.hazelcast.internal.nio.Connection;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.PartitionReplica;
import com.hazelcast.internal.partition.impl.InternalPartitionServiceImpl;
import com.hazelcast.internal.partition.impl.PartitionStateManagerImpl;
import com.hazelcast.internal.partition.membergroup.DefaultMemberGroup;
import com.hazelcast.internal.partition.membergroup.MemberGroupFactory;
import com.hazelcast.internal.server.ServerConnection;
import com.hazelcast.internal.server.ServerConnectionManager;
import com.hazelcast.internal.services.MembershipServiceEvent;
import com.hazelcast.logging.LogListener;
import com.hazelcast.spi.impl.operationservice.impl.Invocation;
import com.hazelcast.spi.partitiongroup.MemberGroup;
import io.processhub.internal.support.time.Polling;
import org.jspecify.annotations.Nullable;

/** The local Hazelcast member, which may still be starting. */
public final class MemberNode {

    private static final Duration MERGE_CHECK_TIMEOUT = Duration.ofSeconds(2);

    private static final int CONNECT_ATTEMPTS = 8;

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

    /** Format an address as it appears in a member's ID. */
    public static String format(InetSocketAddress address) {
        // Remove the IPv6 zone ID, which is meaningful only on this machine.
        String host = address.getAddress().getHostAddress().replaceFirst("%.*", "");
        return (host.contains(":") ? "[" + host + "]" : host) + ":" + address.getPort();
    }

    public Config config() {
        return this.node.getConfig();
    }

    /** Return the join settings of the network configuration that is in effect. */
    public JoinConfig joinConfig() {
        AdvancedNetworkConfig advanced = config().getAdvancedNetworkConfig();
        return advanced.isEnabled() ? advanced.getJoin() : config().getNetworkConfig().getJoin();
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

    /**
     * Evaluate the split-brain protections now, instead of at the next heartbeat. Any
     * event causes that, and one that is neither a join nor a departure does nothing
     * else.
     */
    public void evaluateProtections() {
        ClusterServiceImpl cluster = this.node.getClusterService();
        MembershipEvent neutral = new MembershipEvent(cluster, cluster.getLocalMember(), 0, cluster.getMembers());
        this.node.getNodeEngine().getSplitBrainProtectionService().memberRemoved(new MembershipServiceEvent(neutral));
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

    /** Return the members, oldest first. */
    public List<Member> members() {
        return List.copyOf(this.node.getClusterService().getMembers());
    }

    /** Return whether this member removes and admits the others, or is about to. */
    public boolean isMaster() {
        return this.node.isMaster();
    }

    /** Return the members that this one treats as failed, but that are still listed. */
    @SuppressWarnings("unchecked")
    public List<Member> suspected() {
        Collection<Member> all = (Collection<Member>) HazelcastInternals.invoke(MembershipManager.class,
                this.node.getClusterService().getMembershipManager(), "getSuspectedMembers");
        return all.isEmpty() ? List.of() : members().stream().filter(all::contains).toList();
    }

    /** Make another member treat a third one as failed. */
    public CompletableFuture<?> report(Member failed, Member target) {
        return this.node.getNodeEngine()
            .getOperationService()
            .createInvocationBuilder(ClusterServiceImpl.SERVICE_NAME,
                    new Suspicion(failed.getUuid()).setCallerUuid(id()), target.getAddress())
            .setAsync()
            .setTryCount(1)
            .invoke();
    }

    /**
     * Stop waiting for a failed member to accept this one as the master. Hazelcast would
     * wait for five seconds.
     */
    public void excludeFromMasterElection(Member failed) {
        if (isMaster()) {
            for (Invocation<?> call : this.node.getNodeEngine().getOperationService().getInvocationRegistry()) {
                if (call.op instanceof FetchMembersViewOp && failed.getAddress()
                    .equals(HazelcastInternals.invoke(Invocation.class, call, "getTargetAddress"))) {
                    HazelcastInternals.invoke(Invocation.class, call, "notifyError", new MemberLeftException(failed));
                }
            }
        }
    }

    /** Keep a member from being suspected, as if it had sent a heartbeat. */
    public void vouchFor(Member member) {
        ClusterServiceImpl cluster = this.node.getClusterService();
        cluster.getClusterHeartbeatManager().onHeartbeat((MemberImpl) member, cluster.getClusterTime());
    }

    /**
     * Return a value that changes whenever data arrives from a member, or {@code null} if
     * there is no connection to it.
     */
    public @Nullable Long lastRead(Member member) {
        return connections(member).stream()
            .filter(Connection::isAlive)
            .map(Connection::lastReadTimeMillis)
            .reduce(Long::sum)
            .orElse(null);
    }

    /** Replace the connections to a member. Data in flight is lost. */
    public void reconnect(Member member, String reason) {
        connections(member).forEach((connection) -> connection.close(reason, null));
        connect(member);
    }

    /** Return whether a member is connected, and otherwise begin to connect to it. */
    public boolean connect(Member member) {
        return this.node.getServer()
            .getConnectionManager(EndpointQualifier.MEMBER)
            .getOrConnect(member.getAddress()) != null;
    }

    private List<ServerConnection> connections(Member member) {
        return this.node.getServer()
            .getConnectionManager(EndpointQualifier.MEMBER)
            .getAllConnections(member.getAddress());
    }

    /**
     * Merge this member's cluster into that of the master at an address, if the two are
     * separate and this one is the smaller. Blocks for a few seconds at most.
     * @param preferred tests whether to merge whatever the sizes, given the other members
     */
    public void tryMerge(Address target, Predicate<Collection<Address>> preferred) throws InterruptedException {
        if (!(this.node.getJoiner() instanceof MemberLauncher.Merger merger) || !mayBeginMerge()) {
            return;
        }
        if (!awaitConnection(target)) {
            return;
        }
        SplitBrainJoinMessage request = this.node.createSplitBrainJoinMessage();
        // A check that arrived after the merge would make the master disconnect this
        // member.
        if (!mayBeginMerge()) {
            return;
        }
        try {
            SplitBrainJoinMessage response = this.node.getNodeEngine()
                .getOperationService()
                .createInvocationBuilder(ClusterServiceImpl.SERVICE_NAME, new SplitBrainMergeValidationOp(request),
                        target)
                .setTryCount(1)
                .<SplitBrainJoinMessage>invoke()
                .get(MERGE_CHECK_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
            SplitBrainMergeCheckResult result = this.node.getClusterService()
                .getClusterJoinManager()
                .shouldMerge(response);
            if (result == SplitBrainMergeCheckResult.LOCAL_NODE_SHOULD_MERGE
                    || result == SplitBrainMergeCheckResult.REMOTE_NODE_SHOULD_MERGE
                            && preferred.test(response.getMemberAddresses())) {
                merger.mergeInto(target, request.getMemberListVersion());
            }
        }
        catch (ExecutionException | TimeoutException ex) {
            this.node.getLogger(MemberNode.class).fine("Failed to check the cluster at " + target, ex);
        }
    }

    /**
     * Hazelcast makes one attempt at a time, and one that began during the partition can
     * still fail.
     */
    private boolean awaitConnection(Address target) throws InterruptedException {
        ServerConnectionManager connections = this.node.getServer().getConnectionManager(EndpointQualifier.MEMBER);
        for (int i = 0; i < CONNECT_ATTEMPTS && mayBeginMerge(); i++) {
            connections.getOrConnect(target, true);
            if (Polling.await(() -> connections.get(target) != null, MERGE_CHECK_TIMEOUT.dividedBy(CONNECT_ATTEMPTS))) {
                return true;
            }
        }
        return false;
    }

    /** Hazelcast freezes a cluster that is about to merge. */
    private boolean mayBeginMerge() {
        return this.node.getClusterService().getClusterState() != ClusterState.FROZEN && isJoined() && isMaster();
    }

    /**
     * Send messages to a member. The result completes on the thread that completes the
     * call.
     */
    public CompletableFuture<Object> send(Delivery delivery, Member target) {
        // Hazelcast's own future would run its callbacks on another thread.
        CompletableFuture<Object> response = new CompletableFuture<>();
        this.node.getNodeEngine()
            .getOperationService()
            .createInvocationBuilder(ClusterServiceImpl.SERVICE_NAME, delivery.setCallerUuid(id()), target.getAddress())
            // The next delivery is sent from one of Hazelcast's response threads, which
            // may make only asynchronous calls.
            .setAsync()
            .invoke()
            .whenCompleteAsync((result, failure) -> {
                if (failure != null) {
                    response.completeExceptionally(failure);
                }
                else {
                    response.complete(result);
                }
            }, Runnable::run);
        return response;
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
