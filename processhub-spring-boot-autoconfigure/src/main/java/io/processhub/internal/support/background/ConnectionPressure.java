package io.processhub.internal.support.background;

import java.util.List;

/** Observes the application's database connections. Thread-safe. */
public interface ConnectionPressure {

    /** Return whether a call might now have to wait for a connection. */
    boolean areConnectionsScarce();

    /**
     * Return whether more background work of a type would only wait for its share of the
     * connections.
     * @param urgent whether the work is a message for which its limit reserves places
     */
    default boolean isShareExhausted(String type, boolean urgent) {
        return false;
    }

    /** Return whether a type's share holds up its work, also between two retries. */
    default boolean lacksConnections(String type) {
        return false;
    }

    /** Combine the observers of several pools. */
    static ConnectionPressure of(List<ConnectionPressure> pools) {
        return new ConnectionPressure() {

            @Override
            public boolean areConnectionsScarce() {
                return pools.stream().anyMatch(ConnectionPressure::areConnectionsScarce);
            }

            @Override
            public boolean isShareExhausted(String type, boolean urgent) {
                return pools.stream().anyMatch((pool) -> pool.isShareExhausted(type, urgent));
            }

            @Override
            public boolean lacksConnections(String type) {
                return pools.stream().anyMatch((pool) -> pool.lacksConnections(type));
            }

        };
    }

}
