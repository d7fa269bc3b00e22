package io.processhub.sample;

import java.io.IOException;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.test.context.TestPropertySource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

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
    void monitorsWithStandbysHaveIncidents() {
        String failing = "{\"id\":\"a\",\"url\":\"" + this.target.url("/503") + "\",\"interval\":\"1s\"}";
        assertThat(this.api.post("/monitors?mode=active-passive", "application/json", failing).status()).isEqualTo(201);
        await().until(() -> this.api.get("/monitors/a/incident").text().contains("OPEN"));
    }

}
