package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;

import com.fasterxml.jackson.annotation.JsonIgnore;
import io.processhub.ChildContext;
import io.processhub.ChildError;
import io.processhub.ChildProcess;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.HubProcess;
import io.processhub.Json;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartOptions;
import io.processhub.State;
import io.processhub.UpdateResult;
import io.processhub.internal.core.metadata.Pauses;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests declared pauses and added passwords on two members. */
@Tag("sources")
@Tag("supervision")
@Tag("variation")
class DeclaredChildrenClusterTest {

    private static final Map<String, ChildSpec> TABLE = new ConcurrentHashMap<>();

    private static final Map<String, String> PASSWORDS = new ConcurrentHashMap<>();

    /** For each child, the user, password and cursor of each start. */
    private static final Map<String, List<String>> STARTS = new ConcurrentHashMap<>();

    private static ClusterTestKit cluster;

    private final ProcessHubTemplate hub = cluster.hub();

    @BeforeAll
    static void start() {
        cluster = TestApplications.kit(Application.class).start(2);
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void restartPicksUpAChangedPasswordThatIsNeverStored() {
        PASSWORDS.put("rotated", "s3cret-1");
        declare(spec("rotated", "ada"));
        awaitStarts("rotated", "ada s3cret-1 1");
        PASSWORDS.put("rotated", "s3cret-2");
        this.hub.restart("rotated");
        awaitStarts("rotated", "ada s3cret-1 1", "ada s3cret-2 2");
        assertThat(row("rotated").spec().args()).asString().doesNotContain("s3cret");
    }

    @Test
    void errorDoesNotQuoteCustomizedArguments() {
        declare(spec("malformed", "ada").tag("malformed"));
        await().untilAsserted(() -> assertThat(row("malformed").claims().getFirst().error()).isNotNull());
        assertThat(row("malformed").claims().getFirst().error()).doesNotContain("s3cret")
            .contains("ChildSpecCustomizer");
    }

    @Test
    void pausedRowKeepsItsCursorAndResumesWithItsLatestArguments() {
        declare(spec("suspended", "ada"));
        awaitStarts("suspended", "ada none 1");
        declare(spec("suspended", "bob").paused(true));
        awaitPaused("suspended");
        declare(spec("suspended", "eve").paused(true));
        awaitPaused("suspended");
        declare(spec("suspended", "eve").paused(false));
        awaitStarts("suspended", "ada none 1", "eve none 2");
    }

    @Test
    void childThatIsPausedFromTheBeginningDoesNotRun() {
        declare(spec("new", "ada").paused(true));
        this.hub.startAll(List.of(spec("manual", "ada").paused(true)), StartOptions.defaults().awaitBuilt(true))
            .join()
            .orThrow();
        awaitPaused("new");
        awaitPaused("manual");
        assertThat(STARTS).doesNotContainKeys("new", "manual");
        // The type can change together with the end of the pause.
        declare(ChildSpec.of("new", "job", null));
        await().until(() -> STARTS.containsKey("new"));
    }

    @ParameterizedTest
    @CsvSource({ "true,true", "true,false", "false,true", "false,false" })
    void childRunsOnlyWhenBothPausesHaveEnded(boolean sourcePausesFirst, boolean sourceResumesFirst) {
        String id = sourcePausesFirst + "-" + sourceResumesFirst;
        declare(spec(id, "ada"));
        awaitStarts(id, "ada none 1");
        setPaused(id, sourcePausesFirst, true);
        setPaused(id, !sourcePausesFirst, true);
        setPaused(id, sourceResumesFirst, false);
        awaitPaused(id);
        setPaused(id, !sourceResumesFirst, false);
        awaitStarts(id, "ada none 1", "ada none 2");
    }

    private void setPaused(String id, boolean bySource, boolean paused) {
        if (bySource) {
            declare(spec(id, "ada").paused(paused));
        }
        else if (!paused && Pauses.isDeclared(TABLE.get(id))) {
            UpdateResult result = this.hub.resume(id).join();
            assertThat(result.updated()).isEmpty();
            assertThat(result.errors()).singleElement()
                .isInstanceOfSatisfying(ChildError.Refused.class,
                        (error) -> assertThat(error.reason()).contains("still paused", "source"));
        }
        else {
            (paused ? this.hub.pause(id) : this.hub.resume(id)).join().orThrow();
        }
    }

    private static ChildSpec spec(String id, String user) {
        return ChildSpec.of(id, "connection", new Login(user, null));
    }

    private void declare(ChildSpec spec) {
        TABLE.put(spec.key().value(), spec);
        this.hub.refreshAsync().join();
    }

    private ChildRecord row(String id) {
        return this.hub.find(id).orElseThrow();
    }

    private void awaitPaused(String id) {
        await().until(() -> row(id).isPaused() && row(id).claims().isEmpty());
    }

    private static void awaitStarts(String id, String... starts) {
        await().untilAsserted(() -> assertThat(STARTS.get(id)).containsExactly(starts));
    }

    private static void started(ChildContext<?> child, String text) throws InterruptedException {
        STARTS.computeIfAbsent(child.key().value(), (_) -> new CopyOnWriteArrayList<>()).add(text);
        child.sleep(Duration.ofDays(1));
    }

    record Login(String user, @JsonIgnore @Nullable String password) {
    }

    interface Vault {

        String passwordOf(String tenant);

    }

    @PlainApplication
    static class Application {

        @Bean
        @HubProcess("connection")
        ChildProcess<Login> connection(State<Integer> cursor) {
            return (child) -> {
                cursor.set(cursor.orElse(0) + 1);
                started(child, child.args().user() + " " + child.args().password() + " " + cursor.orElse(0));
            };
        }

        @Bean
        @HubProcess("job")
        ChildProcess<Void> job() {
            return (child) -> started(child, "");
        }

        @Bean
        ChildSource tenants() {
            return () -> TABLE.values().stream();
        }

        @Bean
        Vault vault() {
            return (tenant) -> PASSWORDS.getOrDefault(tenant, "none");
        }

        @Bean
        ChildSpecCustomizer passwords(Vault vault) {
            return ChildSpecCustomizer.forArgs(Login.class,
                    (spec, login) -> new Login(login.user(), vault.passwordOf(spec.key().value())));
        }

        @Bean
        ChildSpecCustomizer untyped() {
            return (spec) -> {
                assertThat(spec.args()).isInstanceOf(Json.class);
                return spec.tags().contains("malformed") ? spec.args(new Json("{password: s3cret")) : spec;
            };
        }

    }

}
