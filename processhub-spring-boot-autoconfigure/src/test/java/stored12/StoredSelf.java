package stored12;

import io.processhub.HubEntity;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of e7490001. */
@EnableAutoConfiguration
@Import(StoredSelf.Purse.class)
public class StoredSelf {

    public interface PurseApi {

        long add(long cents);

    }

    @HubEntity("purse")
    record Purse(State<Long> cents) implements PurseApi {

        @Override
        public long add(long more) {
            return (more == 0) ? this.cents.orElse(0L) : this.cents.update(0L, (now) -> now + more);
        }

    }

}
