package io.processhub.redundancy;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.Role;
import io.processhub.RoleAware;
import io.processhub.support.TestChildTypes;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which replicas are running and which were notified that they are active. Records
 * a violation if a child has two active replicas, or an active replica with a stale
 * epoch.
 */
final class RoleRecorder {

    private final Map<ChildKey, Map<Replica, Role>> replicas = new HashMap<>();

    private final Map<ChildKey, Long> epochs = new HashMap<>();

    private final Set<MemberToken> dead = new HashSet<>();

    /** The time at which each child's active replica was killed. */
    private final Map<ChildKey, Long> orphaned = new HashMap<>();

    private final List<Long> gaps = new ArrayList<>();

    private final List<String> violations = new ArrayList<>();

    private long changes;

    /** Identifies a member, whose replicas all end when it crashes. */
    public static final class MemberToken {

    }

    /** A child that reports its role to the enclosing recorder. */
    public final class Replica implements ChildProcess<@Nullable Object>, RoleAware {

        private final MemberToken place;

        private final TestChildTypes workers;

        private @Nullable ChildContext<?> context;

        private Role role = Role.PASSIVE;

        /**
         * Role callbacks run on another thread and can arrive after the child has ended.
         */
        private boolean ended;

        public Replica(MemberToken place, TestChildTypes workers) {
            this.place = place;
            this.workers = workers;
        }

        @Override
        public void onRole(Role role) {
            synchronized (RoleRecorder.this) {
                this.role = role;
                ChildContext<?> child = this.context;
                if (child != null) {
                    note(child, this);
                }
            }
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            this.workers.runTracked(child, () -> {
                synchronized (RoleRecorder.this) {
                    this.context = child;
                    this.ended = false;
                    note(child, this);
                }
                try {
                    Thread.sleep(Long.MAX_VALUE);
                }
                finally {
                    end(child.key(), this);
                }
            });
        }

    }

    /**
     * Return a member's child types, whose "replica" children report to this recorder.
     */
    TestChildTypes workers(MemberToken place) {
        return new TestChildTypes().withBean("replica", (workers) -> new Replica(place, workers));
    }

    private void note(ChildContext<?> child, Replica replica) {
        if (replica.ended || this.dead.contains(replica.place)) {
            return;
        }
        this.changes++;
        Map<Replica, Role> all = this.replicas.computeIfAbsent(child.key(), (key) -> new HashMap<>());
        all.put(replica, replica.role);
        if (replica.role == Role.ACTIVE) {
            long active = all.values().stream().filter((role) -> role == Role.ACTIVE).count();
            long epoch = child.epoch();
            long before = this.epochs.getOrDefault(child.key(), 0L);
            if (active > 1 || epoch < before) {
                this.violations.add(child.key() + ": " + active + " active, epoch " + epoch + " after " + before);
            }
            this.epochs.put(child.key(), epoch);
            Long since = this.orphaned.remove(child.key());
            if (since != null) {
                this.gaps.add((System.nanoTime() - since) / 1_000_000);
            }
        }
    }

    private synchronized void end(ChildKey key, Replica replica) {
        this.changes++;
        replica.ended = true;
        Map<Replica, Role> all = this.replicas.get(key);
        if (all != null) {
            all.remove(replica);
        }
    }

    /** Ignore the member's replicas from now on, as if its process had been killed. */
    synchronized void kill(MemberToken place) {
        this.dead.add(place);
        long now = System.nanoTime();
        this.replicas.forEach((key, all) -> {
            if (all.entrySet()
                .stream()
                .anyMatch((one) -> one.getKey().place == place && one.getValue() == Role.ACTIVE)) {
                this.orphaned.put(key, now);
            }
            all.keySet().removeIf((replica) -> replica.place == place);
        });
    }

    public synchronized List<String> violations() {
        return List.copyOf(this.violations);
    }

    /** Return how often a replica started, ended or was notified of a role. */
    public synchronized long changes() {
        return this.changes;
    }

    public synchronized Map<ChildKey, List<Role>> roles() {
        Map<ChildKey, List<Role>> roles = new HashMap<>();
        this.replicas.forEach((key, all) -> {
            if (!all.isEmpty()) {
                roles.put(key, all.values().stream().sorted().toList());
            }
        });
        return roles;
    }

    /** Summarize how long children had no active replica after a kill. */
    @Override
    public synchronized String toString() {
        if (this.gaps.isEmpty()) {
            return this.changes + " changes, no promotions after a kill";
        }
        List<Long> sorted = this.gaps.stream().sorted().toList();
        return "%d changes, %d promotions after a kill: p50 %d ms, p99 %d ms, longest %d ms".formatted(this.changes,
                sorted.size(), sorted.get(sorted.size() / 2), sorted.get(sorted.size() * 99 / 100), sorted.getLast());
    }

}
