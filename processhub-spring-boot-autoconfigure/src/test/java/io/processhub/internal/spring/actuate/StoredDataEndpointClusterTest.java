package io.processhub.internal.spring.actuate;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

import io.micrometer.tracing.Span;
import io.micrometer.tracing.Tracer;
import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.execution.transaction.Accounts;
import io.processhub.internal.feature.erasure.FinalSearch;
import io.processhub.support.H2Databases;
import io.processhub.support.LongRun;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import io.processhub.support.WebMember.Response;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.MDC;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.boot.actuate.audit.AuditEvent;
import org.springframework.boot.actuate.endpoint.SanitizingFunction;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

import static io.processhub.internal.execution.transaction.Accounts.script;
import static io.processhub.internal.spring.actuate.ActuatorCluster.HUB;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

/**
 * Operates messages and entities over HTTP, on one member that shows values and one that
 * hides them.
 */
@Tag("actuator")
@Tag("messages")
@Tag("entities")
@Tag("erasure")
@Tag("security")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("extended")
class StoredDataEndpointClusterTest {

    private static final String MASK = "******";

    @AutoClose
    private WebMember showing;

    @AutoClose
    private WebMember hiding;

    @BeforeAll
    void start() {
        TestApplications cluster = new TestApplications();
        String url = H2Databases.url();
        this.showing = member(cluster, url, "always");
        this.hiding = member(cluster, url, "never");
        await().until(() -> hub().members().stream().filter(Member::isUp).count() == 2);
    }

    private static WebMember member(TestApplications cluster, String url, String show) {
        return WebMember.startWith(Beans.class, cluster, "spring.datasource.url=" + url,
                "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                "processhub.messages.max-attempts=1", "processhub.calls.blocked-after=1s",
                "management.endpoint.processhub.access=unrestricted",
                "management.endpoint.processhub.show-values=" + show);
    }

    private ProcessHubTemplate hub() {
        return this.showing.hub();
    }

    private Accounts.Account account(String type, String id) {
        return hub().entity(Accounts.Account.class, id, CallOptions.defaults().withEntityType(type));
    }

    private void passivated(String type, String id) throws Accounts.Refused {
        account(type, id).plain(script((a) -> a.add(Long.MAX_VALUE)));
        String key = "@entity/" + type + "/" + id;
        hub().stop(key).join();
        await().until(() -> hub().find(key).isEmpty() && this.hiding.hub().find(key).isEmpty());
    }

    private void stored(String id, String content) throws Accounts.Refused {
        passivated("durable", id);
        this.showing.context()
            .getBean(JdbcTemplate.class)
            .update("update PROCESSHUB_ENTITY set content = ? where child_key = ?",
                    content.getBytes(StandardCharsets.UTF_8), "@entity/durable/" + id);
    }

    private static HubMessage message(String id, Accounts.Script script) {
        return HubMessage.toChild(Accounts.Account.class, "@entity/durable/" + id,
                (account) -> account.plain(script(script)));
    }

    private static JsonNode awaitMessage(WebMember member, String state, String id) {
        return await()
            .until(() -> member.get(HUB + "/messages?state=" + state)
                .list("messages")
                .filter((row) -> row.path("id").asString().equals(id))
                .findFirst(), Optional::isPresent)
            .orElseThrow();
    }

    private static JsonNode entity(WebMember member, String type, String id) {
        return member.get(HUB + "/entity?type=" + type + "&id=" + id).body();
    }

    private Response post(String action, Map<String, String> fields) {
        return this.showing.post(HUB + "/" + action, JsonMapper.shared().writeValueAsString(fields));
    }

    private Response replace(JsonNode seen, String json) {
        return post("replace-state", Map.of("type", seen.path("type").asString(), "id", seen.path("id").asString(),
                "revision", seen.path("revision").asString(""), "json", json));
    }

    private List<Map<String, Object>> audited(String action, String id) {
        return this.showing.context()
            .getBean(WebMember.AuditRecorder.class)
            .of("PROCESSHUB_" + action, id)
            .stream()
            .map(AuditEvent::getData)
            .toList();
    }

