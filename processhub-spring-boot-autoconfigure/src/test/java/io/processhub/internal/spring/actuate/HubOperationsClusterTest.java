package io.processhub.internal.spring.actuate;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Scope;
import io.processhub.support.Children;
import io.processhub.support.WebMember;
import io.processhub.support.WebMember.Response;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

import org.springframework.boot.actuate.audit.AuditEvent;

import static io.processhub.internal.spring.actuate.ActuatorCluster.HUB;
import static io.processhub.internal.spring.actuate.ActuatorCluster.encoded;
import static io.processhub.internal.spring.actuate.ActuatorCluster.ids;
import static io.processhub.internal.spring.actuate.ActuatorCluster.stateOf;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests the endpoint's write operations over HTTP, on three members with 1,000 children.
 */
@Tag("actuator")
@Tag("supervision")
@Tag("handover")
@Tag("distribution")
@Tag("extended")
class HubOperationsClusterTest {

    private static final int CHILDREN = 1000;

    @RegisterExtension
    static final ActuatorCluster CLUSTER = new ActuatorCluster(CHILDREN);

    @Test
    void writeOperationsAreRejectedByDefault() {
        assertThat(CLUSTER.readOnly().post(HUB + "/stop", "{\"id\":\"c00000\"}").status()).isEqualTo(405);
        assertThat(CLUSTER.readOnly().hub().find("c00000")).isPresent();
    }

    @Test
    void stopRemovesChildAndIsAudited() {
        Children.start(CLUSTER.readOnly().hub(), ChildSpec.of("victim", "idle", new WebMember.Idle.Args("t", 1)));
        await().until(() -> CLUSTER.writable().hub().find("victim").isPresent());
        Response stopped = CLUSTER.writable().post(HUB + "/stop", "{\"id\":\"victim\"}");
        assertThat(stopped.status()).as(stopped.text()).isEqualTo(200);
        assertThat(stopped.list("stoppedOn")).hasSize(1);
        await().until(() -> CLUSTER.readOnly().hub().find("victim").isEmpty());
        Response again = CLUSTER.writable().post(HUB + "/stop", "{\"id\":\"victim\"}");
        assertThat(again.status()).isEqualTo(404);
        assertThat(again.detail()).startsWith("child 'victim' has ended: it was stopped by operator anonymous at ");
        Response ended = CLUSTER.readOnly().get(HUB + "/ended?id=victim");
        assertThat(ended.status()).isEqualTo(200);
        assertThat(ended.body().path("outcome").asString()).isEqualTo("STOPPED");
        assertThat(ended.body().path("by").asString()).isEqualTo("operator anonymous");
        assertThat(ended.body().path("member")).isEqualTo(stopped.body().path("stoppedOn").path(0));
        Response child = CLUSTER.readOnly().get(HUB + "/child?id=victim");
        assertThat(child.status()).isEqualTo(404);
        assertThat(child.type()).startsWith("application/problem+json");
        assertThat(child.body().path("ended")).isEqualTo(ended.body());
        assertThat(CLUSTER.readOnly().get(HUB + "/ended?id=c00001").detail()).isEqualTo("child 'c00001' has not ended");
        assertThat(CLUSTER.readOnly().get(HUB + "/ended?id=nobody").status()).isEqualTo(404);
        assertThat(CLUSTER.readOnly().get(HUB + "/ended").status()).isEqualTo(400);
        List<AuditEvent> events = events("PROCESSHUB_STOP", "victim");
        assertThat(events).hasSize(2);
        assertThat(events.getFirst().getPrincipal()).isEqualTo("anonymous");
        assertThat(events.getFirst().getData()).containsEntry("hub", "default").containsEntry("status", 200);
        assertThat(events.getLast().getData()).containsEntry("status", 404).containsEntry("refused", again.detail());
    }

