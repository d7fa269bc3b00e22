package io.processhub.internal.hub;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.protocol.Message.Operate;
import io.processhub.internal.runtime.Cluster;
import io.processhub.internal.runtime.EscapingLogger;
import org.slf4j.Logger;

/**
 * What operators want of a member, whichever they ask: passed on to the one that is
 * meant, and done there. May be used from any thread.
 *
 * @param hubId for the log
 * @param self this member
 * @param members those it sees
 * @param settings what can change of this one
 * @param drain hands over its children
 * @param executor does what others pass on, which may take a moment
 */
record OperatorCommandRouter(String hubId, MemberId self, Supplier<List<Member>> members, Gate gate, Cluster cluster,
        ObjDoubleConsumer<Operate.Operation> local, Executor executor) {

    private static final Logger log = EscapingLogger.of(OperatorCommandRouter.class);

    /** Who asks at the endpoint, while that is carried out. */
    private static final ScopedValue<String> ASKING = ScopedValue.newInstance();

    /** Does what somebody asks for at the endpoint, whose name goes into the log. */
    static <T> T askedBy(String name, Supplier<T> action) {
        return ScopedValue.where(ASKING, name).call(action::get);
    }

    /** Logs what is done because somebody wants it, and who that is. */
    static void note(String hubId, String what) {
        log.info("hub {}: {}, as asked {}", hubId, what,
                ASKING.isBound() ? "at the endpoint by " + ASKING.get() : "by the application");
    }

    /** The same for what applications do all the time. */
    static void noteIfOperator(String hubId, String what) {
        if (ASKING.isBound()) {
            note(hubId, what);
        }
    }

    /**
     * Does it, or passes it on.
     * @param weight share of the children, if that is to change
     * @throws IllegalArgumentException if there is no such member, or no such share
     */
    void fulfil(MemberId member, Operate.Operation operation, double weight) {
        if (member.equals(this.self)) {
            this.local.accept(operation, weight);
        }
        else {
            passOn(member, operation, weight);
        }
        note(this.hubId, operation.name().toLowerCase(Locale.ROOT) + " " + member
                + ((operation == Operate.Operation.WEIGHT) ? ": " + weight : ""));
    }

    private void passOn(MemberId member, Operate.Operation operation, double weight) {
        this.gate.requireOpen();
        Member target = this.members.get()
            .stream()
            .filter((other) -> other.id().equals(member))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException("member: " + member + " (expected: one that is here)"));
        this.cluster.send(target.node(), new Operate(member, operation, target.withWeight(weight).weight()));
    }

    /** Hears what was passed on. */
    void hear(Operate wish) {
        if (wish.member().equals(this.self) && this.gate.isOpen()) {
            log.info("hub {}: an operator has asked another member for this: {}", this.hubId, wish.operation());
            this.executor.execute(() -> this.local.accept(wish.operation(), wish.weight()));
        }
    }

}
