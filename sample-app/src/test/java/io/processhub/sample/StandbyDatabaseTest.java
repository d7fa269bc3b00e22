package io.processhub.sample;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the active-passive profile together with a database. */
@Tag("project")
@Tag("replicas")
@TestPropertySource(properties = { "spring.profiles.active=active-passive", "processhub.durability.store=jdbc",
        "sample.database=jdbc:h2:mem:standby;DB_CLOSE_DELAY=-1", "spring.application.name=standby-database-test" })
@Tag("extended")
class StandbyDatabaseTest extends OneMemberTest {

    StandbyDatabaseTest() throws IOException {
    }

    @Test
    void monitorsRunWithoutIncidents() {
        assertThat(this.api.post("/monitors?mode=active-passive", "application/json", json("a", "1s")).status())
            .isEqualTo(201);
        assertThat(this.api.get("/monitors/a/incident").detail()).contains("unavailable with the active-passive");
    }

}