    private static double meter(WebMember member, String name) {
        return member.get("/metrics/processhub.messages." + name).body().at("/measurements/0/value").asDouble();
    }

    @Test
    void deadLetterIsReportedAndRetriedOnce() {
        double before = meter(this.showing, "attempts?tag=outcome:dead")
                + meter(this.hiding, "attempts?tag=outcome:dead");
        AtomicBoolean broken = new AtomicBoolean(true);
        String id = hub().send(message("retried", (a) -> {
            a.add(5);
            if (broken.get()) {
                throw new IllegalStateException("s3cret");
            }
        }));
        JsonNode shown = awaitMessage(this.showing, "dead", id);
        assertThat(shown.path("error").asString()).contains("s3cret");
        String argument = JsonMapper.shared().readTree(shown.path("args").asString()).get(0).asString();
        assertThat(awaitMessage(this.hiding, "dead", id).toString()).contains("HIDDEN")
            .doesNotContain("s3cret", argument);
        await().until(() -> meter(this.showing, "dead") == 1 && meter(this.hiding, "dead") == 1);
        assertThat(meter(this.showing, "attempts?tag=outcome:dead") + meter(this.hiding, "attempts?tag=outcome:dead"))
            .isEqualTo(before + 1);
        assertThat(this.hiding.get("/health").body().findPath("messages").path("dead").asInt()).isOne();

        broken.set(false);
        assertThat(post("retry-message", Map.of("id", id)).status()).isEqualTo(202);
        assertThat(post("retry-message", Map.of("id", id)).status()).isIn(404, 409);
        await().untilAsserted(() -> assertThat(account("durable", "retried").amounts()).containsExactly(5L));
        assertThat(audited("RETRY_MESSAGE", id)).hasSize(2);
    }

    @Test
    void deadLettersAreRetriedAndDiscardedByFilter() {
        AtomicBoolean broken = new AtomicBoolean(true);
        AtomicInteger attempts = new AtomicInteger();
        LongStream.range(0, 130).forEach((i) -> hub().send(message("bulk", (a) -> {
            attempts.incrementAndGet();
            a.add(i);
            if (broken.get()) {
                throw new IllegalStateException((i < 120) ? "outage" : "malformed");
            }
        })));
        String list = HUB + "/messages?limit=1000&search=";
        await().until(() -> this.showing.get(list + "bulk").list("messages").count() == 130);
        assertThat(this.showing.get(HUB + "/messages?limit=20&search=MALFORMED").list("messages")).hasSize(10);
        assertThat(this.hiding.get(list + "malformed").list("messages")).isEmpty();
        assertThat(post("discard-dead-letters", Map.of("search", " ")).status()).isEqualTo(400);
        assertThat(post("discard-dead-letters", Map.of("serach", "x")).status()).isEqualTo(400);
        assertThat(post("retry-dead-letters", Map.of("search", "nomatch")).body().path("hint").asString())
            .contains("show-values");

        assertThat(post("retry-dead-letters", Map.of("search", "bulk")).body().path("count").asInt()).isEqualTo(130);
        await().until(() -> this.showing.get(list + "bulk").list("messages").count() == 130);
        assertThat(attempts).hasValue(260);

        broken.set(false);
        assertThat(post("retry-dead-letters", Map.of("search", "durable/bulk outage")).status()).isEqualTo(202);
        assertThat(post("discard-dead-letters", Map.of("search", "bulk")).body().path("count").asInt()).isEqualTo(10);
        await().untilAsserted(() -> assertThat(account("durable", "bulk").amounts())
            .isEqualTo(LongStream.range(0, 120).boxed().toList()));
        assertThat(this.showing.get(list + "bulk").list("messages")).isEmpty();
    }

