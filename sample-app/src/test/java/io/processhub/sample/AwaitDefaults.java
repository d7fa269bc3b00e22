package io.processhub.sample;

import java.time.Duration;

import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;

/** Awaitility defaults, with a timeout that is generous enough for busy machines. */
public final class AwaitDefaults {

    private AwaitDefaults() {
    }

    public static ConditionFactory await() {
        return Awaitility.await().atMost(Duration.ofSeconds(120)).pollInterval(Duration.ofMillis(100));
    }

}
