package io.processhub.internal.runtime;

/** Observes the application's database connections. Thread-safe. */
public interface ConnectionPressure {

    /** Return whether a call might now have to wait for a connection. */
    boolean areConnectionsScarce();

}
