package io.processhub.internal.core.key;

import java.time.Duration;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.Json;
import io.processhub.Member;
import io.processhub.RestartPolicy;

/**
 * Maps schedules to children. Each schedule is a child type of its own, so that it runs
 * only on members that have its method. The type and the child's ID are both
 * {@code @schedule/name}.
 */
public final class ScheduleKeys {

    public static final String PREFIX = "@schedule/";

    public static final String TAG = "processhub.schedule";

    /** The metadata entry that names the application that declares the schedule. */
    public static final String APPLICATION = "processhub.application";

    /** How long a run may take to end when its member shuts down. */
    private static final Duration SHUTDOWN = Duration.ofSeconds(20);

    private ScheduleKeys() {
    }

    /** Return whether a child type is that of a schedule. */
    public static boolean isSchedule(String type) {
        return type.startsWith(PREFIX);
    }

    /**
     * Return whether a child is a schedule whose application is running, but that no
     * present member declares. It is neither expected to run nor deleted, because a
     * removed schedule cannot be distinguished from one whose members will return.
     */
    public static boolean isDormant(ChildSpec spec, List<Member> members) {
        return isSchedule(spec.type()) && members.stream().noneMatch((member) -> member.knows(spec.type()))
                && members.stream()
                    .anyMatch((member) -> member.application().name().equals(spec.metadata().get(APPLICATION)));
    }

    public static ChildSpec spec(String type, String application) {
        return ChildSpec.of(type, type, Json.NULL)
            .restart(RestartPolicy.DEFAULT)
            .shutdown(SHUTDOWN)
            .tag(TAG)
            .metadata(APPLICATION, application);
    }

}