    @Test
    void childrenArePausedAndResumedByIdTagOrType() {
        WebMember member = CLUSTER.writable();
        Children.start(member.hub(), ChildSpec.of("Keep-1", "keeper", null).tag("night"),
                ChildSpec.of("keep-2", "keeper", null));
        member.hub().ask("Keep-1", "a", String.class).join();
        assertThat(CLUSTER.readOnly().post(HUB + "/pause", "{\"id\":\"Keep-1\"}").status()).isEqualTo(405);

        assertThat(affected("pause", "{\"tag\":\"night\"}")).containsExactly("Keep-1");

        await().untilAsserted(
                () -> assertThat(CLUSTER.readOnly().get(HUB + "/child?id=Keep-1").body().path("why").asString())
                    .isEqualTo("The child is paused and runs on no member until it is resumed."));
        assertThat(member.get(HUB + "/child?id=Keep-1").body().path("state").asString()).isEqualTo("PAUSED");
        assertThat(member.get(HUB).body().path("states").path("PAUSED").asInt()).isEqualTo(1);
        assertThat(
                member.get(HUB + "/children?type=keeper").list("children").map((row) -> row.path("state").asString()))
            .startsWith("PAUSED")
            .hasSize(2)
            .containsOnlyOnce("PAUSED");
        assertThat(ids(member.get(HUB + "/children?state=paused"))).containsExactly("Keep-1");
        assertThat(ids(member.get(HUB + "/children?state=pending"))).isEmpty();
        assertThat(ids(member.get(HUB + "/children?search=kEEP-&limit=1&after=Keep-1"))).containsExactly("keep-2");
        assertThat(ids(member.get(HUB + "/children?search=eep&tag=night&type=keeper"))).containsExactly("Keep-1");
        assertThat(ids(member.get(HUB + "/children?search=eep&type=idle"))).isEmpty();
        assertThat(member.post(HUB + "/restart", "{\"id\":\"Keep-1\"}").detail()).contains("it is paused");
        assertThat(member.post(HUB + "/move", "{\"id\":\"Keep-1\",\"member\":\"" + member.id() + "\"}").detail())
            .contains("is paused");
        assertThat(member.post(HUB + "/pause", "{\"type\":\"keeper\",\"dryRun\":true}").body().path("changed").asInt())
            .isOne();
        assertThat(member.hub().find("keep-2").orElseThrow().isPaused()).isFalse();
        assertThat(affected("pause", "{\"type\":\"keeper\"}")).containsExactly("Keep-1", "keep-2");
        assertThat(affected("resume", "{\"id\":\"Keep-1\"}")).containsExactly("Keep-1");
        assertThat(member.hub().ask("Keep-1", "b", String.class).join()).isEqualTo("ab");
        assertThat(events("PROCESSHUB_RESUME", "Keep-1")).hasSize(1);
        assertThat(member.context().getBean(WebMember.AuditRecorder.class).types()).contains("PROCESSHUB_PAUSE");
        member.hub().stopAll(List.of("Keep-1", "keep-2")).join().orThrow();
    }

    private static Stream<String> affected(String operation, String body) {
        Response response = CLUSTER.writable().post(HUB + "/" + operation, body);
        assertThat(response.status()).as(response.text()).isEqualTo(200);
        return response.list("ids").map(JsonNode::asString);
    }

