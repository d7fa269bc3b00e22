package io.processhub.examples;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.Scope;
import io.processhub.StartOptions;
import io.processhub.examples.PriceFeed.Args;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.context.event.EventListener;

/** Examples of calling a hub and listening to its events. */
class Calls {

    private static final Logger log = LoggerFactory.getLogger(Calls.class);

    void first(ProcessHubTemplate hub) {
        hub.start(ChildSpec.of("EUR/USD", PriceFeed.class, new Args("EURUSD", Duration.ofSeconds(1)))).join().orThrow();
    }

    void startAndStop(ProcessHubTemplate hub, List<ChildSpec> specs) {
        hub.start(ChildSpec.of("EUR/USD", PriceFeed.class, new Args("EURUSD", Duration.ofMillis(250))).tag("fx"))
            .join()
            .orThrow();
        hub.startAll(specs, StartOptions.defaults().checkExisting(false).timeout(Duration.ofSeconds(30)));
        hub.stop("EUR/USD");
    }

    void change(ProcessHubTemplate hub) {
        hub.update(ChildSpec.of("EUR/USD", PriceFeed.class, new Args("EURUSD", Duration.ofSeconds(5))).tag("fx"));
    }

    void find(ProcessHubTemplate hub) {
        hub.find("EUR/USD");
        hub.withTag("fx");
        hub.children(Scope.LOCAL);
        hub.activeReplica("EUR/USD");
    }

    void call(ProcessHubTemplate hub) {
        hub.client(PriceFeedApi.class, "EUR/USD").latest();
        hub.ask("EUR/USD", new Subscribe("desk-7"), Ticket.class);
        hub.tell("EUR/USD", new Refresh());
        hub.askAll("EUR/USD", new Subscribe("desk-7"), Ticket.class);
    }

    @EventListener
    void on(ProcessHubEvent.ChildTakenOver event) {
        log.info("Took over child {} with epoch {}", event.key(), event.epoch());
    }

    interface PriceFeedApi {

        double latest();

    }

    record Subscribe(String desk) {
    }

    record Refresh() {
    }

    record Ticket(int number) {
    }

}
