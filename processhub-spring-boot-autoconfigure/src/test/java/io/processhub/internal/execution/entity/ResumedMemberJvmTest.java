package io.processhub.internal.execution.entity;

import java.util.List;

import io.processhub.support.JvmCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Freezes one of two members that have the default strategies and no durable store. */
@Tag("entities")
@Tag("quorum")
@Tag("long")
class ResumedMemberJvmTest {

    private static final int WALLETS = 24;

    @Test
    void depositsThroughAMemberThatWasRemovedDuringItsPauseAreKept() throws Exception {
        try (JvmCluster cluster = new JvmCluster("resumed-member", BankMember.class, 2, List.of(), List
            .of("processhub.durability.store=none", "processhub.cluster.heartbeat-timeout=10s", "bank.idle=10m"))) {
            cluster.start();
            deposit(cluster, 0, 1);
            cluster.signal(1, "STOP");
            await().until(() -> cluster.ask(0, "members") == 1);
            deposit(cluster, 0, 2);
            cluster.signal(1, "CONT");
            deposit(cluster, 1, 3);
            cluster.awaitConnected();
            deposit(cluster, 0, 4);
        }
    }

    /** Deposit one cent into each wallet, which must have all earlier deposits. */
    private static void deposit(JvmCluster cluster, int member, int round) {
        for (int wallet = 0; wallet < WALLETS; wallet++) {
            String command = "deposit wallet " + wallet + " key-" + round + " 1";
            assertThat(await().until(() -> cluster.sendAndWait(member, command),
                    (reply) -> reply != null && !reply.startsWith("error")))
                .isEqualTo(round + " " + round);
        }
    }

}
