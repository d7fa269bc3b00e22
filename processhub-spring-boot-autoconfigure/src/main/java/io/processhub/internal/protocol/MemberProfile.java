package io.processhub.internal.protocol;

import java.util.Collections;
import java.util.Map;
import java.util.TreeMap;

import org.jspecify.annotations.Nullable;

/**
 * What a member says with each hello besides who it is.
 *
 * @param settings those that others compare with their own, by the names of their
 * properties
 * @param pause the latest wish that it has heard of; null of an earlier version
 */
public record MemberProfile(Map<String, String> settings, @Nullable MovePause pause) {

    /** Of a member that says nothing of itself. */
    public static final MemberProfile NONE = new MemberProfile(Map.of(), null);

    public MemberProfile {
        settings = Collections.unmodifiableMap(new TreeMap<>(settings));
    }

}
