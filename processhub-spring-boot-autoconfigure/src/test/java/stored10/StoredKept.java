package stored10;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/** The application that stored the dump of c7e0b2ac. */
@EnableAutoConfiguration
@Import(StoredKept.Feed.class)
public class StoredKept {

    /** The IDs that the source returns. */
    public final Set<String> listed = new CopyOnWriteArraySet<>(Set.of("steady"));

    /** The IDs of the children that have run. */
    public final Set<String> started = ConcurrentHashMap.newKeySet();

    @Bean
    ChildSource feeds() {
        return () -> this.listed.stream().map((id) -> ChildSpec.of(id, Feed.class));
    }

    public interface FeedApi {

        long advance(long items);

    }

    @HubProcess("feed")
    record Feed(State<Long> cursor, StoredKept application) implements ChildProcess<Void>, FeedApi {

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            this.application.started.add(child.key().value());
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public long advance(long items) {
            this.cursor.set(this.cursor.orElse(0L) + items);
            return this.cursor.get();
        }

    }

}
