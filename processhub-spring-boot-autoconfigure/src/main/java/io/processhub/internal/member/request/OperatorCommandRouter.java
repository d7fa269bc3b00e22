package io.processhub.internal.member.request;

import java.util.List;
import java.util.Locale;
import java.util.concurrent.Executor;
import java.util.function.ObjDoubleConsumer;
import java.util.function.Supplier;

import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message.Operate;
import io.processhub.internal.member.view.RequestGate;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * Routes an operator command to the member that it targets, and logs who requested it.
 * Thread-safe.
 */
public final class OperatorCommandRouter {

    private static final Logger log = EscapingLogger.of(OperatorCommandRouter.class);

    private final String hubId;

    private final MemberId self;

    private final Supplier<List<Member>> members;

    private final RequestGate gate;

    private final Cluster cluster;

    private final ObjDoubleConsumer<Operate.Operation> local;

    private final Executor executor;

    /**
     * Create an instance.
     * @param members supplies the current members
     * @param local executes a command on this member
     * @param executor runs commands received from other members, which may block briefly
     */
    public OperatorCommandRouter(String hubId, MemberId self, Supplier<List<Member>> members, RequestGate gate,
            Cluster cluster, ObjDoubleConsumer<Operate.Operation> local, Executor executor) {
        this.hubId = hubId;
        this.self = self;
        this.members = members;
        this.gate = gate;
        this.cluster = cluster;
        this.local = local;
        this.executor = executor;
    }

    /** Log an action and who requested it. */
    public static void logRequest(String hubId, String what) {
        log.info("Hub {}: Request to {} from {}", hubId, what,
                Requester.current().map(Requester::operator).map("endpoint user "::concat).orElse("the application"));
    }

    /**
     * Log an action only if an operator requested it. Used for actions that applications
     * perform routinely, such as starting a child.
     */
    static void logOperatorRequest(String hubId, String what) {
        if (Requester.current().map(Requester::operator).isPresent()) {
            logRequest(hubId, what);
        }
    }

    /**
     * Execute a command on this member, or forward it to its target.
     * @param weight the new weight, used only by a weight change
     * @throws IllegalArgumentException if the member is unknown or the weight is invalid
     */
    public void execute(MemberId member, Operate.Operation operation, double weight) {
        if (member.equals(this.self)) {
            this.local.accept(operation, weight);
        }
        else {
            forward(member, operation, weight);
        }
        logRequest(this.hubId, (operation == Operate.Operation.WEIGHT) ? "set the weight of " + member + " to " + weight
                : operation.name().toLowerCase(Locale.ROOT) + " " + member);
    }

    private void forward(MemberId member, Operate.Operation operation, double weight) {
        this.gate.requireOpen();
        Member target = this.members.get()
            .stream()
            .filter((other) -> other.id().equals(member))
            .findFirst()
            .orElseThrow(() -> new IllegalArgumentException(
                    "Member '" + member + "' is not in the hub. Specify the ID of a current member."));
        this.cluster.send(target.node(), new Operate(member, operation, target.withWeight(weight).weight()));
    }

    /** Handle a command forwarded by another member. */
    public void receive(Operate request) {
        if (request.member().equals(this.self) && this.gate.isOpen()) {
            log.info("Hub {}: Executing operator command {}, forwarded by another member", this.hubId,
                    request.operation());
            this.executor.execute(() -> this.local.accept(request.operation(), request.weight()));
        }
    }

}
