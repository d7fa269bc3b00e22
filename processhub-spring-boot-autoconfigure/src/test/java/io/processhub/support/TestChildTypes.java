package io.processhub.support;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.internal.execution.type.ChildTypes;
import org.jspecify.annotations.Nullable;

/**
 * Child types defined by test code. Tracks which children are running and how many beans
 * were created and destroyed.
 */
public final class TestChildTypes implements ChildTypes {

    private final Map<String, ChildProcess<@Nullable Object>> types = new TreeMap<>();

    private final Map<String, BeanFactory> beans = new TreeMap<>();

    private final Map<String, CompletableFuture<?>> slow = new TreeMap<>();

    private final Map<ChildKey, ChildContext<?>> running = new ConcurrentHashMap<>();

    private final Map<ChildKey, Thread> threads = new ConcurrentHashMap<>();

    private final AtomicInteger destroyed = new AtomicInteger();

    private volatile boolean destroyedInterrupted;

    private final AtomicInteger built = new AtomicInteger();

    private final AtomicBoolean threadFails = new AtomicBoolean();

    public TestChildTypes() {
        with("idle", (child) -> Thread.sleep(Long.MAX_VALUE));
    }

    public TestChildTypes with(String type, ChildProcess<@Nullable Object> work) {
        this.types.put(type, work);
        return this;
    }

    /**
     * Register a type whose beans can be called. The beans must do their work inside
     * {@link #runTracked}.
     */
    public TestChildTypes withBean(String type, BeanFactory beans) {
        this.beans.put(type, beans);
        return with(type, (child) -> {
        });
    }

    /** Count the child as running while the given work executes. */
    public void runTracked(ChildContext<?> child, Work work) throws Exception {
        this.threads.put(child.key(), Thread.currentThread());
        this.running.put(child.key(), child);
        try {
            work.run();
        }
        finally {
            this.threads.remove(child.key());
            this.running.remove(child.key());
        }
    }

    /** Interrupt all running children, which makes the sleeping ones fail. */
    public void failAll() {
        this.threads.values().forEach(Thread::interrupt);
    }

    public interface BeanFactory {

        ChildProcess<@Nullable Object> create(TestChildTypes workers);

    }

    public interface Work {

        void run() throws Exception;

    }

    /** Register a type whose bean creation blocks until the future completes. */
    public TestChildTypes slowToBuild(String type, CompletableFuture<?> ready) {
        this.slow.put(type, ready);
        return with(type, (child) -> Thread.sleep(Long.MAX_VALUE));
    }

    public Map<ChildKey, ChildContext<?>> running() {
        return Map.copyOf(this.running);
    }

    public int built() {
        return this.built.get();
    }

    public int destroyed() {
        return this.destroyed.get();
    }

    /** Return whether any bean was destroyed on a thread with the interrupt flag set. */
    public boolean isDestroyedInterrupted() {
        return this.destroyedInterrupted;
    }

    /** Make the next start throw on the hub's loop, before the child has a thread. */
    public void failNextThread() {
        this.threadFails.set(true);
    }

    @Override
    public boolean isCpuBound(String type) {
        if (this.threadFails.getAndSet(false)) {
            throw new IllegalStateException("no thread");
        }
        return false;
    }

    @Override
    public List<String> names() {
        return new ArrayList<>(this.types.keySet());
    }

    @Override
    public boolean surelyHasState(String type) {
        return this.beans.containsKey(type);
    }

    @Override
    public Json encode(ChildSpec spec) {
        if (!this.types.containsKey(spec.type())) {
            throw new UnknownTypeException(spec.type());
        }
        return Json.NULL;
    }

    @Override
    public Instance create(ChildSpec spec) throws Exception {
        ChildProcess<@Nullable Object> work = this.types.get(spec.type());
        if (work == null) {
            throw new UnknownTypeException(spec.type());
        }
        CompletableFuture<?> ready = this.slow.get(spec.type());
        if (ready != null) {
            ready.get();
        }
        this.built.incrementAndGet();
        BeanFactory bean = this.beans.get(spec.type());
        return new Bean(work, (bean != null) ? bean.create(this) : null);
    }

    /** Wrap a bean for tests that drive its state without a hub. */
    @SuppressWarnings("unchecked")
    public static Instance instanceOf(ChildProcess<?> bean) {
        ChildProcess<@Nullable Object> process = (ChildProcess<@Nullable Object>) bean;
        return new TestChildTypes().new Bean(process, process);
    }

    private final class Bean implements Instance, ChildProcess<@Nullable Object> {

        private final ChildProcess<@Nullable Object> work;

        private final @Nullable ChildProcess<@Nullable Object> bean;

        Bean(ChildProcess<@Nullable Object> work, @Nullable ChildProcess<@Nullable Object> bean) {
            this.work = work;
            this.bean = bean;
        }

        @Override
        public void run(ChildContext<@Nullable Object> child) throws Exception {
            runTracked(child, () -> this.work.run(child));
        }

        @Override
        public Object bean() {
            return (this.bean != null) ? this.bean : this;
        }

        @Override
        public @Nullable Object args() {
            return null;
        }

        @Override
        public void destroy() {
            TestChildTypes.this.destroyed.incrementAndGet();
            TestChildTypes.this.destroyedInterrupted |= Thread.currentThread().isInterrupted();
        }

    }

}
