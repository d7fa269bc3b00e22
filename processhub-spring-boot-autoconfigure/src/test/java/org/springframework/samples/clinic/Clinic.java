package org.springframework.samples.clinic;

import java.util.concurrent.atomic.AtomicBoolean;

import io.processhub.HubProcess;
import io.processhub.HubScheduled;
import io.processhub.State;

import org.springframework.context.annotation.Import;
import org.springframework.core.Ordered;

/** The beans of an application whose package begins like Spring's own. */
@Import(Clinic.VisitCounter.class)
public class Clinic {

    public final AtomicBoolean reminded = new AtomicBoolean();

    @HubScheduled(name = "reminders", fixedDelay = "1s")
    void remind() {
        this.reminded.set(true);
    }

    public interface Visits {

        long add();

    }

    @HubProcess(value = "visits", idleTimeout = "10m")
    record VisitCounter(State<Long> count) implements Visits, Ordered {

        @Override
        public long add() {
            return this.count.update(0L, (old) -> old + 1);
        }

        @Override
        public int getOrder() {
            return 0;
        }

    }

}
