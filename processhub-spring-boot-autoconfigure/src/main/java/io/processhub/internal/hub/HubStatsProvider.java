package io.processhub.internal.hub;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;

import io.processhub.LoadSampling;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.child.LeaseEnd;
import io.processhub.internal.coordination.HubCoordinator;
import io.processhub.internal.registry.RegistryView;
import org.jspecify.annotations.Nullable;

/**
 * How a hub fares: its vitals for people, and how busy it is for the other members, if
 * the distribution strategy asks for that. Vitals may be asked from any thread.
 */
final class HubStatsProvider {

    private final String hubId;

    private final HubCoordinator coordinator;

    private final RegistryView view;

    private final ChildThreads threads;

    private final HubLoop loop;

    private final LeaseEnd lease;

    private final boolean arbitrated;

    private final Supplier<@Nullable LoadSampling> sampling;

    private @Nullable LoadMeter meter;

    /**
     * How a hub fares that has not started yet.
     * @param arbitrated whether an arbiter says who votes
     * @param sampling how to measure the load of this member; answers null if nobody asks
     * for it
     */
    HubStatsProvider(String hubId, HubCoordinator coordinator, RegistryView view, ChildThreads threads, HubLoop loop,
            LeaseEnd lease, boolean arbitrated, Supplier<@Nullable LoadSampling> sampling) {
        this.hubId = hubId;
        this.coordinator = coordinator;
        this.view = view;
        this.threads = threads;
        this.loop = loop;
        this.lease = lease;
        this.arbitrated = arbitrated;
        this.sampling = sampling;
    }

    Vitals vitals() {
        Map<String, Integer> stalled = new LinkedHashMap<>();
        this.coordinator.stalledChildren().forEach((step, count) -> stalled.put(step.id(), count));
        return new Vitals(this.loop.lag(), this.lease.remaining(), this.coordinator.registry().synchronizer().repairs(),
                this.coordinator.arbiterTrouble(), this.arbitrated, stalled);
    }

    /** Begins to measure the load of this member, if the others want to know it. */
    void measure() {
        LoadSampling asked = this.sampling.get();
        if (asked != null) {
            this.meter = new LoadMeter(this.hubId, asked, this::shareOfChildren, this.loop::post);
        }
    }

    /** Children here, compared with the other members: 0.5 if as many as its share. */
    private double shareOfChildren() {
        double share = (double) this.view.size() / this.coordinator.members().size();
        return (share == 0) ? 0 : this.threads.alive().size() / (2 * share);
    }

    void close() {
        if (this.meter != null) {
            this.meter.close();
        }
    }

}