    @Test
    void compensatedLetterIsNeverRetried() {
        String id = hub().send(message("refusing", (_) -> {
            throw new Accounts.Refused();
        }).onFailure(message("refunded", (a) -> a.add(1))));
        awaitMessage(this.showing, "compensated", id);
        assertThat(post("retry-message", Map.of("id", id)).status()).isEqualTo(409);
        assertThat(post("discard-message", Map.of("id", id)).status()).isEqualTo(200);
        assertThat(this.showing.get(HUB + "/messages?state=compensated").list("messages")).isEmpty();
        assertThat(audited("DISCARD_MESSAGE", id)).hasSize(1);
        await().untilAsserted(() -> assertThat(account("durable", "refunded").amounts()).containsExactly(1L));
    }

    @Test
    void pendingMessagesArePagedAndDiscardedButNotTheirReplacements() {
        hub().start(ChildSpec.of("paused", "ordinary", null)).join().orThrow();
        hub().pause("paused").join().orThrow();
        String stranded = hub().send(HubMessage.toChild(Accounts.Account.class, "paused", Accounts.Account::amounts));
        HubMessage timer = message("timed", (a) -> a.add(1)).named("timer").after(Duration.ofDays(1));
        String first = hub().send(timer);
        String slot = awaitMessage(this.showing, "pending", first).path("slot").asString();
        String second = hub().send(timer);
        await().until(() -> meter(this.hiding, "due") == 1 && meter(this.hiding, "oldest") > 0);
        assertThat(meter(this.hiding, "overdue")).isZero();
        String pages = HUB + "/messages?state=pending&limit=1&after=";
        Response page = this.showing.get(pages);
        assertThat(page.text()).contains(stranded).doesNotContain(second);
        assertThat(this.showing.get(pages + page.body().path("next").asString()).text()).contains(second);

        assertThat(post("retry-message", Map.of("id", stranded)).status()).isEqualTo(409);
        assertThat(post("discard-message", Map.of("id", first, "slot", slot)).status()).isEqualTo(404);
        assertThat(post("discard-message", Map.of("id", second, "slot", slot)).status()).isEqualTo(200);
        assertThat(post("discard-message", Map.of("id", stranded)).status()).isEqualTo(200);
        assertThat(this.showing.get(pages).list("messages")).isEmpty();
    }

