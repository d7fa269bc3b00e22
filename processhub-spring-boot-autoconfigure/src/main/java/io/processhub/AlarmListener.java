package io.processhub;

/**
 * Implemented by a child that uses {@link ChildContext#setAlarm an alarm}.
 */
@FunctionalInterface
public interface AlarmListener {

    /**
     * Handle the child's alarm. The method runs like a call, in order with the child's
     * other calls, at or after the alarm time.
     * <p>
     * When it returns, the hub clears the alarm, unless the method has set a new one, and
     * writes that change together with any state that the method has
     * {@linkplain ChildContext#save saved}. If the method throws, or the member dies
     * before that write, the alarm is delivered again.
     * @throws Exception if the alarm could not be handled; it is retried after a delay
     * that doubles from one second to one minute
     */
    void onAlarm() throws Exception;

}
