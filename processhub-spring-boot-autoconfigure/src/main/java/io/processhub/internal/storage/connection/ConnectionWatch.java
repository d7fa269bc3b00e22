package io.processhub.internal.storage.connection;

/** The hub's watch over the connection of one of the application's transactions. */
public interface ConnectionWatch {

    /** The watch of a connection to an unrelated database. */
    ConnectionWatch NONE = () -> {
    };

    /**
     * If an interrupt has closed the connection, cancel the statement that the server is
     * still executing. Does not block. Must not be called once the commit may have been
     * sent, because a cancellation could expose that commit before it is replicated.
     */
    default void cancelAbandonedStatement() {
    }

    /** Stop watching the connection. Idempotent. */
    void end();

}
