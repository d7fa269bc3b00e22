package io.processhub.internal.child;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notifies one incarnation of its roles, in order and one at a time. The initial role is
 * delivered before the {@code run} method starts, and later roles concurrently with it.
 * This class is thread-safe, and holds no lock while it invokes the child.
 */
final class RoleSignals {

    private static final Logger log = EscapingLogger.of(RoleSignals.class);

    private final ChildKey key;

    private final Predicate<Role> wanted;

    private final String name;

    private final Deque<Role> waiting = new ArrayDeque<>(1);

    private @Nullable RoleAware child;

    /** The thread that is currently delivering notifications. */
    private @Nullable Thread telling;

    private boolean closed;

    /**
     * Create an instance for an incarnation whose bean has not been created yet.
     * @param name the prefix for thread names
     * @param wanted selects the roles of which the child is notified
     */
    RoleSignals(ChildKey key, String name, Predicate<Role> wanted) {
        this.key = key;
        this.wanted = wanted;
        this.name = name;
    }

    /** Queue a notification of a new role. */
    synchronized void add(Role role) {
        if (!this.closed && this.wanted.test(role)) {
            this.waiting.add(role);
            if (this.child != null && this.telling == null) {
                this.telling = Threads.virtual(this.name + "/role").start(this::tellAll);
            }
        }
    }

    /**
     * Deliver the queued notifications to the newly created bean on the current thread.
     */
    void open(Object bean) {
        if (bean instanceof RoleAware aware) {
            synchronized (this) {
                this.child = aware;
                this.telling = Thread.currentThread();
            }
            tellAll();
        }
    }

    private void tellAll() {
        RoleAware aware = this.child;
        for (Role role = next(); role != null && aware != null; role = next()) {
            tell(aware, role);
        }
    }

    private synchronized @Nullable Role next() {
        Role role = this.closed ? null : this.waiting.poll();
        if (role == null) {
            this.telling = null;
            notifyAll();
        }
        return role;
    }

    private void tell(RoleAware aware, Role role) {
        try {
            aware.onRole(role);
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
        catch (Throwable ex) {
            log.warn("Child {} threw an exception in onRole({}); it keeps running.", this.key, role, ex);
        }
    }

    /** Stop delivering notifications, and interrupt a delivery in progress. */
    synchronized void close() {
        this.closed = true;
        if (this.telling != null) {
            this.telling.interrupt();
        }
    }

    /** Close this instance and wait indefinitely for a delivery in progress to end. */
    synchronized void end() {
        close();
        while (this.telling != null && this.telling != Thread.currentThread() && !JvmExit.isCalledBy(this.telling)) {
            try {
                wait(100);
            }
            catch (InterruptedException ex) {
                close();
            }
        }
    }

}
