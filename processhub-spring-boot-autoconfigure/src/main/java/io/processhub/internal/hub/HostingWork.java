package io.processhub.internal.hub;

import java.util.List;

import io.processhub.internal.child.ChildHost;
import io.processhub.internal.child.ChildThreads;
import io.processhub.internal.entity.AlarmStatus;
import io.processhub.internal.entity.DueWork;
import io.processhub.internal.entity.Entities;
import io.processhub.internal.entity.Reactivation;
import io.processhub.internal.entity.UndefinedTypes;
import io.processhub.internal.message.MessageDelivery;
import io.processhub.internal.message.MessagePoller;
import io.processhub.internal.protocol.Ending;
import io.processhub.internal.range.RangeConversion;
import io.processhub.internal.range.RangeResumer;
import io.processhub.internal.range.RangeStarter;
import io.processhub.internal.store.DurableStateStore;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.type.ChildClient;
import org.jspecify.annotations.Nullable;

/** The periodic work of {@link Hosting}: alarms, messages, ranges and stored states. */
final class HostingWork {

    private final HubSetup setup;

    private final MemberContext member;

    private final ChildHost host;

    private final EntityRequests entityRequests;

    private final StatusOverlayRegistry registry;

    private final ChildClient.Caller calls;

    private final Entities entities;

    private final MessagePoller messages;

    private final StateMaintenance states;

    private final UndefinedTypes undefinedTypes;

    private final HubTimer timer;

    private final DueWork polling;

    HostingWork(HubSetup setup, MemberContext member, ChildThreads threads, EntityRequests entityRequests,
            StatusOverlayRegistry registry, MessageDelivery delivery, ChildClient.Caller calls) {
        this.setup = setup;
        this.member = member;
        this.host = threads.host();
        this.entityRequests = entityRequests;
        this.registry = registry;
        this.calls = calls;
        this.entities = new Entities((key) -> threads.isAlive(key) || member.view().records().find(key).isPresent(),
                (key) -> calls.call(key, Reactivation.ACTIVATE, new Object[0], ChildClient.TIMEOUT),
                member.locator()::pollsFor, member.background(), setup.types(), setup.states());
        this.messages = new MessagePoller(delivery, member.locator()::pollsFor);
        this.states = new StateMaintenance(threads, entityRequests.ranges(), this.host.checkpoints(), setup.types(),
                setup.cluster()::isMerging, new PassivatedEntityLoss(registry, this.host.checkpoints(), setup.types()));
        this.undefinedTypes = new UndefinedTypes(setup.states().store(), setup.states().entities().clock(),
                member.view().records(), () -> member.view().knowsAllNodes() ? member.view().members() : List.of(),
                member.locator()::isUndefined);
        this.timer = new HubTimer(setup.hubId(), "hosting");
        this.polling = new DueWork(member::isReady);
    }

    void start(Runnable statesInDoubt) {
        this.states.open(this.polling);
        this.entities.open(this.polling);
        this.entities.startRetention(this.polling, this.calls);
        pollDatabase(statesInDoubt);
        this.polling.start("search for stored types that no member defines", this.undefinedTypes);
        this.polling.start("resume the entities of stopped ranges", resumer());
        this.timer.add("check the stored states", this.states);
        this.timer.add("fire alarms and passivate entities", this.host.timers());
        if (this.setup.types().names().stream().anyMatch(this.setup.types()::hasState)) {
            this.timer.add("measure the state maps", new MapMeasurement(this.host.checkpoints(),
                    () -> this.member.isReady() && !this.setup.cluster().isMerging()));
        }
        this.timer.add("maintain the ranges", this.entityRequests.ranges());
        this.timer.add("convert the ranges", conversion());
        if (this.host.lease().isRequired()) {
            this.timer.add("start the remaining ranges", starter());
        }
        this.timer.add("report the active entities", this.entityRequests.directory().counts());
    }

    private void pollDatabase(Runnable statesInDoubt) {
        DurableStateStore durable = this.setup.states().store().durable();
        if (durable != null && durable.children() != null) {
            HubView view = this.member.view();
            this.polling.start("compare this member with the database",
                    new DatabaseMaintenance(this.member, this.registry, this.host.checkpoints(),
                            new RegistryComparison(durable, view.records(), this.setup.map(), view::post), () -> {
                                this.states.verifySoon();
                                statesInDoubt.run();
                            }));
        }
        if (this.setup.states().store().database() != null) {
            this.polling.start("poll the stored messages", this.messages);
        }
    }

    private RangeConversion conversion() {
        HubView view = this.member.view();
        return new RangeConversion(this.entityRequests.ranges().rules(), this.host,
                () -> view.quorum().held() && view.knowsAllNodes(),
                (keys) -> this.member.requests().stopUnchecked(keys, Ending.BY_HUB),
                this.entityRequests.reactivation()::request);
    }

    private RangeResumer resumer() {
        return new RangeResumer(
                this.setup.types()
                    .entityTypes(Object.class)
                    .stream()
                    .filter(this.setup.types()::worksUncalled)
                    .toList(),
                this.entityRequests.ranges().rules(), this.setup.states().store().memory(),
                this.member.requests()::activate);
    }

    private RangeStarter starter() {
        HubView view = this.member.view();
        return new RangeStarter(
                this.setup.types().entityTypes(Object.class), view.records(), () -> this.member.isReady()
                        && view.settings().usesRanges() && view.knowsAllNodes() && !view.isRedistributing(),
                this.member.locator()::ownedOf, this.member.requests()::activate);
    }

    void stop() {
        this.polling.close();
        this.timer.close();
        this.states.close();
    }

    StateMaintenance states() {
        return this.states;
    }

    AlarmStatus alarms() {
        return this.entities.alarms().plus(this.host.timers().alarms());
    }

    @Nullable String undefinedTypes() {
        return this.undefinedTypes.problem();
    }

    MessageStore.Backlog backlog() {
        return this.messages.backlog();
    }

}
