package io.processhub.sample;

/** Operations that any member can call on a monitor, wherever the monitor runs. */
public interface MonitorApi {

    /**
     * Suspend checks until {@link #resume()} is called, even across a move or a crash.
     */
    void pause();

    /** Resume checks, starting with an immediate one. */
    void resume();

    /** Return the current results, which may be newer than the last checkpoint. */
    History history();

}
