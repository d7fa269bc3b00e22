package io.processhub.examples;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

/** The example child of docs/guides/children.md. */
@HubProcess("price-feed")
class PriceFeed implements ChildProcess<PriceFeed.Args> {

    record Args(String symbol, Duration poll) {
    }

    public void run(ChildContext<Args> child) throws Exception {
        while (child.isActive()) {
            System.out.println(child.args().symbol() + " polled by " + child.member());
            child.sleep(child.args().poll());
        }
    }

}
