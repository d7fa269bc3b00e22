package io.processhub.internal.autoconfigure.rehearsal;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.context.annotation.Bean;

/** Defines the rehearsal's child type with a bean method, which no scan can find. */
final class RehearsalChild {

    private static final String TYPE = "rehearsal";

    private static final String PLAIN_TYPE = "rehearsal-plain";

    /** Every fourth child has a thread and a state. */
    static ChildSpec spec(int number) {
        return (number % 4 == 0) ? ChildSpec.of("child-" + number, TYPE, new Amount(number))
                : ChildSpec.of("child-" + number, PLAIN_TYPE, null);
    }

    @Bean
    @HubProcess(PLAIN_TYPE)
    Echo echo(ChildContext<Void> child) {
        return new Echo(child);
    }

    @Bean
    @HubProcess(TYPE)
    Counter counter(State<Amount> state) {
        return new Counter(state);
    }

    interface Api {

        int add(int value);

    }

    record Echo(ChildContext<Void> child) implements ChildLifecycle, Api {

        @Override
        public int add(int value) {
            return value;
        }

    }

    record Amount(int value) {
    }

    record Counter(State<Amount> state) implements ChildProcess<Amount>, Api {

        @Override
        public void run(ChildContext<Amount> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public int add(int value) {
            return this.state.update(new Amount(0), (total) -> new Amount(total.value() + value)).value();
        }

    }

}
