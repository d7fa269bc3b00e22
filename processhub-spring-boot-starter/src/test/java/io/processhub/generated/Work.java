package io.processhub.generated;

import java.io.Serializable;

import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;

/**
 * One request to the application's method.
 *
 * @param millis how long a slow method waits
 */
record Work(String id, Access access, Behavior behavior, long millis) implements Serializable {

    /** The message of the exception that a {@link Behavior#THROWING} method throws. */
    static final String FAILURE = "The first attempt fails";

    /** Return the wait of a repeated attempt, which is never long. */
    long millisOfRetry() {
        return Math.min(this.millis, 500);
    }

}
