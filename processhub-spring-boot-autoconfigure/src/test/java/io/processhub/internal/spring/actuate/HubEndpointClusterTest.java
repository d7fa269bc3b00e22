package io.processhub.internal.spring.actuate;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildSpec;
import io.processhub.Scope;
import io.processhub.support.Children;
import io.processhub.support.DefaultBuild;
import io.processhub.support.WebMember;
import io.processhub.support.WebMember.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

import static io.processhub.internal.spring.actuate.ActuatorCluster.HUB;
import static io.processhub.internal.spring.actuate.ActuatorCluster.encoded;
import static io.processhub.internal.spring.actuate.ActuatorCluster.ids;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

/**
 * Tests the endpoint's read operations over HTTP, on three members with many children.
 */
@Tag("actuator")
@Tag("distribution")
class HubEndpointClusterTest {

    private static final int CHILDREN = DefaultBuild.isRunning() ? 2_000 : 10_000;

    @RegisterExtension
    static final ActuatorCluster CLUSTER = new ActuatorCluster(CHILDREN);

    @Test
    void overviewSummarizesHub() {
        assertThat(CLUSTER.readOnly().get("/processhub").list("hubs")).hasSize(1);
        JsonNode hub = CLUSTER.readOnly().get(HUB).body();
        assertThat(hub.path("id").asString()).isEqualTo("default");
        assertThat(hub.path("children").asInt()).isEqualTo(CHILDREN);
        assertThat(hub.path("members").asInt()).isEqualTo(3);
        assertThat(hub.path("alive").asBoolean()).isTrue();
        assertThat(hub.path("localMember").asString()).isEqualTo(CLUSTER.readOnly().id());
        assertThat(hub.at("/quorum/held").asBoolean()).isTrue();
        assertThat(hub.at("/strategies/partition-tolerance").asString()).isEqualTo("divergence");
        assertThat(hub.path("expectedFailover").asString()).contains("if a member is killed");
    }

    @Test
    void pagingReturnsAllChildren() {
        List<String> ids = new ArrayList<>();
        String after = "";
        for (int page = 0; page < 11 && after != null; page++) {
            Response answer = CLUSTER.readOnly().get(HUB + "/children?limit=1000&after=" + encoded(after));
            List<String> next = ids(answer).toList();
            assertThat(next).hasSizeLessThanOrEqualTo(1000);
            ids.addAll(next);
            after = answer.body().path("next").asString(null);
        }
        assertThat(after).isNull();
        assertThat(ids).hasSize(CHILDREN).doesNotHaveDuplicates().isSorted();
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children"))).hasSize(100);
    }

    @Test
    void childrenAreFoundByTagMemberAndState() {
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children?tag=fx"))).hasSize(CHILDREN / 100)
            .allMatch((id) -> id.endsWith("42"));
        assertThat(CLUSTER.readOnly().get(HUB + "/children?tag=fx&limit=19").body().path("next").asString())
            .isEqualTo("c01842");
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children?state=failed"))).containsExactly("parked");
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children?state=pending"))).isEmpty();
        String member = CLUSTER.writable().hub().localMember().name();
        List<String> local = CLUSTER.writable()
            .hub()
            .children(Scope.LOCAL)
            .stream()
            .map((row) -> row.key().value())
            .toList();
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children?limit=500&member=" + member)).toList())
            .isEqualTo(local.subList(0, 500));
        assertThat(ids(CLUSTER.readOnly().get(HUB + "/children?limit=500&member=" + CLUSTER.writable().encodedId()))
            .toList()).isEqualTo(local.subList(0, 500));
    }

    @Test
    void childDetailsExplainPlacement() {
        JsonNode child = CLUSTER.readOnly().get(HUB + "/child?id=" + encoded("EUR/USD #1")).body();
        String holder = child.at("/replicas/0/member").asString();
        assertThat(child.at("/owners/0").asString()).isEqualTo(holder);
        assertThat(child.path("why").asString()).isEqualTo("The child is on " + holder
                + " because consistent-hashing selects that member as its owner (members accepting children: 3).");
        assertThat(child.at("/replicas/0/state").asString()).isEqualTo("RUNNING");
        assertThat(child.path("epoch").asLong()).isPositive();
        JsonNode parked = CLUSTER.readOnly().get(HUB + "/child?id=parked").body();
        assertThat(parked.at("/replicas/0/restarts").asInt()).isPositive();
        assertThat(parked.at("/replicas/0/error").asString()).contains("after 1 restart within 10 min: ",
                "IllegalStateException");
        assertThat(parked.path("why").asString()).contains("it is parked because it failed too often")
            .contains("IllegalStateException");
    }

