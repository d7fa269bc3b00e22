package io.processhub.internal.protocol;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * The information that a member sends in each {@link Message.Hello} in addition to its
 * identity.
 *
 * @param settings the settings that other members compare with their own, by property
 * name
 * @param pause the latest request to pause or resume moves that the member knows, or
 * {@code null} if it is unknown
 * @param hostsRanges unused, but part of the wire format
 * @param startIntervals the time between two starts for each child type that the member
 * limits, or {@code null} if its version is unsupported
 * @param limits its limits of messages, or {@code null} if its version is unsupported
 * @param childReplicas whether its version applies a child's own number of replicas
 * @param movesRoles whether its version takes part in moves of the active role, and
 * accepts {@link Message.ActiveFailures}. Such a version also reports the next field.
 * @param workedTypes the child types that it knows to have worked on any member
 */
public record MemberProfile(Map<String, String> settings, @Nullable MovePause pause, boolean hostsRanges,
        @Nullable Map<String, Duration> startIntervals, LimitMessage.@Nullable Limits limits, boolean childReplicas,
        boolean movesRoles, Set<String> workedTypes) {

    /** The profile of a member that has not sent one. */
    public static final MemberProfile NONE = new MemberProfile(Map.of(), null, false, null, null, true, false,
            Set.of());

    public MemberProfile {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
        startIntervals = (startIntervals != null) ? Collections.unmodifiableMap(new TreeMap<>(startIntervals)) : null;
    }

}
