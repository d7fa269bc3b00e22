package io.processhub.hazelcast.map;

import java.io.Serial;

import com.hazelcast.spi.exception.SilentException;

/**
 * Thrown if the durable store rejects an operation. Hazelcast passes it to the caller
 * without logging an error.
 */
public final class StoreRefusal extends RuntimeException implements SilentException {

    @Serial
    private static final long serialVersionUID = 1L;

    public StoreRefusal(String message) {
        super(message);
    }

}
