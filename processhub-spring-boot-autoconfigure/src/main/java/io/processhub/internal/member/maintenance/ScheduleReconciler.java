package io.processhub.internal.member.maintenance;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Member;
import io.processhub.internal.core.key.ScheduleKeys;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.member.context.MemberContext;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Starts the children of the schedules that this member declares, and logs those that
 * become {@linkplain ScheduleKeys#isDormant dormant}. Used by one thread at a time; never
 * blocks.
 */
public final class ScheduleReconciler implements Runnable {

    private static final Logger log = EscapingLogger.of(ScheduleReconciler.class);

    private final MemberContext context;

    private final RegistryView registry;

    private final List<ChildSpec> declared;

    private Set<ChildKey> dormant = Set.of();

    private CompletableFuture<?> request = CompletableFuture.completedFuture(null);

    public ScheduleReconciler(MemberContext context) {
        this.context = context;
        this.registry = context.view().records();
        Member.Application application = context.self().application();
        this.declared = application.types()
            .stream()
            .filter(ScheduleKeys::isSchedule)
            .map((type) -> ScheduleKeys.spec(type, application.name()))
            .toList();
    }

    public boolean isNeeded() {
        return !this.declared.isEmpty() || this.registry.hasTag(ScheduleKeys.TAG);
    }

    @Override
    public void run() {
        if (!this.request.isDone() || !this.context.isReady()) {
            return;
        }
        List<Member> members = this.context.view().members();
        List<ChildSpec> missing = this.declared.stream()
            .filter((spec) -> this.registry.find(spec.key()).isEmpty()
                    && members.stream().anyMatch((member) -> member.isUp() && member.knows(spec.type())))
            .toList();
        if (!missing.isEmpty()) {
            this.request = this.context.requests().activate(missing);
        }
        logDormant(members);
    }

    private void logDormant(List<Member> members) {
        Set<ChildKey> current = this.registry.withTag(ScheduleKeys.TAG)
            .stream()
            .filter((row) -> ScheduleKeys.isDormant(row.spec(), members))
            .map(ChildRecord::key)
            .collect(Collectors.toSet());
        if (!this.dormant.containsAll(current)) {
            log.info("No connected member declares the schedules {}. They keep their state, and continue when such a"
                    + " member joins. To delete a schedule that was removed, stop its child.", current);
        }
        this.dormant = current;
    }

}
