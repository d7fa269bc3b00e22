package io.processhub.internal.child;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.hub.Workers;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.state.StateBytes;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests beans that are created before a migration. */
class PrewarmedBeansTest {

    private static final ChildSpec SPEC = ChildSpec.of("a", "idle", null);

    private final Workers workers = new Workers();

    private final BlockingQueue<CoordinatorInput> signals = new LinkedBlockingQueue<>();

    private final PrewarmedBeans preparations = new PrewarmedBeans(this.workers,
            new StateBytes(new JsonStateSerializer(), 1000), this.signals::add,
            new ExecutionMonitor(ExecutionSettings.DEFAULT));

    private CoordinatorInput.ChildPrepared heard() throws InterruptedException {
        CoordinatorInput signal = this.signals.poll(30, TimeUnit.SECONDS);
        assertThat(signal).isInstanceOf(CoordinatorInput.ChildPrepared.class);
        return (CoordinatorInput.ChildPrepared) signal;
    }

    @Test
    void prewarmedBeanCanBeTakenOnce() throws Exception {
        this.preparations.prepare(SPEC);
        assertThat(heard()).isEqualTo(new CoordinatorInput.ChildPrepared(SPEC.key(), null));
        assertThat(this.workers.built()).isEqualTo(1);
        assertThat(this.preparations.take(SPEC)).isNotNull();
        assertThat(this.preparations.take(SPEC)).isNull();
        assertThat(this.workers.destroyed()).isZero();
    }

    @Test
    void takeWaitsForBeanInCreation() throws Exception {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        this.workers.slowToBuild("slow", ready);
        ChildSpec slow = ChildSpec.of("a", "slow", null);
        this.preparations.prepare(slow);
        CompletableFuture<Object> taken = new CompletableFuture<>();
        Thread.startVirtualThread(() -> {
            try {
                taken.complete(this.preparations.take(slow));
            }
            catch (InterruptedException ex) {
                taken.completeExceptionally(ex);
            }
        });
        assertThat(taken).isNotDone();
        ready.complete(null);
        assertThat(taken.get(30, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void discardedBeanIsDestroyed() throws Exception {
        this.preparations.prepare(SPEC);
        heard();
        this.preparations.discard(SPEC.key());
        await().until(() -> this.workers.destroyed() == 1);
        assertThat(this.preparations.take(SPEC)).isNull();
        this.preparations.discard(ChildKey.of("nobody"));
    }

    @Test
    void aBeanThatWasBuiltForOtherArgumentsIsDestroyed() throws Exception {
        this.preparations.prepare(SPEC);
        assertThat(this.preparations.take(SPEC.tag("other"))).isNull();
        await().until(() -> this.workers.destroyed() == 1);
    }

    @Test
    void replacedBeanIsDestroyed() throws Exception {
        this.preparations.prepare(SPEC);
        this.preparations.prepare(SPEC);
        await().until(() -> this.workers.destroyed() == 1);
        assertThat(this.preparations.take(SPEC)).isNotNull();
        assertThat(this.workers.built()).isEqualTo(2);
    }

    @Test
    void creationFailureIsReported() throws Exception {
        ChildSpec unknown = ChildSpec.of("a", "unknown", null);
        this.preparations.prepare(unknown);
        assertThat(heard().failure()).contains("UnknownTypeException");
        assertThat(this.preparations.take(unknown)).isNull();
    }

    @Test
    void beansAreDestroyedOnAndAfterClose() throws Exception {
        this.preparations.prepare(SPEC);
        heard();
        this.preparations.close();
        await().until(() -> this.workers.destroyed() == 1);
        this.preparations.prepare(SPEC);
        await().until(() -> this.workers.destroyed() == 2);
    }

}
