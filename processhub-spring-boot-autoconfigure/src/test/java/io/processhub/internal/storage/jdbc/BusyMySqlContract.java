package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

import io.processhub.ChildKey;
import io.processhub.internal.storage.jdbc.Notes.NoteApi;
import io.processhub.runtime.StoredState;
import io.processhub.support.Schemas;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.system.CapturedOutput;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** Adds the tests of collations, which only MySQL and MariaDB need. */
abstract class BusyMySqlContract extends BusyDatabaseContract {

    private static final List<String> IDS = List.of("aB3x", "Ab3X", "aB3x ", "äB3x");

    /** Run the script as {@code spring.sql.init} does, which strips comments. */
    void runScript() {
        Schemas.runScript(database());
    }

    @Test
    void scriptRunBySpringKeepsSimilarIdsApart() {
        runScript();
        runScript();

        assertIdsHaveSeparateRows();
    }

    private void assertIdsHaveSeparateRows() {
        Map.of("state", "STATE", "entity", "ENTITY", "registry", "CHILD").forEach((store, table) -> {
            IDS.forEach((id) -> write(store, database(), id, 5, TestApplications.LONG));
            assertThat(jdbc().queryForList("select child_key from PROCESSHUB_" + table, String.class)).containsAll(IDS);
        });
    }

    @Test
    void wrongCollationLosesNoDataAndTheLoggedStatementsRepairIt(CapturedOutput output) {
        runScript();
        for (String table : List.of("CHILD", "STATE", "ENTITY")) {
            jdbc().execute(
                    "alter table PROCESSHUB_" + table + " convert to character set utf8mb4 collate utf8mb4_general_ci");
        }
        for (String store : List.of("state", "entity", "registry")) {
            write(store, database(), "aB3x", 1, TestApplications.LONG);
            assertThatThrownBy(() -> write(store, database(), "Ab3X", 2, TestApplications.LONG))
                .hasMessageContaining("collation");
        }
        JdbcStates states = new JdbcStates(database(), TABLES, "hub", TestApplications.LONG);
        assertThatThrownBy(() -> states.load(ChildKey.of("Ab3X"))).hasMessageContaining("collation");
        states.forget(List.of(ChildKey.of("Ab3X")));
        assertThat(states.load(ChildKey.of("aB3x"))).extracting(StoredState::epoch).isEqualTo(1L);

        start(url()).entity(NoteApi.class, "a").save("text");

        List<String> repairs = Pattern.compile("Repair the table with: (.*);")
            .matcher(output.getAll())
            .results()
            .map((match) -> match.group(1))
            .toList();
        assertThat(repairs).hasSize(3);
        repairs.forEach(jdbc()::execute);
        assertIdsHaveSeparateRows();
    }

}
