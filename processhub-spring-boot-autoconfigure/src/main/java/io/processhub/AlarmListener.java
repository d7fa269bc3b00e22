package io.processhub;

/**
 * Implemented by a child that uses {@link ChildContext#setAlarm an alarm}.
 * <p>
 * A change to the alarm is a confirmed write. A failing alarm does not keep its entity
 * active. An entity that was activated only for the alarm is passivated until the retry.
 * The retry delays of {@link #onAlarm} also apply if the entity cannot be activated.
 * Failures are logged at most every 10 s for each type and exception class.
 * <p>
 * A member runs {@code processhub.max-concurrent-alarms} (8) alarms at once, plus one for
 * children that are busy with calls. Calls overtake the alarms that wait. An alarm that
 * has run for 10 s no longer counts, so that hanging alarms do not stop all others.
 * <p>
 * Passivated entities are activated oldest alarm first, and only as fast as their alarms
 * complete. The limit per second, member and type is half of {@code max-active-entities},
 * but at least 100 and at most 1,000. Retries have a separate limit, a quarter of that
 * while they keep failing, so they can be more than a minute apart.
 * <p>
 * The hub polls for the alarms of passivated entities. The cost of a poll depends on the
 * number of due alarms. For entities that are not durable, the hub also scans all states
 * after a membership change, and every 10 s to 5 min depending on how long a scan takes.
 * <p>
 * An alarm is usually up to 0.1 s late for an active child, and up to a second for a
 * passivated entity. A durable alarm that falls due while all members are down fires
 * after they restart.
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
