package stored8;

import java.time.Duration;
import java.util.List;

import io.processhub.HubEntity;
import io.processhub.MessagePostponedException;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of 3044e2e6. */
@EnableAutoConfiguration
@Import(StoredFailures.Tally.class)
public class StoredFailures {

    public interface TallyApi {

        long add(List<Long> more);

        void postpone();

    }

    @HubEntity("tally")
    record Tally(State<Long> sum) implements TallyApi {
        @Override
        public long add(List<Long> more) {
            return this.sum.update(0L, (old) -> more.stream().reduce(old, Long::sum));
        }

        @Override
        public void postpone() {
            throw new MessagePostponedException(Duration.ofHours(5));
        }
    }

}
