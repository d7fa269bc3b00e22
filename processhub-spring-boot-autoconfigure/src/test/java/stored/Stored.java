package stored;

import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.PlainApplication;
import io.processhub.State;
import org.jspecify.annotations.Nullable;

import org.springframework.context.annotation.Import;

/**
 * The application that stored {@code durable-h2-932fd9df.sql}, with each type in both
 * styles. The names of its interfaces are part of the stored idempotency keys.
 */
public final class Stored {

    private Stored() {
    }

    @PlainApplication
    public static class Application {

        public final AtomicInteger dailyRuns = new AtomicInteger();

        @HubScheduled(name = "daily", fixedRate = "24h")
        public void daily() {
            this.dailyRuns.incrementAndGet();
        }

    }

    record Amount(long value) {
    }

    public interface WalletApi {

        long add(long cents);

        @Nullable Instant reminder();

    }

    public interface CounterApi {

        long next();

    }

    @Import({ HandoverWallet.class, HandoverCounter.class })
    public static class WithHandover {

    }

    @Import({ StateWallet.class, StateCounter.class })
    public static class WithState {

    }

    abstract static class Saving implements Handover<Amount> {

        final ChildContext<Void> child;

        private long value;

        Saving(ChildContext<Void> child) {
            this.child = child;
        }

        public long add(long cents) {
            this.value += cents;
            this.child.save(exportState());
            return this.value;
        }

        @Override
        public Amount exportState() {
            return new Amount(this.value);
        }

        @Override
        public void importState(Amount state) {
            this.value = state.value();
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "10m")
    static class HandoverWallet extends Saving implements WalletApi, AlarmListener {

        HandoverWallet(ChildContext<Void> child) {
            super(child);
        }

        @Override
        public @Nullable Instant reminder() {
            return this.child.alarm().orElse(null);
        }

        @Override
        public void onAlarm() {
            add(1000);
        }

    }

    @HubProcess("counter")
    static class HandoverCounter extends Saving implements CounterApi {

        HandoverCounter(ChildContext<Void> child) {
            super(child);
        }

        @Override
        public long next() {
            return add(1);
        }

    }

    @HubProcess(value = "wallet", idleTimeout = "10m")
    record StateWallet(ChildContext<Void> child, State<Amount> state) implements WalletApi, AlarmListener {

        @Override
        public long add(long cents) {
            return this.state.update(new Amount(0), (old) -> new Amount(old.value() + cents)).value();
        }

        @Override
        public @Nullable Instant reminder() {
            return this.child.alarm().orElse(null);
        }

        @Override
        public void onAlarm() {
            add(1000);
        }

    }

    @HubProcess("counter")
    record StateCounter(State<Amount> state) implements CounterApi {

        @Override
        public long next() {
            return this.state.update(new Amount(0), (old) -> new Amount(old.value() + 1)).value();
        }

    }

}
