package io.processhub.internal.child;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.runtime.EscapingLogger;
import io.processhub.internal.runtime.FailureText;
import io.processhub.internal.runtime.LogText;
import io.processhub.internal.runtime.Threads;
import io.processhub.internal.state.HandoverType;
import io.processhub.internal.state.StateBytes;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ChildTypes;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Beans that are built ahead, for children that are about to come here. Each is built on
 * a virtual thread of its own, and either given to the child when it starts or destroyed.
 * Safe for many threads; only those that take one wait.
 */
final class PrewarmedBeans {

    private static final Logger log = EscapingLogger.of(PrewarmedBeans.class);

    private final ChildTypes types;

    private final StateBytes states;

    private final Consumer<CoordinatorInput> signals;

    private final ExecutionMonitor monitor;

    private final Map<ChildKey, Preparation> preparations = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /**
     * Nothing prepared yet.
     * @param signals hears when a bean is built, or why it cannot be
     */
    PrewarmedBeans(ChildTypes types, StateBytes states, Consumer<CoordinatorInput> signals, ExecutionMonitor monitor) {
        this.monitor = monitor;
        this.types = types;
        this.states = states;
        this.signals = signals;
    }

    private record Preparation(ChildSpec spec, CompletableFuture<PreparedBean> bean) {
    }

    /**
     * A bean, mostly one that was built ahead.
     *
     * @param spec as customizers have made it
     */
    record PreparedBean(ChildSpec spec, ChildTypes.Instance instance) {
    }

    /** Builds a bean ahead. One that was built for the child before is destroyed. */
    void prepare(ChildSpec spec) {
        Preparation preparation = new Preparation(spec, new CompletableFuture<>());
        discard(this.preparations.put(spec.key(), preparation));
        Threads.virtual("processhub-prepare-" + LogText.inLine(spec.key())).start(() -> build(preparation));
        if (this.closed) {
            close();
        }
    }

    private void build(Preparation preparation) {
        ChildKey key = preparation.spec().key();
        try (ExecutionMonitor.Watch _ = this.monitor.watch(key, "the creation of its bean before a move")) {
            ChildSpec customized = this.types.customize(preparation.spec());
            ChildTypes.Instance instance = this.types.create(customized);
            // the first look at a class takes long, and the child is not away yet
            ChildMethods.of(instance.type());
            if (instance.process() instanceof Handover<?>) {
                this.states.prepare(HandoverType.of(instance.type()).state());
            }
            preparation.bean().complete(new PreparedBean(customized, instance));
            this.signals.accept(new CoordinatorInput.ChildPrepared(key, null));
        }
        catch (Throwable ex) {
            this.preparations.remove(key, preparation);
            preparation.bean().completeExceptionally(ex);
            log.warn("child {} cannot come here: its bean could not be built", key, ex);
            this.signals.accept(new CoordinatorInput.ChildPrepared(key, FailureText.withRoot(ex)));
        }
    }

    /**
     * The bean that was prepared for a child, or one that is built now.
     * @throws Exception whatever kept the bean from being built
     */
    PreparedBean takeOrBuild(ChildSpec spec) throws Exception {
        PreparedBean prepared = take(spec);
        if (prepared != null) {
            return prepared;
        }
        ChildSpec customized = this.types.customize(spec);
        return new PreparedBean(customized, this.types.create(customized));
    }

    /**
     * Takes the bean that was prepared for a child; null if there is none, or it was
     * built for other arguments. Waits for one that is being built.
     * @throws InterruptedException if the child has to stop; the bean is destroyed
     */
    @Nullable PreparedBean take(ChildSpec spec) throws InterruptedException {
        Preparation preparation = this.preparations.remove(spec.key());
        if (preparation == null || !preparation.spec().equals(spec)) {
            discard(preparation);
            return null;
        }
        try {
            return preparation.bean().get();
        }
        catch (InterruptedException ex) {
            discard(preparation);
            throw ex;
        }
        catch (ExecutionException ex) {
            return null;
        }
    }

    /** The child does not come. */
    void discard(ChildKey key) {
        discard(this.preparations.remove(key));
    }

    private static void discard(@Nullable Preparation preparation) {
        if (preparation != null) {
            preparation.bean()
                .thenAccept((bean) -> Threads.virtual("processhub-discard-" + LogText.inLine(preparation.spec().key()))
                    .start(() -> destroy(preparation.spec().key(), bean.instance())));
        }
    }

    /** Calls the destroy callbacks of a bean, and survives them. */
    static void destroy(ChildKey key, ChildTypes.Instance instance) {
        try {
            instance.destroy();
        }
        catch (RuntimeException | Error ex) {
            log.warn("child {}: its bean could not be destroyed properly", key, ex);
        }
    }

    /** No child comes any more. */
    void close() {
        this.closed = true;
        this.preparations.keySet().forEach(this::discard);
    }

}
