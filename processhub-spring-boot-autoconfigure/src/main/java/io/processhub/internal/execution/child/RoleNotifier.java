package io.processhub.internal.execution.child;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Predicate;

import io.processhub.ChildKey;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.internal.execution.monitor.JvmExit;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Invokes a child's {@code onRole} method for each role change, in order and one at a
 * time. The initial role is delivered before the {@code run} method starts. Subsequent
 * roles are delivered while that method runs. This class is thread-safe, and holds no
 * lock while it invokes the child.
 */
final class RoleNotifier {

    private static final Logger log = EscapingLogger.of(RoleNotifier.class);

    /** A shared instance for children that do not implement {@link RoleAware}. */
    static final RoleNotifier NONE = new RoleNotifier(ChildKey.of("none"), "none", (_) -> false);

    private final ChildKey key;

    private final Predicate<Role> roleFilter;

    private final String name;

    private final Deque<Role> waiting = new ArrayDeque<>(1);

    private @Nullable RoleAware child;

    /** The thread that is currently delivering notifications. */
    private @Nullable Thread notifyingThread;

    private boolean closed;

    /** Whether the child has the active role, and has not been told to end its work. */
    private boolean working;

    /**
     * Create an instance for an incarnation whose bean has not been created yet.
     * @param name the prefix for thread names
     * @param roleFilter selects the roles of which the child is notified
     */
    RoleNotifier(ChildKey key, String name, Predicate<Role> roleFilter) {
        this.key = key;
        this.roleFilter = roleFilter;
        this.name = name;
    }

    /** Queue a notification of a new role. */
    synchronized void add(Role role) {
        this.working |= !this.closed && role == Role.ACTIVE;
        if (!this.closed && this.roleFilter.test(role)) {
            this.waiting.add(role);
            if (this.child != null && this.notifyingThread == null) {
                this.notifyingThread = Threads.virtual(this.name + "/role").start(this::deliverAll);
            }
        }
    }

    /**
     * Deliver the queued notifications to the newly created bean on the current thread.
     */
    void open(RoleAware bean) {
        synchronized (this) {
            this.child = bean;
            this.notifyingThread = Thread.currentThread();
        }
        deliverAll();
    }

    private void deliverAll() {
        RoleAware aware = this.child;
        for (Role role = next(); role != null && aware != null; role = next()) {
            deliver(aware, role);
        }
    }

    private synchronized @Nullable Role next() {
        Role role = this.closed ? null : this.waiting.poll();
        if (role == null) {
            this.notifyingThread = null;
            notifyAll();
        }
        return role;
    }

    private void deliver(RoleAware aware, Role role) {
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

    /**
     * Deliver the passive role on the current thread to an active child that is ending,
     * because it may stop its work only in {@code onRole}.
     * @return whether the child was notified
     */
    boolean endWork() {
        RoleAware aware = this.child;
        if (aware == null || !this.roleFilter.test(Role.PASSIVE) || !stopWorking()) {
            return false;
        }
        end();
        deliver(aware, Role.PASSIVE);
        return true;
    }

    private synchronized boolean stopWorking() {
        boolean was = this.working;
        this.working = false;
        return was;
    }

    /** Revoke {@link #endWork()}, because the child's move has failed. */
    synchronized void resumeWork() {
        this.closed = false;
        this.waiting.clear();
        add(Role.ACTIVE);
    }

    /** Stop delivering notifications, and interrupt a delivery in progress. */
    synchronized void close() {
        this.closed = true;
        if (this.notifyingThread != null) {
            this.notifyingThread.interrupt();
        }
    }

    /**
     * Stop delivering notifications, and wait indefinitely for a delivery in progress to
     * end.
     */
    synchronized void end() {
        close();
        while (this.notifyingThread != null && this.notifyingThread != Thread.currentThread()
                && !JvmExit.isCalledBy(this.notifyingThread)) {
            try {
                wait(100);
            }
            catch (InterruptedException ex) {
                close();
            }
        }
    }

}