    @Test
    @Tag("scaled")
    void messagesToEntitiesArePausedShownByGroupAndDiscardedByFilter() {
        assertThat(post("pause", Map.of("type", "durable")).detail()).contains("pause-messages");
        assertThat(post("pause-messages", Map.of("type", "durable", "duration", "1h")).body().path("by").asString())
            .isEqualTo("operator anonymous");
        assertThat(this.hiding.get(HUB + "/message-pauses").list("pauses")).singleElement()
            .matches((pause) -> pause.hasNonNull("until"));
        String kept = hub()
            .send(message("kept", (a) -> a.add(1)).inGroup("small").withPriority(HubMessage.Priority.HIGH));
        HubMessage wrong = message("flooded", (a) -> a.add(1)).inGroup("bug");
        int count = LongRun.size(300, 20_000);
        this.showing.context()
            .getBean(TransactionTemplate.class)
            .executeWithoutResult((_) -> IntStream.range(0, count).forEach((_) -> hub().send(wrong)));
        JsonNode groups = await().until(() -> this.hiding.get(HUB + "/message-groups?type=durable").body(),
                (found) -> found.at("/largest/0/due").asInt(0) == count);
        assertThat(List.of(groups.at("/largest/0/group").asString(), groups.at("/oldest/0/group").asString()))
            .containsExactly("bug", "small");
        assertThat(this.hiding.get(HUB + "/messages?state=pending&group=small").text()).contains(kept, "HIGH")
            .doesNotContain("flooded");
        await()
            .until(() -> this.hiding.get("/health").text().contains("type 'durable' are paused by operator anonymous"));
        assertThat(post("discard-messages", Map.of("group", "bug", "search", "flooded")).body().path("count").asInt())
            .isEqualTo(count);
        assertThat(post("resume-messages", Map.of("type", "durable")).status()).isEqualTo(200);
        assertThat(post("resume-messages", Map.of("type", "durable")).status()).isEqualTo(404);
        await().untilAsserted(() -> assertThat(account("durable", "kept").amounts()).containsExactly(1L));
        assertThat(account("durable", "flooded").amounts()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({ "pause-messages, type, durabel", "pause-messages, limit, unknown", "pause-messages, group, ' '",
            "pause-messages, duration, 5m", "discard-messages, search, ''", "discard-messages, limit, unknown" })
    void invalidSelectionOfMessagesSaysWhatIsExpected(String action, String field, String value) {
        assertThat(post(action, Map.of(field, value)).detail()).contains("expected");
        assertThat(post("pause-messages", Map.of("group", "a", "duration", "30")).detail())
            .contains("a number and a unit");
        assertThat(hub().messagePauses()).isEmpty();
    }

    @Test
    void traceContinuesInTheReceiverOfAMessageUnlessItIsDelayed() {
        Tracer tracer = this.showing.context().getBean(Tracer.class);
        Span span = tracer.nextSpan().start();
        List<String> traces = new CopyOnWriteArrayList<>();
        Accounts.Script record = (_) -> traces.add(MDC.get("traceId"));
        try (Tracer.SpanInScope _ = tracer.withSpan(span)) {
            hub().send(message("traced", (a) -> {
                record.run(a);
                a.hub().send(message("traced-next", (next) -> {
                    record.run(next);
                    next.hub().send(message("traced-later", record).after(Duration.ofMillis(100)));
                }));
            }));
        }
        span.end();
        await().until(() -> traces.size() == 3);
        assertThat(traces.subList(0, 2)).containsOnly(span.context().traceId());
        assertThat(traces.getLast()).isNotNull().isNotEqualTo(span.context().traceId());
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void passivatedEntityIsListedAndKnownOnEveryRoute(String type) throws Accounts.Refused {
        passivated(type, "idle-1");
        passivated(type, "idle-2");
        String pages = HUB + "/entities?type=" + type + "&prefix=idle&limit=1&after=";
        assertThat(this.hiding.get(pages).body().path("next").asString()).isEqualTo("idle-1");
        assertThat(this.hiding.get(pages + "idle-1").text()).contains("idle-2", "\"active\":false", "\"version\":1");
        String key = "@entity/" + type + "/idle-1";
        assertThat(this.showing.get(HUB + "/child?id=" + key).body().path("state").asString()).isEqualTo("PASSIVATED");
        assertThat(this.showing.get(HUB + "/state?id=" + key).text()).contains("9223372036854775807");
        for (String action : List.of("stop", "restart", "move", "pause", "resume")) {
            assertThat(post(action, Map.of("id", key)).status()).as(action).isEqualTo(409);
        }
        assertThat(hub().find(key)).isEmpty();
        assertThat(post("delete-entity", Map.of("type", type, "id", "idle-1")).status()).isEqualTo(200);
        assertThat(account(type, "idle-1").amounts()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void replacementIsValidatedConditionalAndAuditedWithoutTheState(String type) throws Accounts.Refused {
        passivated(type, type);
        JsonNode outdated = entity(this.showing, type, type);
        Instant alarm = Instant.parse("2999-01-01T00:00:00Z");
        account(type, type).plain(script((a) -> {
            a.add(1);
            a.child().setAlarm(alarm);
        }));
        assertThat(replace(outdated, "{\"amounts\":[]}").status()).isEqualTo(409);
        JsonNode seen = entity(this.showing, type, type);
        assertThat(seen.path("active").asBoolean()).isTrue();
        assertThat(replace(seen, "{\"amounts\":[\"s3cret\"]}").detail()).contains("invalid", "s3cret");
        assertThat(replace(seen, "{\"amounts\":[\"******\"]}").detail()).contains("contains the mask");
        for (String invalid : List.of("", "null", "{", "{\"amounts\":[]} {}")) {
            assertThat(replace(seen, invalid).status()).as(invalid).isEqualTo(400);
        }
        assertThat(replace(seen, "{\"amounts\":[4711]}").status()).isEqualTo(200);
        assertThat(account(type, type).amounts()).containsExactly(4711L);
        assertThat(entity(this.showing, type, type).path("alarm").asString()).isEqualTo(alarm.toString());
        assertThat(audited("REPLACE_STATE", type).toString()).contains("status=200", "status=400")
            .doesNotContain("s3cret", "4711", seen.path("revision").asString());
    }

    @ParameterizedTest
    @ValueSource(strings = { "{\"amounts\":[\"s3cret\"]}", "s3cret" })
    void unreadableEntityIsExplainedOnlyWhereValuesAreShown(String content) throws Accounts.Refused {
        String id = "broken-" + content.length();
        stored(id, content);
        assertThatThrownBy(account("durable", id)::amounts).isInstanceOf(ChildCallException.class);
        JsonNode seen = await().until(() -> entity(this.showing, "durable", id),
                (found) -> found.hasNonNull("lastError"));
        assertThat(seen.path("unreadable").asString()).contains("s3cret");
        for (String path : List.of("entity?type=durable&id=", "entities?type=durable&prefix=",
                "state?id=@entity/durable/", "child?id=@entity/durable/", "ended?id=@entity/durable/")) {
            assertThat(this.hiding.get(HUB + "/" + path + id).text()).contains(id)
                .doesNotContain("s3cret", seen.path("revision").asString());
        }
        assertThat(this.hiding.post(HUB + "/replace-state", "{\"type\":\"durable\",\"id\":\"" + id + "\"}").status())
            .isEqualTo(403);
        assertThat(replace(seen, "{\"amounts\":[7]}").status()).isEqualTo(200);
        assertThat(account("durable", id).amounts()).containsExactly(7L);
    }

    @Test
    void partlyMaskedStateCanOnlyBeDeleted() throws Accounts.Refused {
        stored("masked", "{\"@version\":3,\"token\":\"s3cret\"}");
        JsonNode seen = entity(this.showing, "durable", "masked");
        assertThat(seen.path("version").asInt()).isEqualTo(3);
        assertThat(seen.path("json").asString()).contains(MASK);
        assertThat(seen.path("unreadable").asString()).isEqualTo(MASK);
        assertThat(seen.hasNonNull("revision")).isFalse();
        assertThat(replace(seen, "{\"amounts\":[]}").status()).isEqualTo(403);
        assertThat(post("delete-entity", Map.of("type", "durable", "id", "masked")).status()).isEqualTo(200);
        assertThat(account("durable", "masked").amounts()).isEmpty();
        assertThat(audited("DELETE_ENTITY", "masked")).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = { "durable", "memory" })
    void erasureRemovesOnlyTheSelectedEntity(String type) throws Accounts.Refused {
        passivated(type, "erased");
        passivated(type, "erased-not");
        try (FinalSearch _ = FinalSearch.withoutWait()) {
            assertThat(post("erase", Map.of("type", type, "id", "erased")).body().path("entities").asInt()).isOne();
            assertThat(post("erase", Map.of("type", type, "prefix", "ERASED")).body().path("entities").asInt(-1))
                .isZero();
        }
        assertThat(account(type, "erased").amounts()).isEmpty();
        assertThat(account(type, "erased-not").amounts()).hasSize(1);
        assertThat(audited("ERASE", "erased").getLast()).containsEntry("entities", 1L).containsEntry("dryRun", false);
    }

    @Test
    void dryRunCountsAndNeverErases() throws Accounts.Refused {
        passivated("durable", "previewed-1");
        passivated("durable", "previewed-2");
        account("durable", "previewed-2").amounts();
        this.showing.hub()
            .send(HubMessage.toChild(Accounts.Account.class, "@entity/durable/previewed-1", Accounts.Account::amounts)
                .named("kept")
                .after(Duration.ofDays(1)));
        String request = "{\"type\":\"durable\",\"prefix\":\"previewed-\"%s}";

        for (String field : List.of("'dryRun':'ture'", "'dryRun':''", "'dryRun':null", "'dryRun':1", "'dryrun':true",
                "'dry-run':true")) {
            assertThat(this.showing.post(HUB + "/erase", request.formatted("," + field.replace('\'', '"'))).status())
                .as(field)
                .isEqualTo(400);
        }
        assertThat(this.showing.post(HUB + "/erase?dryRun", request.formatted("")).status()).isEqualTo(400);
        for (Response response : List.of(this.showing.post(HUB + "/erase", request.formatted(",\"dryRun\":true")),
                this.showing.post(HUB + "/erase?dryRun=true", request.formatted("")))) {
            assertThat(response.text()).contains("\"entities\":2", "\"messages\":1", "\"dryRun\":true");
        }
        assertThat(account("durable", "previewed-1").amounts()).hasSize(1);
        this.showing.hub().cancelMessage("@entity/durable/previewed-1", "kept");
    }

    @Test
    void dryRunNamesAFailureOfTheDatabase() {
        JdbcTemplate database = this.showing.context().getBean(JdbcTemplate.class);
        database.execute("alter table PROCESSHUB_MESSAGE rename to UNAVAILABLE");
        try {
            Response response = post("erase", Map.of("group", "any", "dryRun", "true"));
            assertThat(response.status()).isEqualTo(503);
            assertThat(response.text()).contains("PROCESSHUB_MESSAGE");
        }
        finally {
            database.execute("alter table UNAVAILABLE rename to PROCESSHUB_MESSAGE");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = { "id", "prefix" })
    void erasureRejectsTheChildIdOfAnEntity(String field) {
        Response response = post("erase", Map.of("type", "durable", field, "@entity/durable/a"));
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.body().toString()).contains(field + ": @entity", "a value without @entity");
        assertThat(post("erase", Map.of(field, "@entity/durable/a")).status()).isEqualTo(400);
    }

    @Test
    void erasureRejectsAnUnclearSelection() {
        List<Map<String, String>> requests = List.of(Map.of("type", "durable"), Map.of("prefix", ""), Map.of("id", "a"),
                Map.of("prefix", "a", "group", "a"), Map.of("type", "durable", "group", "a"),
                Map.of("type", "ordinary", "id", "a"), Map.of("prefix", "a", "search", "a"));
        assertThat(requests).allSatisfy((fields) -> assertThat(post("erase", fields).status()).isEqualTo(400));
    }

    @ParameterizedTest
    @ValueSource(strings = { "messages?state=lost", "messages?after=x", "messages?limit=0", "messages?status=dead",
            "entities", "entities?type=ordinary", "entity?type=durable" })
    void invalidRequestSaysWhatIsExpected(String path) {
        Response response = this.showing.get(HUB + "/" + path);
        assertThat(response.status()).isEqualTo(400);
        assertThat(response.detail()).contains("expected");
    }

    @Tag("long")
    @Test
    void blockedCallIsShownOnEveryMemberUntilItReturns() {
        CompletableFuture<Boolean> released = new CompletableFuture<>();
        hub().send(message("hanging", (_) -> released.join()));
        List<WebMember> members = List.of(this.showing, this.hiding);
        try {
            for (WebMember member : members) {
                await().until(() -> member.get(HUB + "/summary").text().contains("hanging is blocked"));
                assertThat(member.get(HUB + "/child?id=@entity/durable/hanging").list("blocked")).hasSize(1);
            }
        }
        finally {
            released.complete(true);
        }
        await().until(() -> members.stream()
            .noneMatch((member) -> member.get(HUB + "/summary").text().contains("hanging is blocked")));
    }

    @Import(Accounts.class)
    static class Beans {

        @Bean
        SanitizingFunction credentials() {
            return SanitizingFunction.sanitizeValue().ifLikelyCredential();
        }

    }

}
