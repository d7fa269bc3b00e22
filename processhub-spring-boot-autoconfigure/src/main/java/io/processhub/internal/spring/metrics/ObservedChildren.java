package io.processhub.internal.spring.metrics;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.function.Supplier;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.Kind;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.execution.mailbox.ChildObserver;
import org.jspecify.annotations.Nullable;

/**
 * Records Micrometer observations for children:
 * <ul>
 * <li>{@code processhub.child.start}, from the request for the bean until it has been
 * created.</li>
 * <li>{@code processhub.child.stop}, from the interrupt until the thread has ended.</li>
 * <li>{@code processhub.message.send}, from a call until its response.</li>
 * <li>{@code processhub.message.handle}, while the child executes a call. It belongs to
 * the caller's trace, even on another member.</li>
 * </ul>
 * Child IDs and method names are high-cardinality values, so they appear in traces but
 * not in meters.
 */
public final class ObservedChildren implements ChildObserver {

    private static final String RECEIVE = "receive";

    private final Supplier<ObservationRegistry> registry;

    /**
     * Create an instance.
     * @param registry supplies the observation registry on first use, so that creating a
     * hub does not force that bean to be created
     */
    public ObservedChildren(Supplier<ObservationRegistry> registry) {
        this.registry = registry;
    }

    @Override
    public @Nullable EndCallback begin(String hubId, LifecycleStep step, ChildSpec spec) {
        String verb = step.name().toLowerCase(Locale.ROOT);
        Observation observation = Observation.createNotStarted("processhub.child." + verb, this.registry.get());
        return begin(observation, verb + " " + spec.type(), hubId, spec.key(), spec.type(),
                step == LifecycleStep.START);
    }

    @Override
    public @Nullable ObservedCall send(String hubId, ChildKey key, String method) {
        if (this.registry.get().isNoop()) {
            return null;
        }
        Map<String, String> carrier = new HashMap<>();
        Observation observation = Observation.createNotStarted("processhub.message.send", () -> {
            SenderContext<Map<String, String>> context = new SenderContext<>(
                    (to, name, value) -> carrier.put(name, value), Kind.CLIENT);
            context.setCarrier(carrier);
            return context;
        }, this.registry.get());
        EndCallback ending = begin(called(observation, method), "call child", hubId, key, null, false);
        return (ending == null) ? null : new ObservedCall(carrier, ending);
    }

    @Override
    public @Nullable EndCallback handle(String hubId, ChildSpec spec, String method, Map<String, String> carried) {
        Observation observation = Observation.createNotStarted("processhub.message.handle", () -> {
            ReceiverContext<Map<String, String>> context = new ReceiverContext<>((from, name) -> carried.get(name),
                    Kind.SERVER);
            context.setCarrier(carried);
            return context;
        }, this.registry.get());
        return begin(called(observation, method), "handle " + spec.type(), hubId, spec.key(), spec.type(), true);
    }

    /**
     * Add the method name, which has the form {@code package.Type#method(…)} for an
     * interface method.
     */
    private static Observation called(Observation observation, String method) {
        return observation.isNoop() ? observation
                : observation.highCardinalityKeyValue("method", method.isEmpty() ? RECEIVE : method);
    }

    /**
     * Start an observation, or return {@code null} if it is a no-op.
     * @param type the child type, or {@code null} to omit the tag
     * @param scoped whether to open a scope, which requires the observation to end on
     * this thread
     */
    private static @Nullable EndCallback begin(Observation observation, String name, String hubId, ChildKey child,
            @Nullable String type, boolean scoped) {
        if (observation.isNoop()) {
            return null;
        }
        observation.contextualName(name)
            .lowCardinalityKeyValue("hub", hubId)
            .highCardinalityKeyValue("child", child.value());
        if (type != null) {
            observation.lowCardinalityKeyValue("type", type);
        }
        observation.start();
        Observation.Scope scope = scoped ? observation.openScope() : Observation.Scope.NOOP;
        return (failure) -> {
            scope.close();
            if (failure != null) {
                observation.error(failure);
            }
            observation.stop();
        };
    }

}
