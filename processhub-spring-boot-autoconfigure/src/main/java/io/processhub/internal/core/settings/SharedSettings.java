package io.processhub.internal.core.settings;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.internal.core.placement.OwnerStrategies;
import io.processhub.internal.core.protocol.LimitMessage;

/**
 * The settings that must be the same on all members, as this member reports them to the
 * others.
 *
 * @param values the values by property name
 * @param reader creates the strategies that another member's values specify; throws a
 * runtime exception, such as {@link IllegalArgumentException}, if they are not available
 * on this member
 * @param startIntervals the time between two starts for each child type with a start
 * limit
 * @param messageLimits the limits of stored messages
 */
public record SharedSettings(Map<String, String> values, Function<Map<String, String>, OwnerStrategies> reader,
        Map<String, Duration> startIntervals, List<LimitMessage.Limit> messageLimits) {

    /** The settings of a member that reports none. */
    public static final SharedSettings NONE = new SharedSettings(Map.of(), (values) -> {
        throw new IllegalArgumentException("this member has no shared settings, so it cannot apply " + values);
    });

    public SharedSettings {
        values = Map.copyOf(values);
        startIntervals = Map.copyOf(startIntervals);
    }

    public SharedSettings(Map<String, String> values, Function<Map<String, String>, OwnerStrategies> reader) {
        this(values, reader, Map.of(), List.of());
    }

    public SharedSettings withLimits(Map<String, Duration> intervals, List<LimitMessage.Limit> messages) {
        return new SharedSettings(this.values, this.reader, intervals, messages);
    }

}
