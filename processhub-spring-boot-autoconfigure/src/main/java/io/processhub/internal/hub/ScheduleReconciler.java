package io.processhub.internal.hub;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.protocol.ScheduleKeys;
import io.processhub.internal.registry.RegistryView;
import io.processhub.internal.time.Time;
import org.slf4j.Logger;

/**
 * Starts the children of the schedules that this member declares, and stops those of
 * schedules that its application no longer has on any member. A child source cannot do
 * this: it would disappear together with the last schedule, and several applications in
 * one hub would remove each other's schedules. Used by one thread at a time; never
 * blocks.
 */
final class ScheduleReconciler implements Runnable {

    private static final Logger log = EscapingLogger.of(ScheduleReconciler.class);

    /**
     * Long enough for a member to restart, and shorter than the report of a stalled
     * child.
     */
    private static final long REMOVAL_DELAY = Duration.ofSeconds(20).toNanos();

    private final Supplier<List<Member>> members;

    private final RegistryView registry;

    private final Requests requests;

    private final BooleanSupplier ready;

    private final String application;

    private final List<ChildSpec> declared;

    /** Since when each schedule has been declared by no member. */
    private Map<ChildKey, Long> orphans = Map.of();

    private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

    ScheduleReconciler(Member.Application application, Supplier<List<Member>> members, RegistryView registry,
            Requests requests, BooleanSupplier ready) {
        this.members = members;
        this.registry = registry;
        this.requests = requests;
        this.ready = ready;
        this.application = application.name();
        this.declared = application.types()
            .stream()
            .filter(ScheduleKeys::isSchedule)
            .map((type) -> ScheduleKeys.spec(type, application.name()))
            .toList();
    }

    @Override
    public void run() {
        if (!this.request.isDone()) {
            return;
        }
        if (!this.ready.getAsBoolean()) {
            this.orphans = Map.of();
            return;
        }
        List<Member> members = this.members.get();
        List<ChildSpec> missing = this.declared.stream()
            .filter((spec) -> this.registry.find(spec.key()).isEmpty()
                    && members.stream().anyMatch((member) -> member.isUp() && member.knows(spec.type())))
            .toList();
        List<ChildKey> removed = findRemoved(members);
        if (!missing.isEmpty()) {
            this.request = this.requests.activate(missing);
        }
        else if (!removed.isEmpty()) {
            log.info("Removing the schedules {}, because no member declares them any longer.", removed);
            this.request = this.requests.stop(removed, Ending.BY_HUB);
        }
    }

    private List<ChildKey> findRemoved(List<Member> members) {
        long now = Time.nanos();
        Map<ChildKey, Long> current = new HashMap<>();
        List<ChildKey> removed = new ArrayList<>();
        for (ChildRecord record : this.registry.withTag(ScheduleKeys.TAG)) {
            if (this.application.equals(record.spec().metadata().get(ScheduleKeys.APPLICATION))
                    && members.stream().noneMatch((member) -> member.knows(record.spec().type()))) {
                long since = this.orphans.getOrDefault(record.key(), now);
                if (now - since < REMOVAL_DELAY) {
                    current.put(record.key(), since);
                }
                else {
                    removed.add(record.key());
                }
            }
        }
        this.orphans = current;
        return removed;
    }

}
