package com.example.prices;

import java.io.IOException;
import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

@HubProcess("price-feed")
class PriceFeed implements ChildProcess<Void>, Feed {

    private volatile String status = "starting";

    private volatile boolean connected = true;

    public void run(ChildContext<Void> child) throws Exception {
        status = "Incarnation " + child.incarnation() + " on " + child.member();
        while (child.isActive()) {
            if (!connected) {
                throw new IOException("Connection lost");
            }
            child.sleep(Duration.ofMillis(100));
        }
    }

    public String status() {
        return status;
    }

    public void disconnect() {
        connected = false;
    }

}
