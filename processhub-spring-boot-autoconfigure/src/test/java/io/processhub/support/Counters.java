package io.processhub.support;

import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.State;

import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.annotation.Import;

/** Applications with counters, as an entity and as an ordinary child. */
public final class Counters {

    private Counters() {
    }

    public interface CounterApi {

        int add(int amount);

    }

    abstract static class Counter implements CounterApi {

        private final State<Integer> count;

        Counter(State<Integer> count) {
            this.count = count;
        }

        @Override
        public int add(int amount) {
            int sum = this.count.orElse(0) + amount;
            this.count.set(sum);
            return sum;
        }

    }

    @HubProcess(value = "counter", idleTimeout = "10m")
    static class CounterEntity extends Counter {

        CounterEntity(State<Integer> count) {
            super(count);
        }

    }

    @HubProcess("meter")
    static class CounterChild extends Counter {

        CounterChild(State<Integer> count) {
            super(count);
        }

    }

    @PlainApplication
    @ImportAutoConfiguration(SslAutoConfiguration.class)
    @Import({ CounterEntity.class, CounterChild.class, TestApplications.Database.class })
    public static class Worker {

    }

    /** An application without child types. */
    @PlainApplication
    @Import(TestApplications.Database.class)
    public static class Web {

    }

}
