package io.processhub.support;

/** The client interface of {@link Tally}. */
public interface TallyApi {

    /** Increment and return the count. */
    long count();

    /** Checkpoint and return the count. */
    long checkpoint();

    /**
     * Try to checkpoint a state of the given size, and return the error message if that
     * fails.
     */
    String checkpointLarge(int bytes);

    String checkpointUnserializable();

    long value();

}
