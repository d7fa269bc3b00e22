package io.processhub.internal.storage.jdbc;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;

import javax.sql.DataSource;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.support.H2Databases;
import io.processhub.support.Schemas;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import stored.Stored;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

@Tag("extended")
class H2TransactionMigrationClusterTest extends TransactionMigrationContract {

    /**
     * Unlike H2's own pool, this one waits while the database rejects new connections.
     */
    @AutoClose
    private final HikariDataSource database = new HikariDataSource();

    H2TransactionMigrationClusterTest() {
        this.database.setJdbcUrl(H2Databases.url());
        this.database.setUsername("sa");
    }

    @Override
    DataSource database() {
        return this.database;
    }

    @ParameterizedTest
    @ValueSource(strings = { "Handover State Handover State", "State Handover", "State" })
    void statesKeysAndAlarmSurviveEachDeployment(String sequence) {
        installRelease(DurableTables.PREFIX);
        migrate();
        Iterator<String> steps = List.of(sequence.split(" ")).iterator();
        while (steps.hasNext()) {
            String step = steps.next();
            run(step.equals("State") ? Stored.WithState.class : Stored.WithHandover.class, (hub) -> {
                if (!steps.hasNext()) {
                    assertAlarmFires(hub.entity(Stored.WalletApi.class, "alarmed"));
                }
            });
        }
    }

    /** The dump has its schedule in the entity table. */
    @Test
    void theSameDataOfE946f6d5IsRead() {
        Schemas.restore("e946f6d5", this.database);
        Schemas.runScript(this.database);
        this.clock.advance(Duration.ofDays(4));
        run(Stored.WithHandover.class, (hub) -> assertAlarmFires(hub.entity(Stored.WalletApi.class, "alarmed")));
    }

    private void assertAlarmFires(Stored.WalletApi wallet) {
        long before = wallet.add(0);
        this.clock.advance(Duration.between(this.clock.instant(), ALARM));
        await().until(() -> wallet.reminder() == null);
        assertThat(wallet.add(0)).isEqualTo(before + 1000);
    }

}
