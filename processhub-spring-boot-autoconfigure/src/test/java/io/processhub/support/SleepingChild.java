package io.processhub.support;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;

/** A child that sleeps until it is stopped. */
@HubProcess("idle")
public class SleepingChild implements ChildProcess<Void> {

    @Override
    public void run(ChildContext<Void> child) throws InterruptedException {
        child.sleep(Duration.ofDays(1));
    }

}
