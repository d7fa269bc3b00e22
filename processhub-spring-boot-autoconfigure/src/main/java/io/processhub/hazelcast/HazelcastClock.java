package io.processhub.hazelcast;

import io.processhub.internal.hazelcast.bridge.SteadyClock;

/**
 * A clock for Hazelcast that ignores jumps of the system time. Such a jump could
 * otherwise split the cluster. ProcessHub installs such a clock automatically. If the
 * application uses Hazelcast before Spring starts, select this class with {@code
 * -Dcom.hazelcast.clock.impl=io.processhub.hazelcast.HazelcastClock}.
 */
final class HazelcastClock extends SteadyClock {

    /** Hazelcast calls this constructor by reflection. */
    HazelcastClock() {
    }

}
