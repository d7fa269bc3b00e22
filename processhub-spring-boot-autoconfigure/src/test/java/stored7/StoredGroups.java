package stored7;

import io.processhub.HubEntity;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of 1193e669. */
@EnableAutoConfiguration
@Import(StoredGroups.Tally.class)
public class StoredGroups {

    public interface TallyApi {

        long add(long more);

    }

    @HubEntity("tally")
    record Tally(State<Long> sum) implements TallyApi {
        @Override
        public long add(long more) {
            return this.sum.update(0L, (old) -> old + more);
        }
    }

}
