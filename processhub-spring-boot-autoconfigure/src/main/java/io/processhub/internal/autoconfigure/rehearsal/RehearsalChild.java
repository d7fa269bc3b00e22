package io.processhub.internal.autoconfigure.rehearsal;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.context.annotation.Bean;

/** Defines the rehearsal's child type with a bean method, which no scan can find. */
final class RehearsalChild {

    static final String TYPE = "rehearsal";

    @Bean
    @HubProcess(TYPE)
    Counter counter(State<Amount> state) {
        return new Counter(state);
    }

    interface Api {

        int add(int value);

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
