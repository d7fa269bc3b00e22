package stored11;

import io.processhub.Handover;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;

/** The application that stored the dump of fc203021, with either kind of desk. */
@EnableAutoConfiguration
@Import(StoredOwner.Till.class)
public class StoredOwner {

    public interface TillApi {

        long sell(long cents);

    }

    public interface DeskApi {

        long order(long items);

    }

    @HubEntity("till")
    static class Till implements TillApi {

        private final JdbcTemplate jdbc;

        Till(JdbcTemplate jdbc) {
            this.jdbc = jdbc;
        }

        @Override
        @Transactional
        public long sell(long cents) {
            this.jdbc.update("insert into sale values (?)", cents);
            return this.jdbc.queryForList("select cents from sale", Long.class)
                .stream()
                .mapToLong(Long::longValue)
                .sum();
        }

    }

    @HubProcess("desk")
    public static class HandoverDesk implements DeskApi, Handover<Long> {

        private long total;

        @Override
        public long order(long items) {
            this.total += items;
            return this.total;
        }

        @Override
        public Long exportState() {
            return this.total;
        }

        @Override
        public void importState(Long state) {
            this.total = state;
        }

    }

    @HubProcess("desk")
    public record StateDesk(State<Long> total) implements DeskApi {

        @Override
        public long order(long items) {
            return this.total.update(0L, (old) -> old + items);
        }

    }

}
