package io.processhub.internal.execution.child;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.handover.HandoverType;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.transaction.TransactionOwner;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.EarlyContext;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.logging.LogText;
import io.processhub.internal.support.thread.Threads;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Creates beans in advance for children that are about to migrate to this member. Each
 * bean is created on its own virtual thread, and is either used when the child starts or
 * destroyed. This class is thread-safe; only taking a bean can block.
 */
public final class PrewarmedBeans {

    private static final Logger log = EscapingLogger.of(PrewarmedBeans.class);

    private final ChildTypes types;

    private final StateCodec states;

    private final Consumer<CoordinatorInput> signals;

    private final ExecutionMonitor monitor;

    private final Map<ChildKey, Preparation> preparations = new ConcurrentHashMap<>();

    private volatile boolean closed;

    /**
     * Create an instance without prepared beans.
     * @param signals notified when a bean has been created or its creation has failed
     */
    public PrewarmedBeans(ChildTypes types, StateCodec states, Consumer<CoordinatorInput> signals,
            ExecutionMonitor monitor) {
        this.monitor = monitor;
        this.types = types;
        this.states = states;
        this.signals = signals;
    }

    private record Preparation(ChildSpec spec, CodeOwner owner, CompletableFuture<PreparedBean> bean) {

        Execution enter(String operation) {
            return new Execution(Kind.PREWARMING, this.owner, operation).begin();
        }

    }

    /**
     * A child's bean, created either in advance or on demand.
     *
     * @param spec the spec after all customizers have been applied
     */
    record PreparedBean(ChildSpec spec, ChildTypes.Instance instance) {
    }

    /**
     * Create a bean in the background, destroying any that was prepared for the same
     * child.
     */
    void prepare(ChildSpec spec, @Nullable TransactionalStore database) {
        // The child has no claim yet, so its transactions may last as long as this
        // member.
        CodeOwner owner = new CodeOwner(spec.key(), spec.type(), this.monitor, null,
                (database != null) ? new TransactionOwner(database, () -> !this.closed, () -> null) : null,
                new EarlyContext(spec, null, null));
        Preparation preparation = new Preparation(spec, owner, new CompletableFuture<>());
        discard(this.preparations.put(spec.key(), preparation));
        Threads.virtual("processhub-prepare-" + LogText.inLine(spec.key())).start(() -> build(preparation));
        if (this.closed) {
            close();
        }
    }

    private void build(Preparation preparation) {
        ChildKey key = preparation.spec().key();
        try (Execution _ = preparation.enter("the creation of its bean before a move")) {
            ChildSpec customized = this.types.customize(preparation.spec());
            ChildTypes.Instance instance = this.types.create(customized);
            // Introspect the class now, while the child still runs on its previous
            // member, because that is slow the first time.
            ChildMethods.of(instance.type());
            if (instance.bean() instanceof Handover<?>) {
                this.states.prepare(HandoverType.of(instance.type()).state());
            }
            preparation.bean().complete(new PreparedBean(customized, instance));
            this.signals.accept(new CoordinatorInput.ChildPrepared(key, null));
        }
        catch (Throwable ex) {
            this.preparations.remove(key, preparation);
            preparation.bean().completeExceptionally(ex);
            log.warn("Child {} cannot move to this member because its bean could not be created.", key, ex);
            this.signals.accept(new CoordinatorInput.ChildPrepared(key, FailureText.withRoot(ex)));
        }
    }

    /**
     * Return the bean that was prepared for a child, or create one now.
     * @param onCustomized called once the spec has passed the customizers
     * @throws Exception if the bean cannot be created
     */
    PreparedBean takeOrBuild(ChildSpec spec, Runnable onCustomized) throws Exception {
        PreparedBean prepared = take(spec);
        ChildSpec customized = (prepared != null) ? prepared.spec() : this.types.customize(spec);
        onCustomized.run();
        return (prepared != null) ? prepared : new PreparedBean(customized, this.types.create(customized));
    }

    /**
     * Remove and return the bean that was prepared for a child, waiting if it is still
     * being created.
     * @return the bean, or {@code null} if there is none or it was created for another
     * spec
     * @throws InterruptedException if the child has to stop, in which case the bean is
     * destroyed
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

    /** Destroy the prepared bean of a child whose migration was canceled. */
    void discard(ChildKey key) {
        discard(this.preparations.remove(key));
    }

    private static void discard(@Nullable Preparation preparation) {
        if (preparation != null) {
            preparation.bean()
                .thenAccept((bean) -> Threads.virtual("processhub-discard-" + LogText.inLine(preparation.spec().key()))
                    .start(() -> {
                        try (Execution _ = preparation.enter("its destroy methods")) {
                            destroy(preparation.spec().key(), bean.instance());
                        }
                    }));
        }
    }

    /** Invoke a bean's destroy callbacks, and log any exception. */
    static void destroy(ChildKey key, ChildTypes.Instance instance) {
        try {
            instance.destroy();
        }
        catch (RuntimeException | Error ex) {
            log.warn("Failed to destroy the bean of child {}.", key, ex);
        }
    }

    /** Destroy all prepared beans, including any that are prepared after this call. */
    void close() {
        this.closed = true;
        this.preparations.keySet().forEach(this::discard);
    }

}
