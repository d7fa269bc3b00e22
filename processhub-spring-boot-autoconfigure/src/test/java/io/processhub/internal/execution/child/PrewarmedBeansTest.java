package io.processhub.internal.execution.child;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.execution.monitor.ExecutionMonitor;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.storage.state.StateCodec;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.support.TestChildTypes;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests beans that are created before a migration. */
@Tag("handover")
class PrewarmedBeansTest {

    private static final ChildSpec SPEC = ChildSpec.of("a", "idle", null);

    private final TestChildTypes workers = new TestChildTypes();

    private final BlockingQueue<CoordinatorInput> signals = new LinkedBlockingQueue<>();

    private final PrewarmedBeans beans = new PrewarmedBeans(this.workers,
            new StateCodec(new JsonStateSerializer(ValueJson.PLAIN), 1000), this.signals::add,
            new ExecutionMonitor(ExecutionSettings.DEFAULT));

    private CoordinatorInput.ChildPrepared awaitPrepared() throws InterruptedException {
        CoordinatorInput signal = this.signals.poll(30, TimeUnit.SECONDS);
        assertThat(signal).isInstanceOf(CoordinatorInput.ChildPrepared.class);
        return (CoordinatorInput.ChildPrepared) signal;
    }

    @Test
    void prewarmedBeanCanBeTakenOnce() throws Exception {
        this.beans.prepare(SPEC, null);
        assertThat(awaitPrepared()).isEqualTo(new CoordinatorInput.ChildPrepared(SPEC.key(), null));
        assertThat(this.workers.built()).isEqualTo(1);
        assertThat(this.beans.take(SPEC)).isNotNull();
        assertThat(this.beans.take(SPEC)).isNull();
        assertThat(this.workers.destroyed()).isZero();
    }

    @Test
    void takeWaitsForBeanInCreation() throws Exception {
        CompletableFuture<Void> ready = new CompletableFuture<>();
        this.workers.slowToBuild("slow", ready);
        ChildSpec slow = ChildSpec.of("a", "slow", null);
        this.beans.prepare(slow, null);
        FutureTask<Object> taken = new FutureTask<>(() -> this.beans.take(slow));
        Thread.startVirtualThread(taken);
        assertThat(taken).isNotDone();
        ready.complete(null);
        assertThat(taken.get(30, TimeUnit.SECONDS)).isNotNull();
    }

    @Test
    void discardedBeanIsDestroyed() throws Exception {
        this.beans.prepare(SPEC, null);
        awaitPrepared();
        this.beans.discard(SPEC.key());
        await().until(() -> this.workers.destroyed() == 1);
        assertThat(this.beans.take(SPEC)).isNull();
        this.beans.discard(ChildKey.of("nobody"));
    }

    @Test
    void aBeanThatWasBuiltForOtherArgumentsIsDestroyed() throws Exception {
        this.beans.prepare(SPEC, null);
        assertThat(this.beans.take(SPEC.tag("other"))).isNull();
        await().until(() -> this.workers.destroyed() == 1);
    }

    @Test
    void replacedBeanIsDestroyed() throws Exception {
        this.beans.prepare(SPEC, null);
        this.beans.prepare(SPEC, null);
        await().until(() -> this.workers.destroyed() == 1);
        assertThat(this.beans.take(SPEC)).isNotNull();
        assertThat(this.workers.built()).isEqualTo(2);
    }

    @Test
    void creationFailureIsReported() throws Exception {
        ChildSpec unknown = ChildSpec.of("a", "unknown", null);
        this.beans.prepare(unknown, null);
        assertThat(awaitPrepared().failure()).contains("UnknownTypeException");
        assertThat(this.beans.take(unknown)).isNull();
    }

    @Test
    void beansAreDestroyedOnAndAfterClose() throws Exception {
        this.beans.prepare(SPEC, null);
        awaitPrepared();
        this.beans.close();
        await().until(() -> this.workers.destroyed() == 1);
        this.beans.prepare(SPEC, null);
        await().until(() -> this.workers.destroyed() == 2);
    }

}