    @Test
    void valuesAreMaskedUnlessShowValuesIsEnabled() {
        JsonNode hidden = CLUSTER.readOnly().get(HUB + "/child?id=c00042").body();
        assertThat(hidden.at("/args/token").asString()).isEqualTo("******");
        assertThat(hidden.at("/args/count").asString()).isEqualTo("******");
        assertThat(hidden.at("/metadata/tenant").asString()).isEqualTo("******");
        JsonNode shown = CLUSTER.members().get(1).get(HUB + "/child?id=c00042").body();
        assertThat(shown.at("/args/token").asString()).isEqualTo("s3cret");
        assertThat(shown.at("/args/count").asInt()).isEqualTo(1);
        assertThat(shown.at("/metadata/tenant").asString()).isEqualTo("acme");
    }

    @Test
    void ringSharesAddUpToOneAndMatchChildCounts() {
        List<JsonNode> ring = CLUSTER.readOnly().get(HUB + "/ring").list("members").toList();
        assertThat(ring).hasSize(3);
        assertThat(ring.stream().mapToDouble((member) -> member.path("share").asDouble()).sum()).isEqualTo(1,
                within(1e-9));
        assertThat(ring).allSatisfy((member) -> assertThat(member.path("children").asDouble() / CHILDREN)
            .isEqualTo(member.path("share").asDouble(), within(0.05)));
        assertThat(CLUSTER.readOnly()
            .get(HUB + "/members")
            .list("members")
            .filter((member) -> member.path("self").asBoolean())).hasSize(1)
            .allSatisfy((member) -> assertThat(member.path("id").asString()).isEqualTo(CLUSTER.readOnly().id()));
    }

