package io.processhub.generated;

import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** Something that happens to the cluster while the features run. */
enum Event {

    JOIN(0, Run::join),

    LEAVE(0, (run) -> run.members().leave(run.retireOldest())),

    DRAIN(0, (run) -> {
        run.onOldest(Client.run((hub) -> hub.drain().orTimeout(2, TimeUnit.MINUTES).join()));
        run.onOldest(Client.run((hub) -> hub.stopHub().join()));
        run.onOldest(Client.run((hub) -> hub.startHub().join()));
    }),

    LONG_SNAPSHOT(0, (run) -> run.database().holdSnapshot()),

    /** A crash as the test kit simulates it, unless the members have their own JVMs. */
    KILL(15, (run) -> run.members().kill(run.retireOldest())),

    SIGKILL(15, (run) -> run.members().kill(run.retireOldest())),

    /** Outlasts the default silence timeout, so that the member is evicted. */
    PAUSE(30, (run) -> {
        run.jvms().freeze(run.oldest(), Duration.ofSeconds(18));
        run.jvms().awaitConnected();
    }),

    PARTITION(30, (run) -> {
        run.members().isolate(run.oldest());
        Thread.sleep(run.random(12_000));
        run.members().heal();
    }),

    /** The server ends all sessions repeatedly, some of them during a commit. */
    LOST_CONNECTIONS(30, (run) -> {
        for (int i = 0; i < 10; i++) {
            run.database().terminateSessions();
            Thread.sleep(run.random(600));
        }
    }),

    DATABASE_CRASH(30, (run) -> run.database().crash(Duration.ofMillis(run.random(5000)))),

    SWITCHOVER(30, (run) -> run.database().switchOver());

    interface Action {

        void apply(Run run) throws Exception;

    }

    /** How long the manual allows work to be delayed afterwards, including retries. */
    final Duration recovery;

    final Action action;

    Event(int recoverySeconds, Action action) {
        this.recovery = Duration.ofSeconds(recoverySeconds);
        this.action = action;
    }

    boolean isDisruptive() {
        return this.recovery.isPositive();
    }

    /** Return whether a seed may combine this event with the magnitudes of a plan. */
    boolean suits(Plan plan) {
        return switch (this) {
            case LONG_SNAPSHOT, LOST_CONNECTIONS, DATABASE_CRASH, SWITCHOVER -> true;
            // The harnesses wait for Hazelcast's migrations, and for a start, only for a
            // minute.
            case LEAVE, DRAIN, KILL, SIGKILL -> plan.delay(Delay.Of.NETWORK).toMillis() <= 300;
            case JOIN, PAUSE, PARTITION -> plan.latency().toMillis() <= 300;
        };
    }

    boolean removesMember() {
        return this == LEAVE || this == KILL || this == SIGKILL;
    }

    boolean needsSecondMember() {
        return this == DRAIN || this == PAUSE || this == PARTITION;
    }

    boolean needsJvms() {
        return this == SIGKILL || this == PAUSE;
    }

}
