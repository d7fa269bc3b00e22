package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;

import com.hazelcast.cluster.Address;
import com.hazelcast.instance.EndpointQualifier;
import com.hazelcast.instance.impl.Node;
import com.hazelcast.internal.nio.ConnectionListener;
import com.hazelcast.internal.partition.impl.MigrationManager;
import com.hazelcast.internal.server.ServerConnection;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/**
 * Lets the successor of a crashed master (the oldest member) promote the backups without
 * delay. Hazelcast pauses migrations while a member claims mastership. Its migration
 * thread usually sees that pause just before it ends, and then sleeps for 250 ms, during
 * which the crashed member's partitions are unavailable.
 * <p>
 * That thread is idle on all members but the master. This listener gives it a task that
 * ends together with the pause, so that it does not fall asleep.
 */
final class MasterChangeListener implements ConnectionListener<ServerConnection> {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private final Node node;

    private final MigrationManager migrations;

    private final Method schedule;

    private final Object task;

    private volatile @Nullable Disconnection disconnection;

    private record Disconnection(Address master, long deadline) {
    }

    private MasterChangeListener(Node node) throws ReflectiveOperationException {
        this.node = node;
        this.migrations = node.partitionService.getMigrationManager();
        // The interface of migration tasks is package-private.
        Class<?> type = Class.forName(MigrationManager.class.getPackageName() + ".MigrationRunnable");
        Runnable wait = this::awaitMaster;
        this.schedule = MigrationManager.class.getMethod("schedule", type);
        this.task = Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] { type },
                (_, method, arguments) -> method.invoke(wait, arguments));
    }

    static void addTo(Node node) {
        try {
            node.getServer().addConnectionListener(new MasterChangeListener(node));
        }
        catch (ReflectiveOperationException ex) {
            node.getLogger(MasterChangeListener.class)
                .warning("With Hazelcast " + HazelcastInternals.version()
                        + ", a takeover from the oldest member may take 250 ms longer.", ex);
        }
    }

    @Override
    public void connectionAdded(ServerConnection connection) {
    }

    @Override
    public void connectionRemoved(ServerConnection connection) {
        Address master = this.node.getMasterAddress();
        if (master != null && master.equals(connection.getRemoteAddress())) {
            this.disconnection = new Disconnection(master, Time.after(MAX_WAIT));
            try {
                this.schedule.invoke(this.migrations, this.task);
            }
            catch (ReflectiveOperationException ex) {
                throw new IllegalStateException("Failed to schedule a task on Hazelcast's migration thread", ex);
            }
        }
    }

    private void awaitMaster() {
        Disconnection lost = Objects.requireNonNull(this.disconnection);
        while (this.node.isRunning() && isChanging(lost.master()) && !Time.hasPassed(lost.deadline())) {
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private boolean isChanging(Address master) {
        if (master.equals(this.node.getMasterAddress())) {
            return this.node.getServer().getConnectionManager(EndpointQualifier.MEMBER).get(master) == null;
        }
        return this.node.isMaster() && !this.migrations.areMigrationTasksAllowed();
    }

}