    @Test
    void planListsChildrenThatWouldMove() {
        int held = CLUSTER.writable().hub().children(Scope.LOCAL).size();
        JsonNode leave = CLUSTER.readOnly().get(HUB + "/plan?limit=5&leave=" + CLUSTER.writable().encodedId()).body();
        assertThat(leave.path("children").asInt()).isEqualTo(CHILDREN);
        assertThat(leave.path("moving").asInt()).isEqualTo(held);
        assertThat(leave.path("losses").path(CLUSTER.writable().id()).asInt()).isEqualTo(held);
        assertThat(leave.path("moves").size()).isEqualTo(5);
        String next = leave.path("next").asString();
        JsonNode page = CLUSTER.readOnly()
            .get(HUB + "/plan?limit=5&leave=" + CLUSTER.writable().encodedId() + "&after=" + next)
            .body();
        assertThat(page.at("/moves/0/id").asString()).isGreaterThan(next);
        JsonNode join = CLUSTER.readOnly().get(HUB + "/plan?join=10.1.1.1:5701&weight=3").body();
        assertThat(join.path("gains").path("10.1.1.1:5701").asInt()).isEqualTo(join.path("moving").asInt())
            .isBetween(CHILDREN * 35 / 100, CHILDREN * 65 / 100);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    400 | /default/children?limit=0       | limit: 0 (expected: 1 to 1000)
                    400 | /default/children?limit=many    | limit: many (expected: 1 to 1000)
                    400 | /default/children?state=runing  | state: runing (expected: one of [STARTING, RUNNING, RESTARTING, FAILED, STUCK, PENDING, PAUSED, UNREACHABLE, FAILING]); did you mean 'RUNNING'?
                    400 | /default/children?role=passive  | role: passive (expected: active or standby)
                    400 | /default/children?member=nobody | member: nobody (expected: the address or boot ID of one of [
                    400 | /default/child                  | id: not set (expected: the ID of a child)
                    404 | /default/child?id=nobody        | there is no child 'nobody'
                    400 | /default/plan                   | plan: 0 changes (expected: one of join=host:port
                    400 | /default/plan?join=a&leave=b    | plan: 2 changes (expected: one of join=host:port
                    400 | /default/plan?leave=nobody      | leave: nobody (expected: the address or boot ID of one of [
                    400 | /default/plan?join=a:1&weight=x   | weight: x (expected: a number greater than 0, at most 1000)
                    400 | /default/plan?join=a:1&weight=0   | weight: 0.0 (expected: more than 0, at most 1000)
                    400 | /default/plan?join=abc          | join: abc (expected: the address of a member, host:port)
                    400 | /default/children?limt=5        | limt: unknown parameter (expected: after, limit, member, role, search, state, tag, type); did you mean 'limit'?
                    400 | /default/children?id=c00001     | id: unknown parameter
                    400 | /default/members?limit=1        | limit: unknown parameter; this request takes no parameters
                    400 | ?hub=default                    | hub: unknown parameter
                    404 | /defualt                        | hub: defualt (expected: one of [default]); did you mean 'default'?
                    404 | /default/chidren                | did you mean 'children'?
                    """)
    void invalidRequestReturnsProblemDetail(int status, String path, String detail) {
        Response answer = CLUSTER.readOnly().get("/processhub" + path);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.type()).startsWith("application/problem+json");
        assertThat(answer.body().path("status").asInt()).isEqualTo(status);
        assertThat(answer.detail()).contains(detail);
    }

    @Test
    void infoDescribesHub() {
        JsonNode info = CLUSTER.readOnly().get("/info").body().path("processhub").path("default");
        assertThat(info.path("member").asString()).isEqualTo(CLUSTER.readOnly().id());
        assertThat(info.at("/strategies/distribution").asString()).isEqualTo("consistent-hashing");
        assertThat(info.path("expectedFailover").asString()).isNotBlank();
    }

    @Test
    void healthListsParkedAndStuckChildren() {
        // A required label pins the parked child to this member.
        WebMember holder = CLUSTER.readOnly();
        await().untilAsserted(
                () -> assertThat(health(holder).at("/details/parked/children/0").asString()).isEqualTo("parked"));
        Children.start(CLUSTER.readOnly().hub(),
                ChildSpec.of("stubborn", "stubborn", null).shutdown(Duration.ofMillis(50)));
        await().until(() -> WebMember.Stubborn.RUNNING.contains("stubborn"));
        var stop = CLUSTER.readOnly().hub().stop("stubborn");
        await().untilAsserted(() -> assertThat(CLUSTER.members()).anySatisfy((member) -> {
            assertThat(health(member).at("/details/stuck/count").asInt()).isEqualTo(1);
            assertThat(health(member).path("status").asString()).isEqualTo("UP");
        }));
        await().untilAsserted(
                () -> assertThat(CLUSTER.members()).allSatisfy(HubEndpointClusterTest::assertStuckChildIsShown));
        WebMember.Stubborn.MAY_END.add("stubborn");
        stop.join();
        await().untilAsserted(() -> assertThat(CLUSTER.members())
            .allSatisfy((member) -> assertThat(member.get(HUB + "/child?id=stubborn").status()).isEqualTo(404)));
        await().untilAsserted(() -> assertThat(CLUSTER.members())
            .allSatisfy((member) -> assertThat(health(member).at("/details/stuck").isMissingNode()).isTrue()));
    }

    private static void assertStuckChildIsShown(WebMember member) {
        assertThat(ids(member.get(HUB + "/children?state=stuck"))).containsExactly("stubborn");
        JsonNode child = member.get(HUB + "/child?id=stubborn").body();
        assertThat(child.at("/replicas/0/state").asString()).isEqualTo("STUCK");
        assertThat(child.path("why").asString()).startsWith("The child was stopped but is still running on 127.0.0.1:");
        assertThat(ids(member.get(HUB + "/children?after=stubbor&limit=1"))).containsExactly("stubborn");
    }

    private static JsonNode health(WebMember member) {
        return member.get("/health").body().at("/components/processHub/components/default");
    }

}
