package io.processhub.internal.execution.transaction;

import java.util.List;

import io.processhub.support.LongRun;
import io.processhub.support.TestDatabase;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("database")
@Tag("extended")
class PostgresCommitRuleClusterTest extends CommitRuleClusterTest {

    private TestDatabase server;

    @Override
    String database() {
        this.server = TestDatabase.postgres();
        return this.server.url();
    }

    @Override
    int sampleSize(Combination.Fault fault) {
        return (fault == Combination.Fault.KILLED) ? LongRun.size(3, 40) : LongRun.size(50, Integer.MAX_VALUE);
    }

    @AfterAll
    @Override
    void stop() {
        if (this.server != null) {
            super.stop();
            this.server.close();
        }
    }

    @Tag("long")
    @Test
    void shorterIdleTimeoutOfTheApplicationStaysInForce() throws Accounts.Refused {
        try (TestDatabase own = TestDatabase.postgres();
                AccountCluster strict = new AccountCluster(own.url(), List.of(Accounts.class, AdvisedAccounts.class),
                        "spring.datasource.hikari.connection-init-sql=set idle_in_transaction_session_timeout = 9000")) {
            strict.create("none")
                .call()
                .transactional(Accounts.script((a) -> assertThat(
                        a.jdbc().queryForObject("show idle_in_transaction_session_timeout", String.class))
                    .isEqualTo("9s")));
        }
    }

}
