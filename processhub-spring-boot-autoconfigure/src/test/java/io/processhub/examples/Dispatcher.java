package io.processhub.examples;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

/** A replicated child that works only while it is the active replica. */
@HubProcess("dispatcher")
abstract class Dispatcher implements ChildProcess<Void> {

    public void run(ChildContext<Void> child) throws Exception {
        child.awaitActiveRole();
        while (child.isActive()) {
            deliver(child.epoch());
            child.sleep(Duration.ofSeconds(1));
        }
    }

    abstract void deliver(long epoch);

}
