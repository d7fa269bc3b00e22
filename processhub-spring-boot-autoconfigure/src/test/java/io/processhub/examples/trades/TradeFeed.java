package io.processhub.examples.trades;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;

/** The child that docs/guides/testing.md tests. */
@HubProcess("trade-feed")
class TradeFeed implements ChildProcess<TradeFeed.Args>, Handover<TradeFeed.Position>, MessageReceiver<String> {

    record Args(String symbol, Duration poll) {
    }

    record Position(long trade) {
    }

    private final Exchange exchange;

    private volatile long trade;

    TradeFeed(Exchange exchange) {
        this.exchange = exchange;
    }

    public void run(ChildContext<Args> child) throws Exception {
        while (child.isActive()) {
            this.trade = this.exchange.next(child.args().symbol(), this.trade);
            child.checkpoint(exportState());
            child.sleep(child.args().poll());
        }
    }

    public Position exportState() {
        return new Position(this.trade);
    }

    public void importState(Position position) {
        this.trade = position.trade();
    }

    public Object receive(String question) {
        return this.trade;
    }

}
