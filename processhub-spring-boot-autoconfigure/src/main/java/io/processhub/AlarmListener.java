package io.processhub;

/**
 * Implemented by a child that uses {@link ChildContext#setAlarm an alarm}. The alarm is
 * stored with the child's state, and the hub invokes {@link #onAlarm} at least once and
 * never early. It activates a passivated entity to do so.
 * <p>
 * A recurring timer sets its next alarm when it handles the current one:
 *
 * <pre>
 * public void onAlarm() {
 *     child.setAlarm(clock.instant().plus(Duration.ofHours(1)));
 * }
 * </pre>
 * <p>
 * See {@code docs/reference/alarms.md} for lateness, limits and retries.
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
     * before that write, the alarm is delivered again. If it throws, any alarm that it
     * had set is discarded.
     * @throws Exception if the alarm could not be handled; it is retried after a delay
     * that doubles from one second to one minute
     */
    void onAlarm() throws Exception;

}
