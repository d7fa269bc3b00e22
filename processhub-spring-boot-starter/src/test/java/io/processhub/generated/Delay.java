package io.processhub.generated;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** Something that takes long throughout a run, once the first members have started. */
enum Delay {

    DATABASE_50MS, DATABASE_300MS, DATABASE_600MS, DATABASE_1200MS, DATABASE_2000MS,

    NETWORK_50MS, NETWORK_300MS, NETWORK_600MS, NETWORK_1200MS, NETWORK_2000MS,

    CALLS_1100MS, CALLS_2500MS;

    enum Of {

        /** Each response of the database. */
        DATABASE,

        /** A round trip between members. */
        NETWORK,

        /** Each slow method, and each call that keeps an entity busy. */
        CALLS;

        List<Delay> choices() {
            return Stream.of(Delay.values()).filter((delay) -> delay.name().startsWith(name())).toList();
        }

    }

    Duration duration() {
        return Duration.ofMillis(Long.parseLong(name().replaceAll("\\D", "")));
    }

}
