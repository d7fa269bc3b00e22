package stored11;

import java.time.Instant;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of fc203021 under {@code bounded-load}. */
@EnableAutoConfiguration
@Import(StoredRecords.Meter.class)
public class StoredRecords {

    public interface MeterApi {

        long add(long units);

        void addHundredAt(Instant time);

    }

    @HubEntity(value = "meter", idleTimeout = "1h")
    record Meter(State<Long> total, ChildContext<Void> child) implements MeterApi, AlarmListener {

        @Override
        public long add(long units) {
            return this.total.update(0L, (old) -> old + units);
        }

        @Override
        public void addHundredAt(Instant time) {
            this.child.setAlarm(time);
        }

        @Override
        public void onAlarm() {
            add(100);
        }

    }

}
