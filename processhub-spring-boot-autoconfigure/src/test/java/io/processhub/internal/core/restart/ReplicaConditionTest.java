package io.processhub.internal.core.restart;

import java.time.Duration;
import java.time.Instant;

import io.processhub.ChildKey;
import io.processhub.Claim;
import io.processhub.Claim.Condition;
import io.processhub.MemberId;
import io.processhub.RestartPolicy;
import io.processhub.Role;
import io.processhub.restart.ExitReason;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests which condition follows from the runs of a replica. */
@Tag("supervision")
class ReplicaConditionTest {

    private static final Claim ACTIVE = new Claim(new MemberId("m"), 1, Role.ACTIVE, Claim.State.RUNNING, 1, null);

    private static final RestartPolicy POLICY = new RestartPolicy(RestartPolicy.Mode.PERMANENT, 100,
            Duration.ofSeconds(4), RestartPolicy.Backoff.DEFAULT);

    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    /** A number lets that many seconds pass. A new instance follows each exit at once. */
    @ParameterizedTest(name = "{0}: {1}")
    @CsvSource(delimiter = '|', textBlock = """
            # type     | events                              | condition  | status
            plain      | 10                                  | HEALTHY    | WORKING
            plain      | fail 1                              | RECOVERING | DOWN
            plain      | fail 2                              | HEALTHY    | DOWN
            plain      | fail 9                              | HEALTHY    | DOWN
            plain      | fail 10                             | HEALTHY    | WORKING
            plain      | 10 fail                             | RECOVERING | WORKING
            plain      | return 1                            | RECOVERING | DOWN
            plain      | fail fail                           | RECOVERING | DOWN
            plain      | fail fail fail                      | FAILING    | DOWN
            plain      | return return return                | FAILING    | DOWN
            plain      | 5 return 5 return 5 return 5 return | RECOVERING | WORKING
            plain      | 60 fail 60 fail 60 fail 119         | FAILING    | WORKING
            plain      | 60 fail 60 fail 60 fail 120         | HEALTHY    | WORKING
            plain      | 130 fail 130 fail 130 fail 259      | RELAPSING  | WORKING
            plain      | 130 fail 130 fail 130 fail 260      | HEALTHY    | WORKING
            plain      | 130 fail 130 fail 130 fail fail     | FAILING    | DOWN
            plain      | 130 fail 600 fail 130 fail          | RECOVERING | WORKING
            heartbeats | 29                                  | HEALTHY    | QUIET
            heartbeats | 60                                  | HEALTHY    | QUIET
            heartbeats | beat                                | HEALTHY    | WORKING
            heartbeats | beat 10                             | HEALTHY    | WORKING
            heartbeats | beat quiet 119                      | HEALTHY    | QUIET
            heartbeats | beat quiet 120                      | HEALTHY    | QUIET
            heartbeats | beat quiet 120 beat                 | HEALTHY    | WORKING
            heartbeats | beat 20 return 120                  | RECOVERING | QUIET
            heartbeats | fail 59                             | RECOVERING | DOWN
            heartbeats | fail 60                             | RECOVERING | QUIET
            heartbeats | fail beat 2                         | HEALTHY    | DOWN
            heartbeats | beat 1 fail 1                       | RECOVERING | DOWN
            heartbeats | 30 fail 30 fail 30 fail             | FAILING    | DOWN
            heartbeats | 300 fail 300 fail 300 fail          | FAILING    | QUIET
            heartbeats | beat fail beat fail beat fail       | FAILING    | DOWN
            heartbeats | beat 1 fail beat 1 fail beat 1 fail | RELAPSING  | DOWN
            standby    | 60                                  | HEALTHY    | WORKING
            standby    | 60 promote 9                        | HEALTHY    | WORKING
            standby    | 60 promote 10                       | HEALTHY    | WORKING
            standby    | fail fail fail                      | FAILING    | DOWN
            standby    | fail fail promote fail              | RECOVERING | DOWN
            """)
    void conditionFollowsFromStartsHeartbeatsAndExits(String type, String events, Condition expected,
            WorkStatus status) {
        boolean heartbeats = type.equals("heartbeats");
        ReplicaCondition replica = start(type.equals("standby") ? ACTIVE.with(Role.PASSIVE) : ACTIVE, heartbeats);
        for (String event : events.split(" ", -1)) {
            switch (event) {
                case "beat" -> replica.heartbeat();
                case "quiet" -> replica.quiet(this.now);
                case "promote" -> replica.follow(ACTIVE, this.now);
                case "fail" -> restart(replica, new ExitReason.Failed("boom"), heartbeats);
                case "return" -> restart(replica, new ExitReason.Completed(), heartbeats);
                default -> this.now = this.now.plusSeconds(Long.parseLong(event));
            }
            replica.tryRecover(this.now);
        }
        assertThat(conditionOf(replica)).isEqualTo(expected);
        assertThat(replica.status(this.now)).isEqualTo(status);
    }

    @Test
    void textOfAnErrorDecidesNothing() {
        ReplicaCondition replica = start(ACTIVE, false);
        for (String error : new String[] { "Quarantined: by the upstream", "Failing repeatedly: upstream" }) {
            restart(replica, new ExitReason.Failed(error), false);
            assertThat(conditionOf(replica)).isEqualTo(Condition.RECOVERING);
        }
    }

    @Test
    void runningDoesNotClearASuspicion() {
        ReplicaCondition replica = start(
                ACTIVE.with(Claim.State.RUNNING, 1, Suspicions.of(Condition.IN_SCREENING, ACTIVE.member())), false);
        assertThat(replica.tryRecover(this.now.plusSeconds(600))).isFalse();
        assertThat(conditionOf(replica)).isEqualTo(Condition.IN_SCREENING);
    }

    private ReplicaCondition start(Claim claim, boolean heartbeats) {
        ReplicaCondition replica = new ReplicaCondition(ChildKey.of("child"), claim, POLICY);
        replica.up(this.now, heartbeats ? Duration.ofMinutes(1) : null);
        return replica;
    }

    private void restart(ReplicaCondition replica, ExitReason reason, boolean heartbeats) {
        replica.exited(reason, this.now);
        replica.starting();
        replica.up(this.now, heartbeats ? Duration.ofMinutes(1) : null);
    }

    private static Condition conditionOf(ReplicaCondition replica) {
        return ACTIVE.with(Claim.State.RUNNING, 1, replica.problem()).condition();
    }

}
