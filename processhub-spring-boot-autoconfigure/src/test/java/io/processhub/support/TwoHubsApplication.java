package io.processhub.support;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Hook;
import io.processhub.HookRegistry;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;

import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/** An application with two hubs, {@code prices} and {@code games}. */
@PlainApplication
@Import({ TwoHubsApplication.Feed.class, TwoHubsApplication.Room.class, TwoHubsApplication.InjectedBeans.class,
        TwoHubsApplication.EventRecorder.class })
public class TwoHubsApplication {

    @SuppressWarnings("MutablePublicArray")
    public static final String[] HUBS = { "processhub.hubs.prices.distribution.strategy=bounded-load",
            "processhub.hubs.games.distribution.strategy=consistent-hashing",
            "processhub.hubs.games.redundancy.strategy=replication",
            "processhub.hubs.games.redundancy.replication.model=active-passive" };

    /** Holds the injected beans of each hub. */
    public static final class InjectedBeans {

        public final ProcessHubTemplate prices;

        public final ProcessHubOperations games;

        public final HookRegistry hooksOfGames;

        public final Map<String, ProcessHubTemplate> all;

        InjectedBeans(@Qualifier("prices") ProcessHubTemplate prices, @Qualifier("games") ProcessHubOperations games,
                @Qualifier("games") HookRegistry hooksOfGames, Map<String, ProcessHubTemplate> all) {
            this.prices = prices;
            this.games = games;
            this.hooksOfGames = hooksOfGames;
            this.all = all;
        }

    }

    /** Records the start events that hooks and listeners receive. */
    public static class EventRecorder {

        public final ConcurrentLinkedQueue<String> everywhere = new ConcurrentLinkedQueue<>();

        public final ConcurrentLinkedQueue<String> inPrices = new ConcurrentLinkedQueue<>();

        public final ConcurrentLinkedQueue<String> inGames = new ConcurrentLinkedQueue<>();

        @Bean
        Hook<ProcessHubEvent.ChildStarted> inAllHubs() {
            return Hook.of("all", ProcessHubEvent.ChildStarted.class,
                    (event) -> this.everywhere.add(event.key().value()));
        }

        @Bean
        @Qualifier("prices")
        Hook<ProcessHubEvent.ChildStarted> inOneHub() {
            return Hook.of("one", ProcessHubEvent.ChildStarted.class,
                    (event) -> this.inPrices.add(event.key().value()));
        }

        @EventListener(condition = "event.source == 'games'")
        void on(ProcessHubEvent.ChildStarted event) {
            this.inGames.add(event.key().value());
        }

        public List<String> sorted(ConcurrentLinkedQueue<String> heard) {
            return heard.stream().sorted().toList();
        }

    }

    /** A child type of the {@code prices} hub only. */
    @HubProcess(value = "session", hub = "prices")
    public static class Feed extends SleepingChild {

    }

    /** A child type of the {@code games} hub only, with the same name as {@link Feed}. */
    @HubProcess(value = "session", hub = "games")
    public static class Room implements ChildProcess<Room.Args> {

        public record Args(int seats) {
        }

        @Override
        public void run(ChildContext<Args> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

    }

}
