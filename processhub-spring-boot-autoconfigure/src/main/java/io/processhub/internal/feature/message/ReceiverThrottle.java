package io.processhub.internal.feature.message;

import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.support.time.Time;

/**
 * Admits one log message for each receiver every ten seconds. An outage can affect every
 * receiver, so their number is limited too. Thread-safe.
 */
final class ReceiverThrottle {

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    private static final int MAX_RECEIVERS = 20;

    private final Set<ChildKey> receivers = new HashSet<>();

    private long intervalEnd = Time.nanos();

    synchronized boolean admit(ChildKey receiver) {
        if (Time.hasPassed(this.intervalEnd)) {
            this.intervalEnd = Time.after(INTERVAL);
            this.receivers.clear();
        }
        return this.receivers.size() < MAX_RECEIVERS && this.receivers.add(receiver);
    }

}
