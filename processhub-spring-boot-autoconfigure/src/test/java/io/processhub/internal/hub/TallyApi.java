package io.processhub.internal.hub;

/** The client interface of {@link Tally}. */
interface TallyApi {

    /** Increment and return the count. */
    long count();

    /** Checkpoint and return the count. */
    long keep();

    /**
     * Try to checkpoint a state of the given size, and return the error message if that
     * fails.
     */
    String keepLarge(int bytes);

    String keepUnserialisable();

    long value();

}
