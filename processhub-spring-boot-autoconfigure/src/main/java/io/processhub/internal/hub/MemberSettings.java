package io.processhub.internal.hub;

import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.MachineMark;

/**
 * What can change of this member while it runs: its weight, and whether it takes
 * children. May be used from any thread.
 */
final class MemberSettings {

    private final Member self;

    private final Gate gate;

    private final Consumer<CoordinatorInput> loop;

    /** Whether it takes no children yet, because the application is still starting. */
    private final AtomicBoolean waiting = new AtomicBoolean();

    /**
     * Settings of a member that has not joined yet.
     * @param self this member as it joins
     */
    MemberSettings(Member self, Gate gate, Consumer<CoordinatorInput> loop) {
        this.self = self;
        this.gate = gate;
        this.loop = loop;
    }

    /**
     * This member, with a boot id that was never used before.
     * @param application what it runs
     */
    static Member boot(HubSettings settings, Cluster cluster, double weight, Map<String, String> labels,
            Member.Application application) {
        String address = cluster.address();
        boolean arbitrated = settings.partitionTolerance().arbiterOutage().isPresent();
        MemberId id = new MemberId("%s#%s%08x".formatted(address, arbitrated ? MachineMark.find() : "",
                ThreadLocalRandom.current().nextInt()));
        return new Member(id, "", address, weight, labels, Member.Status.UP,
                application.since(cluster.time().toEpochMilli()), address);
    }

    /** Takes no children until {@link #takeChildren()}. */
    void awaitApplication() {
        this.waiting.set(true);
        this.loop.accept(new CoordinatorInput.Cordon(true));
    }

    /** The application is up. */
    void takeChildren() {
        if (this.waiting.compareAndSet(true, false)) {
            this.loop.accept(new CoordinatorInput.Cordon(false));
        }
    }

    /** It goes on as it is, whether the application comes up or not. */
    void forgetApplication() {
        this.waiting.set(false);
    }

    void cordon(boolean on) {
        this.gate.requireOpen();
        forgetApplication();
        this.loop.accept(new CoordinatorInput.Cordon(on));
    }

    void changeWeight(double weight) {
        this.gate.requireOpen();
        this.loop.accept(new CoordinatorInput.Weight(this.self.withWeight(weight).weight()));
    }

}