    @Test
    void parkedChildCanBeRestarted() {
        await().untilAsserted(() -> assertThat(CLUSTER.readOnly().get(HUB + "/children?state=parked").text())
            .contains("\"id\":\"parked\""));
        int before = restarts("parked");
        Response answer = CLUSTER.writable().post(HUB + "/restart", "{\"id\":\"parked\"}");
        assertThat(answer.status()).as(answer.text()).isEqualTo(202);
        await().untilAsserted(() -> {
            assertThat(restarts("parked")).isEqualTo(before + 2);
            assertThat(stateOf(CLUSTER.readOnly(), "parked")).isEqualTo(Claim.State.FAILED);
        });
        assertThat(CLUSTER.writable().post(HUB + "/restart", "{\"id\":\"nobody\"}").status()).isEqualTo(404);
        assertThat(events("PROCESSHUB_RESTART", "parked")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    400 | stop               | {}                 | id: not set (expected: the ID of a child)
                    400 | pause              | {}                 | id, tag, type: 0 are set (expected: exactly one)
                    400 | resume             | {"id": "a", "tag": "fx"} | id, tag, type: 2 are set (expected: exactly one)
                    400 | pause              | {"tags": "fx"}     | tags: unknown parameter (expected: dryRun, id, tag, type)
                    404 | pause              | {"id": "nobody"}   | there is no child 'nobody'
                    404 | pause              | {"tag": "none"}    | no child has the tag 'none'
                    404 | resume             | {"type": "none"}   | no child has the type 'none'
                    409 | pause              | {"id": "@entity/a/1"} | an entity cannot be paused
                    400 | reset-cluster-size | {}                 | members: not set (expected: 1 or more)
                    400 | reset-cluster-size | {"members": "two"} | members: two (expected: 1 or more)
                    400 | reset-cluster-size | {"members": 0}     | members: 0 (expected: 1 or more)
                    400 | reset-cluster-size | {"members": 9}     | members: 9 is more than the number of visible members (3)
                    400 | drain              | {"member": "x"}    | member: x (expected: the address or boot ID
                    400 | pause-moves        | {"member": "a"}    | member: unknown parameter; this request takes no parameters
                    400 | resume-moves       | {"member": "a"}    | member: unknown parameter; this request takes no parameters
                    400 | stop               | {"ids": "a"}       | ids: unknown parameter (expected: id); did you mean 'id'?
                    400 | start              | {"id": "a"}        | type: not set (expected: a child type)
                    400 | start              | {"id": "a", "type": "idel"} | idel
                    400 | start              | {"id": "a", "type": "idle", "args": "{"} | a
                    409 | start              | {"id": "c00001", "type": "doomed"} | already exists
                    400 | weight             | {}                 | weight: not set (expected: a number greater than 0, at most 1000)
                    400 | weight             | {"weight": 0}      | weight: 0.0 (expected: more than 0, at most 1000)
                    404 | restrat            | {"id": "parked"}   | did you mean 'restart'?
                    400 | move               | {"id": "c00001"}   | member: not set (expected: the address or boot ID
                    404 | move               | {"id": "nobody", "member": "x"} | there is no child 'nobody'
                    400 | move               | {"id": "c00001", "member": "x"} | member: x (expected: the address or boot ID
                    """)
    void invalidOperationReturnsProblemDetail(int status, String operation, String body, String detail) {
        Response answer = CLUSTER.writable().post(HUB + "/" + operation, body);
        assertThat(answer.status()).isEqualTo(status);
        assertThat(answer.detail()).contains(detail);
    }

    @ParameterizedTest
    @ValueSource(strings = { "{\"id\": ", "id=parked", "{'id': 'parked'}" })
    void malformedJsonIsReportedAsInvalid(String body) {
        Response answer = CLUSTER.writable().post(HUB + "/restart", body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.type()).startsWith("application/problem+json");
        assertThat(answer.detail()).startsWith("body: invalid JSON: ");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ["parked"]               | body: an array (expected: an object, such as {"id": "a"})
            "parked"                 | body: a string (expected: an object
            ""                       | body: an empty string (expected: an object
            5                        | body: a number (expected: an object
            true                     | body: a boolean (expected: an object
            ` `                      | body: no content (expected: an object
            null                     | id: not set (expected: the ID of a child)
            ``                       | id: not set (expected: the ID of a child)
            {"id": null}             | id: not set (expected: the ID of a child)
            {"id": {"name": "a"}}    | id: an object (expected: a string)
            {"id": ["parked"]}       | id: an array (expected: a string)
            """)
    void unexpectedJsonTypeIsReportedWithoutJavaTypeNames(String body, String detail) {
        Response answer = CLUSTER.writable().post(HUB + "/restart", body);
        assertThat(answer.status()).isEqualTo(400);
        assertThat(answer.detail()).startsWith(detail).doesNotContain("java", "Json");
    }

    @Test
    void manualMoveSucceedsUnlessChildIsAlreadyOnTarget() {
        String holder = holder("c00001");
        String target = otherThan(holder);
        Response moved = move("c00001", target);
        assertThat(moved.status()).as(moved.text()).isEqualTo(200);
        assertThat(moved.body().path("member").asString()).isEqualTo(target);
        assertThat(holder("c00001")).isEqualTo(target);
        await().untilAsserted(
                () -> assertThat(CLUSTER.readOnly().get(HUB + "/child?id=c00001").body().path("why").asString())
                    .contains("The child is on " + target, "assigns it to " + holder, "it was moved away manually",
                            "after a rebalance"));
        Response again = move("c00001", target);
        assertThat(again.status()).isEqualTo(409);
        assertThat(again.detail()).contains("the child is already on member " + target);
        assertThat(events("PROCESSHUB_MOVE", "c00001")).hasSize(2)
            .allSatisfy((event) -> assertThat(event.getData()).containsEntry("member", target));
        assertThat(move("c00001", holder).status()).isEqualTo(200);
    }

    @Test
    void aChildIsStarted() {
        Response started = CLUSTER.writable()
            .post(HUB + "/start",
                    "{\"id\": \"by hand\", \"type\": \"idle\", \"args\": \"{\\\"token\\\": \\\"t\\\", \\\"count\\\": 1}\", \"tags\": \"x, y\"}");
        assertThat(started.status()).as(started.text()).isEqualTo(200);
        assertThat(started.list("startedOn")).hasSize(1);
        assertThat(CLUSTER.writable().hub().find("by hand").orElseThrow().spec().tags()).containsExactly("x", "y");
        assertThat(CLUSTER.writable().post(HUB + "/stop", "{\"id\": \"by hand\"}").status()).isEqualTo(200);
    }

    @Test
    void aCordonedMemberKeepsItsChildrenAndTakesNoOthersUntilItIsUncordoned() {
        // The target differs from the member that receives the request.
        WebMember named = CLUSTER.members().get(1);
        String body = "{\"member\": \"" + named.id() + "\"}";
        int before = localChildren(named);
        Response answer = CLUSTER.writable().post(HUB + "/cordon", body);
        assertThat(answer.status()).as(answer.text()).isEqualTo(202);
        assertThat(answer.body().path("member").asString()).isEqualTo(named.id());
        await().until(() -> status(named.id()).equals("CORDONED"));
        List<String> late = IntStream.range(0, 30).mapToObj((i) -> "late" + i).toList();
        CLUSTER.readOnly().hub().startAll(WebMember.Idle.specs("late", late.size())).join().orThrow();
        assertThat(named.hub().children(Scope.LOCAL)).hasSize(before);
        String kept = named.hub().children(Scope.LOCAL).getFirst().key().value();
        assertThat(CLUSTER.readOnly().get(HUB + "/child?id=" + encoded(kept)).body().path("why").asString())
            .contains("because that member is cordoned");
        assertThat(CLUSTER.readOnly().get(HUB + "/plan?join=10.1.1.1:5701").body().path("losses").has(named.id()))
            .isFalse();
        assertThat(CLUSTER.writable().post(HUB + "/uncordon", body).status()).isEqualTo(202);
        await().until(() -> status(named.id()).equals("UP"));
        await().until(() -> named.hub().children(Scope.LOCAL).size() > before);
        CLUSTER.readOnly().hub().stopAll(late).join().orThrow();
        assertThat(CLUSTER.writable().context().getBean(WebMember.AuditRecorder.class).types())
            .contains("PROCESSHUB_CORDON", "PROCESSHUB_UNCORDON");
    }

    @Test
    void changingWeightChangesMembersShareOfChildren() {
        // The target differs from the member that receives the request.
        WebMember named = CLUSTER.members().get(1);
        int before = localChildren(named);
        Response answer = weight(0.5, named.id());
        assertThat(answer.status()).as(answer.text()).isEqualTo(202);
        assertThat(answer.body().path("member").asString()).isEqualTo(named.id());
        assertThat(answer.body().path("weight").asDouble()).isEqualTo(0.5);
        await().until(() -> memberDetails(named.id()).path("weight").asDouble() == 0.5);
        assertThat(memberDetails(CLUSTER.writable().id()).path("weight").asDouble()).isEqualTo(1);
        await().until(() -> named.hub().children(Scope.LOCAL).size() < before * 3 / 4);
        assertThat(weight(1, named.id()).status()).isEqualTo(202);
        await().until(() -> named.hub().children(Scope.LOCAL).size() == before);
        assertThat(CLUSTER.writable().post(HUB + "/weight", "{\"weight\": 1}").body().path("member").asString())
            .isEqualTo(CLUSTER.writable().id());
        assertThat(CLUSTER.writable().context().getBean(WebMember.AuditRecorder.class).types())
            .contains("PROCESSHUB_WEIGHT");
    }

    private static Response weight(double weight, String member) {
        return CLUSTER.writable().post(HUB + "/weight", "{\"weight\": " + weight + ", \"member\": \"" + member + "\"}");
    }

    private static JsonNode memberDetails(String member) {
        return CLUSTER.readOnly()
            .get(HUB + "/members")
            .list("members")
            .filter((row) -> row.path("id").asString().equals(member))
            .findFirst()
            .orElseThrow();
    }

    /**
     * Count a member's children once it knows of the stops that earlier tests requested.
     */
    private static int localChildren(WebMember member) {
        await().until(() -> member.hub().children().size() == CHILDREN);
        return member.hub().children(Scope.LOCAL).size();
    }

    private static String status(String member) {
        return memberDetails(member).path("status").asString();
    }

    @Test
    void rebalanceReturnsManuallyMovedChildren() {
        String holder = holder("c00003");
        String target = otherThan(holder);
        assertThat(move("c00003", target).status()).isEqualTo(200);
        assertThat(CLUSTER.writable().post(HUB + "/rebalance", "{}").status()).isEqualTo(202);
        await().until(() -> holder("c00003").equals(holder));
    }

    private static String otherThan(String member) {
        return CLUSTER.members()
            .stream()
            .map(WebMember::id)
            .filter((id) -> !id.equals(member))
            .findFirst()
            .orElseThrow();
    }

    private static String holder(String id) {
        return CLUSTER.writable().hub().find(id).orElseThrow().claims().getFirst().member().value();
    }

    private static Response move(String id, String member) {
        return CLUSTER.writable().post(HUB + "/move", "{\"id\": \"" + id + "\", \"member\": \"" + member + "\"}");
    }

    @Test
    void theSizeOfTheClusterIsReset() {
        assertThat(CLUSTER.writable().post(HUB + "/reset-cluster-size", "{\"members\": 3}").status()).isEqualTo(202);
        assertThat(CLUSTER.writable().post(HUB + "/reset-cluster-size", "{\"members\": 9, \"force\": true}").status())
            .isEqualTo(202);
    }

    private static int restarts(String id) {
        return CLUSTER.readOnly().get(HUB + "/child?id=" + id).body().at("/replicas/0/restarts").asInt();
    }

    private static List<AuditEvent> events(String type, String id) {
        return CLUSTER.writable().context().getBean(WebMember.AuditRecorder.class).of(type, id);
    }

}
