package io.processhub.internal.storage.state;

import java.nio.charset.StandardCharsets;
import java.util.List;

import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

/** An operator repairs a release that has removed a field of a nested record. */
@Tag("state")
@Tag("upgrades")
@Tag("extended")
class RemovedFieldClusterTest {

    private static final String SETTING = "processhub.discard-fields="
            + "io.processhub.internal.storage.state.RemovedFieldClusterTest.Address.floor";

    private final String url = H2Databases.url();

    private final JdbcTemplate jdbc = new JdbcTemplate(new DriverManagerDataSource(this.url, "sa", ""));

    @AutoClose
    private final TestApplications members = new TestApplications();

    @Test
    void errorAndHealthNameThePropertyThatDiscardsOnlyThatField() {
        try (ConfigurableApplicationContext member = start("spring.main.web-application-type=servlet", "server.port=0",
                "management.endpoint.health.show-details=always")) {
            customer(member, "new").move("Bonn");
            this.jdbc.update("update PROCESSHUB_ENTITY set child_key = replace(child_key, 'new', 'old'), content = ?",
                    (Object) "{\"address\":{\"city\":\"Bonn\",\"floor\":3},\"floor\":7}"
                        .getBytes(StandardCharsets.UTF_8));

            assertThatThrownBy(() -> customer(member, "old").move("Kiel")).hasMessageEndingWith(SETTING);
            assertThat(WebMember.of(member).get("/health").body().findPath("unknownFields").asString(""))
                .endsWith(SETTING);
        }
        try (ConfigurableApplicationContext member = start(SETTING)) {
            customer(member, "old").move("Kiel");
        }
        assertThat(this.jdbc.queryForObject("select content from PROCESSHUB_ENTITY", byte[].class))
            .asString(StandardCharsets.UTF_8)
            .isEqualTo("{\"address\":{\"city\":\"Kiel\"},\"floor\":7}");
    }

    private static Api customer(ConfigurableApplicationContext member, String id) {
        return member.getBean(ProcessHubTemplate.class).entity(Api.class, id);
    }

    private ConfigurableApplicationContext start(String... properties) {
        return this.members.start(Application.class,
                TestCluster.merge(List.of("spring.datasource.url=" + this.url, "spring.datasource.username=sa",
                        "processhub.durability.store=jdbc", "processhub.durability.cluster-settle=100ms",
                        "processhub.hub-id=default"), properties));
    }

    interface Api {

        void move(String city);

    }

    record Address(String city) {
    }

    record Profile(Address address) {
    }

    @HubEntity("customer")
    record Customer(State<Profile> profile) implements Api {

        @Override
        public void move(String city) {
            this.profile.set(new Profile(new Address(city)));
        }

    }

    @EnableAutoConfiguration
    @Import(Customer.class)
    static class Application {

    }

}
