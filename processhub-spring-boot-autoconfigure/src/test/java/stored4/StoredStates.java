package stored4;

import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dumps of c429e318 and c212cecf. */
@EnableAutoConfiguration
@Import({ StoredStates.Wallet.class, StoredStates.Counter.class })
public class StoredStates {

    public static class Refused extends RuntimeException {

    }

    public interface WalletApi {

        long add(long cents) throws Refused;

    }

    public interface CounterApi {

        long next();

    }

    record Amount(long value) {
    }

    @HubProcess(value = "wallet", idleTimeout = "10m")
    record Wallet(State<Amount> state) implements WalletApi {
        @Override
        public long add(long cents) {
            if (cents < 0) {
                throw new Refused();
            }
            return this.state.update(new Amount(0), (old) -> new Amount(old.value() + cents)).value();
        }
    }

    @HubProcess("counter")
    record Counter(State<Long> count) implements CounterApi {
        @Override
        public long next() {
            return this.count.update(0L, (old) -> old + 1);
        }
    }

}
