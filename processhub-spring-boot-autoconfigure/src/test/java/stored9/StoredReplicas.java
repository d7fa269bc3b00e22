package stored9;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of 72989c54. */
@EnableAutoConfiguration
@Import(StoredReplicas.Feed.class)
public class StoredReplicas {

    public interface FeedApi {

        long advance(long items);

    }

    @HubProcess("feed")
    record Feed(State<Long> cursor) implements ChildProcess<Void>, FeedApi {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public long advance(long items) {
            this.cursor.set(this.cursor.orElse(0L) + items);
            return this.cursor.get();
        }

    }

}
