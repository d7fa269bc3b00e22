package io.processhub.sample;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

import io.processhub.support.FixedPlacement;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Starts the sample with the settings of the documented Compose file. */
@Tag("cluster")
@Tag("quorum")
@Tag("project")
@Tag("long")
class ComposeIT {

    /** The members share this machine, so each has its own ports. */
    @Test
    void composeFileSettingsFormAClusterOfThreeMembers() throws Exception {
        JsonNode service = JsonMapper.shared()
            .<JsonNode>valueToTree(new Yaml().load(Files.readString(Path.of("..", "docs", "deploy", "compose.yaml"))))
            .at("/services/app");
        List<String> environment = new ArrayList<>();
        service.path("environment").forEachEntry((name, value) -> environment.add(name + "=" + value.asString()));
        int port = FixedPlacement.ports();
        List<TestJvm> members = new ArrayList<>();
        try (PostgresServer database = PostgresServer.startOrSkip()) {
            while (members.size() < service.at("/deploy/replicas").asInt()) {
                members.add(AotCache.jvm(SampleApplication.class)
                    .environment(environment)
                    .start("spring.datasource.url=" + database.url(), "server.address=127.0.0.1", "server.port=0",
                            "processhub.cluster.bind-address=127.0.0.1",
                            "processhub.cluster.port=" + (port + members.size())));
            }
            List<Api> apis = members.stream().map(Api::of).toList();
            await().untilAsserted(() -> assertThat(apis).hasSize(3)
                .allMatch((api) -> TenantDeployment.hasMembers(api.get("/cluster").body(), 3)));
        }
        finally {
            TestJvm.kill(members);
        }
    }

}
