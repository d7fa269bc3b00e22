package io.processhub.internal.execution.mailbox;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A message that detects deadlocks by following a chain of waiting calls, across members
 * and hubs. A thread that waits for a call sends a probe to the called child. If that
 * child is itself waiting for a call, it forwards the probe to the target of that call.
 * If the probe returns to a sender that is still waiting, the calls on its path are
 * deadlocked.
 * <p>
 * The probe is sent as a call to a reserved method, with its data in the call's context
 * entries.
 *
 * @param hops the calls on the probe's path, starting with the call for which the probe
 * was sent
 */
record DeadlockProbe(List<Hop> hops) {

    static final DeadlockProbe NONE = new DeadlockProbe(List.of());

    /** Reserved method name. The prefix prevents a collision with any Java method. */
    static final String PROBE = "#probe";

    static final String CANCEL = "#cancel";

    /** The context key for the ID of a call that a child has made. */
    static final String CALL_ID = "call-id";

    static final String MESSAGE = "message";

    /** The status of a call at its callee. */
    enum State {

        /** The call is queued in the mailbox. */
        QUEUED,

        /**
         * The caller's member holds the call for the next incarnation, because the
         * current one is stopping.
         */
        HELD,

        /** The call is being executed, or the probe has not reached the callee yet. */
        RUNNING

    }

    record Hop(String callId, String callee, State state) {

    }

    static DeadlockProbe read(Map<String, String> context) {
        List<Hop> hops = new ArrayList<>();
        for (int i = 0; context.containsKey("id" + i); i++) {
            hops.add(new Hop(context.getOrDefault("id" + i, ""), context.getOrDefault("callee" + i, ""),
                    State.valueOf(context.getOrDefault("state" + i, State.RUNNING.name()))));
        }
        return new DeadlockProbe(hops);
    }

    Map<String, String> write() {
        Map<String, String> context = new HashMap<>();
        for (int i = 0; i < this.hops.size(); i++) {
            context.put("id" + i, this.hops.get(i).callId());
            context.put("callee" + i, this.hops.get(i).callee());
            context.put("state" + i, this.hops.get(i).state().name());
        }
        return context;
    }

    DeadlockProbe then(String callId, String callee) {
        List<Hop> longer = new ArrayList<>(this.hops);
        longer.add(new Hop(callId, callee, State.RUNNING));
        return new DeadlockProbe(longer);
    }

    /** Return a copy in which the last call has the given state. */
    DeadlockProbe arrived(State state) {
        List<Hop> changed = new ArrayList<>(this.hops);
        Hop last = changed.removeLast();
        changed.add(new Hop(last.callId(), last.callee(), state));
        return new DeadlockProbe(changed);
    }

    boolean contains(String callId) {
        return this.hops.stream().anyMatch((hop) -> hop.callId().equals(callId));
    }

    /**
     * Return whether the first call of this cycle should fail to break the deadlock.
     * Every waiting thread finds the same cycle and selects the same call, so only one
     * call fails. A call that has already started is never selected.
     */
    boolean failsFirstCall() {
        return this.hops.stream()
            .filter((hop) -> hop.state() != State.RUNNING)
            .max(Comparator.comparing(Hop::callId))
            .equals(Optional.of(this.hops.getFirst()));
    }

    /** Describe this cycle, starting with the callee of its first call. */
    String describeCycle() {
        return this.hops.stream().map(Hop::callee).collect(Collectors.joining(" -> ", "", " -> "))
                + this.hops.getFirst().callee();
    }

}
