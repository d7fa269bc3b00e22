package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Scope;
import io.processhub.support.Children;
import io.processhub.support.PrometheusScrape;
import io.processhub.support.WebMember;
import io.processhub.test.ClusterTestKit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests the list of recent moves over HTTP, on three members. */
@Tag("actuator")
@Tag("handover")
@ExtendWith(OutputCaptureExtension.class)
@Tag("extended")
class MovesEndpointClusterTest {

    private static final String MOVES = "/processhub/default/moves";

    private static final int CHILDREN = 60;

    @AutoClose
    private final ClusterTestKit cluster = WebMember.kit("logging.level.io.processhub=info",
            "management.endpoint.processhub.access=unrestricted", "processhub.migration.strategy=hot-swap");

    private final List<WebMember> members = new ArrayList<>();

    private final Instant begin = Instant.now();

    @BeforeEach
    void start() {
        for (int i = 0; i < 3; i++) {
            this.members.add(WebMember.of(this.cluster.join("processhub.cluster.labels.place=" + i).context()));
        }

        this.members.getFirst().hub().startAll(WebMember.Idle.specs("c", CHILDREN)).join().orThrow();
        everyMember((member) -> assertThat(member.hub().children()).hasSize(CHILDREN));
    }

    private void everyMember(Consumer<WebMember> assertions) {
        await().untilAsserted(() -> assertThat(this.members).allSatisfy(assertions));
    }

    private static List<JsonNode> moves(WebMember member, String query) {
        return member.get(MOVES + query).list("moves").toList();
    }

    @Test
    void everyMemberListsMoveAndOperationsAreLogged(CapturedOutput output) {
        assertThat(this.members).allSatisfy((member) -> assertThat(moves(member, "")).isEmpty());
        assertThat(this.members.getFirst().get(MOVES).body().path("migration").asString()).isEqualTo("hot-swap");
        WebMember source = this.members.get(1);
        WebMember target = this.members.get(2);
        String id = source.hub().children(Scope.LOCAL).getFirst().key().value();
        assertThat(
                source.post("/processhub/default/move", "{\"id\": \"" + id + "\", \"member\": \"" + target.id() + "\"}")
                    .status())
            .isEqualTo(200);
        everyMember((member) -> assertThat(moves(member, "?id=" + id)).singleElement().satisfies((move) -> {
            assertThat(move.path("from").asString()).isEqualTo(source.id());
            assertThat(move.path("to").asString()).isEqualTo(target.id());
            assertThat(move.path("reason").asString()).isEqualTo("PLAN");
            assertThat(Instant.parse(move.path("at").asString())).isBetween(this.begin, Instant.now());
            assertThat(move.path("epoch").asLong()).isEqualTo(target.hub().find(id).orElseThrow().epoch());
            assertThat(move.path("tookMillis").isNumber()).isEqualTo(member == target);
        }));
        assertThat(moves(target, "?member=" + this.members.getFirst().encodedId())).isEmpty();
        assertThat(moves(target, "?member=" + target.encodedId())).hasSize(1);
        assertThat(moves(target, "?id=nobody")).isEmpty();
        String asked = " from endpoint user anonymous";
        assertThat(output).contains("move child " + id + " to " + target.id() + asked);
        await().untilAsserted(() -> assertThat(output)
            .contains("Children moved from " + source.id() + " to " + target.id() + ": 1 [" + id + "]"));
        source.post("/processhub/default/restart", "{\"id\": \"" + id + "\"}");
        for (String operation : List.of("cordon", "uncordon", "pause-moves", "resume-moves", "rebalance")) {
            assertThat(source.post("/processhub/default/" + operation, "{}").status()).isEqualTo(202);
        }
        source.post("/processhub/default/weight", "{\"weight\": 2, \"member\": \"" + target.id() + "\"}");
        source.post("/processhub/default/reset-cluster-size", "{\"members\": 3}");
        source.hub().uncordon();
        assertThat(output).contains("restart child " + id + " on " + target.id() + asked,
                " cordon " + source.id() + asked, " uncordon " + source.id() + asked, "pause moves" + asked,
                "resume moves" + asked, "rebalance" + asked, "set the weight of " + target.id() + " to 2.0" + asked,
                "reset the cluster size to 3" + asked, " uncordon " + source.id() + " from the application");
    }

    @Tag("long")
    @Test
    void stuckChildIsReportedAndDelaysDrainUntilItEnds(CapturedOutput output) {
        WebMember leaving = this.members.get(2);
        List<WebMember> others = this.members.subList(0, 2);
        Children.start(others.getFirst().hub(),
                ChildSpec.of("deaf", "stubborn", null).shutdown(Duration.ofMillis(100)).requireLabel("place", "2"));
        await().until(() -> WebMember.Stubborn.RUNNING.contains("deaf"));
        others.getFirst().post("/processhub/default/drain", "{\"member\": \"" + leaving.id() + "\"}");
        await().until(() -> output.getOut().contains("The member cannot leave until these children have stopped"));
        assertThat(output).contains("have stopped: [deaf]");
        await().untilAsserted(() -> {
            assertThat(others).allSatisfy((member) -> {
                assertThat(
                        member.get("/processhub/default/children?state=stuck").body().at("/children/0/id").asString())
                    .isEqualTo("deaf");
                assertThat(member.hub().members()).hasSize(3);
            });
            assertThat(PrometheusScrape.of(leaving).sum("processhub_children", "state=\"stuck\"")).isEqualTo(1);
            assertThat(leaving.get("/health").text()).contains("\"stuck\":{\"count\":1,\"children\":[\"deaf\"]}");
        });
        WebMember.Stubborn.MAY_END.add("deaf");
        await().untilAsserted(() -> {
            assertThat(others).allSatisfy((member) -> {
                assertThat(member.hub().members()).hasSize(2);
                assertThat(PrometheusScrape.of(member).sum("processhub_registry_pending"))
                    .as("no other member has the required label")
                    .isEqualTo(1);
            });
            assertThat(PrometheusScrape.of(leaving).sum("processhub_children", "state=\"stuck\"")).isZero();
        });
        assertThat(output).contains("The last stuck child has ended");
    }

    @Tag("long")
    @Test
    void drainMovesHaveDrainReasonAndListHonorsLimit() {
        WebMember leaving = this.members.get(2);
        Set<String> its = leaving.hub()
            .children(Scope.LOCAL)
            .stream()
            .map(ChildRecord::key)
            .map(Object::toString)
            .collect(Collectors.toSet());
        assertThat(this.members.getFirst()
            .post("/processhub/default/drain", "{\"member\": \"" + leaving.id() + "\"}")
            .body()
            .path("draining")
            .asString()).isEqualTo(leaving.id());
        await().untilAsserted(() -> assertThat(this.members.subList(0, 2))
            .allSatisfy((member) -> assertThat(moves(member, "?limit=1000"))
                .allSatisfy((move) -> assertThat(move.path("reason").asString()).isEqualTo("DRAIN"))
                .extracting((move) -> move.path("id").asString())
                .containsExactlyInAnyOrderElementsOf(its)));
        assertThat(moves(this.members.getFirst(), "?limit=2")).hasSize(2);
        assertThat(this.members.getFirst().get(MOVES + "?limit=0").status()).isEqualTo(400);
    }

}
