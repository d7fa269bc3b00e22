package io.processhub.sample;

/** What a monitor can be told, wherever it runs. */
public interface Pausable {

    /** Calls nothing until {@link #resume()}, also after a move or a crash. */
    void pause();

    /** Calls at once, and goes on. */
    void resume();

}
