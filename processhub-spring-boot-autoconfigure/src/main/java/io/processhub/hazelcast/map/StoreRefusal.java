package io.processhub.hazelcast.map;

import java.io.Serial;

import com.hazelcast.spi.exception.SilentException;

/**
 * The durable store refuses something: as Hazelcast carries it to whoever asked, without
 * logging each of them as an error.
 */
public final class StoreRefusal extends RuntimeException implements SilentException {

    @Serial
    private static final long serialVersionUID = 1L;

    public StoreRefusal(String message) {
        super(message);
    }

}
