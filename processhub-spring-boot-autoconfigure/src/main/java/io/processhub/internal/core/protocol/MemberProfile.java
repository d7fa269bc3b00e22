package io.processhub.internal.core.protocol;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

import io.processhub.internal.core.status.ProbationStatus;
import io.processhub.internal.core.status.SourceStatus;
import org.jspecify.annotations.Nullable;

/**
 * The information that a member sends in each {@link Message.Hello} in addition to its
 * identity.
 *
 * @param settings the settings that other members compare with their own, by property
 * name
 * @param pause the latest request to pause or resume moves that the member knows
 * @param startIntervals the time between two starts for each child type that the member
 * limits
 * @param limits its limits of messages
 * @param sources the status of each child source that it polls, by name
 * @param probation why it has not proved itself, or {@code null} if it has or need not
 */
public record MemberProfile(Map<String, String> settings, MovePause pause, Map<String, Duration> startIntervals,
        List<LimitMessage.Limit> limits, Map<String, SourceStatus> sources, @Nullable ProbationStatus probation) {

    /** The profile of a member that has not sent one. */
    public static final MemberProfile NONE = new MemberProfile(Map.of(), MovePause.NONE, Map.of(), List.of(), Map.of(),
            null);

    public MemberProfile {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        startIntervals = Collections.unmodifiableMap(new TreeMap<>(startIntervals));
        sources = Collections.unmodifiableMap(new TreeMap<>(sources));
    }

}
