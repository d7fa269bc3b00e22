package io.processhub.internal.support.time;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** Waits briefly for conditions that offer no notification. */
public final class Polling {

    private Polling() {
    }

    /** Poll a condition, and return whether it became true before the timeout. */
    public static boolean await(BooleanSupplier condition, Duration longest) throws InterruptedException {
        long end = Time.after(longest);
        while (!condition.getAsBoolean() && !Time.hasPassed(end)) {
            TimeUnit.MILLISECONDS.sleep(5);
        }
        return condition.getAsBoolean();
    }

}
