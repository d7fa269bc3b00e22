package io.processhub.internal.feature.source;

import java.sql.SQLException;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests what an operator sees of a source, also on members that do not poll it. */
@Tag("sources")
@Tag("actuator")
@Tag("extended")
class SourceVisibilityClusterTest {

    private static final int SITES = 4;

    @AutoClose
    private static final TestApplications CLUSTER = new TestApplications();

    private static volatile ChildSource table = SourceVisibilityClusterTest::sites;

    private static List<WebMember> members;

    @BeforeAll
    static void startMembers() {
        members = Stream.of(false, false, true)
            .map((callOnly) -> WebMember.startWith(Sites.class, CLUSTER, "processhub.sources.interval=200ms",
                    "management.endpoint.processhub.show-values=always", "processhub.cluster.call-only=" + callOnly))
            .toList();
        await().until(() -> members.getFirst().hub().children().size() == SITES);
    }

    @AfterEach
    void repairTheTable() {
        table = SourceVisibilityClusterTest::sites;
        await().untilAsserted(() -> assertThat(members).allSatisfy((member) -> {
            assertThat(health(member)).isEmpty();
            assertThat(overview(member)).isEmpty();
        }));
    }

    @Test
    void failingPollsAreCounted() {
        table = () -> {
            throw new IllegalStateException("Bad SQL", new SQLException("No such column"));
        };

        awaitOnAllMembers("No such column");
        await().until(() -> meter("processhub.source.failures") >= 3);
    }

    @Test
    void childrenOfAnEmptyTableAreKept() {
        table = Stream::empty;

        awaitOnAllMembers("omits 4 children");
        assertThat(meter("processhub.source.kept")).isEqualTo(SITES);
        assertThat(meter("processhub.source.returned")).isZero();
        await().until(() -> meter("processhub.registry.paused") == SITES);
    }

    static List<ChildSpec> invalidRows() {
        return List.of(ChildSpec.of("unknown-type", "nothing", null), ChildSpec.of("invalid-args", "idle", List.of(1)),
                site("site1"), site("no-member").requireLabel("zone", "moon"));
    }

    @ParameterizedTest
    @MethodSource("invalidRows")
    void rejectedRowIsNamed(ChildSpec row) {
        table = () -> Stream.concat(sites(), Stream.of(row));

        awaitOnAllMembers(row.key().value());
        assertThat(meter("processhub.source.rejected")).isOne();
    }

    private static void awaitOnAllMembers(String text) {
        await().untilAsserted(() -> assertThat(members).allSatisfy((member) -> {
            assertThat(health(member)).contains(text);
            assertThat(overview(member)).singleElement().asString().contains(text);
        }));
    }

    private static String health(WebMember member) {
        return member.get("/health/processHub/default").body().at("/details/sources/sites").asString("");
    }

    private static List<String> overview(WebMember member) {
        return member.get("/processhub/default/summary").body().path("warnings").findValuesAsString("detail");
    }

    /** Read a gauge on the worker that does not poll the source. */
    private static double meter(String name) {
        Gauge gauge = members.get(1).context().getBean(MeterRegistry.class).get(name).gauge();
        return gauge.value();
    }

    private static Stream<ChildSpec> sites() {
        return IntStream.range(0, SITES).mapToObj((i) -> site("site" + i));
    }

    private static ChildSpec site(String id) {
        return ChildSpec.of(id, "idle", new WebMember.Idle.Args("token", 1));
    }

    static class Sites {

        @Bean("sites")
        ChildSource source() {
            return () -> table.children();
        }

    }

}
