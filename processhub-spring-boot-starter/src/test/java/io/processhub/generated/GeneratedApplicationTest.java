package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Gatherers;
import java.util.stream.LongStream;
import java.util.stream.Stream;

import io.processhub.generated.Plan.Sizes;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import io.processhub.support.TestDatabase;
import io.processhub.test.ClusterTestKit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

/**
 * Runs applications that are generated from seeds, on real members and PostgreSQL. Each
 * run leaves its {@link Journal} and the hub's tables in {@code target/generated/<seed>}.
 * A failed run leaves a thread dump.
 */
@Tag("transactions")
@Tag("messages")
@Tag("entities")
@Tag("erasure")
@Tag("calls")
@Tag("schedules")
@Tag("watches")
@Tag("state")
@Tag("extended")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class GeneratedApplicationTest {

    private static final String REPLAY = "./mvnw test -pl processhub-spring-boot-starter -am"
            + " -Dsurefire.failIfNoSpecifiedTests=false '-Dtest=GeneratedApplicationTest#fixedSeeds' ";

    /** These name their choices, which a new constant would otherwise change. */
    private static final List<Plan> FIXED = List.of(Plan
        .of(1, "CALLS,NAMED_MESSAGES,OUTLASTING_MESSAGES,HEARTBEATS,SLOW_BEFORE,JDBC,PRESET,ROLE_IDLE_TIMEOUT,"
                + "LONG_WAITS,CANCELED_RUNNING_MESSAGES,DATABASE_50MS,MANY_RECEIVERS,MANY_GROUPS,MANY_PAUSES,MANY_HOOKS"),
            Plan.of(2,
                    "CALLS_IN_TRANSACTIONS,KEYS,FUTURES,RUN_METHODS,CALLBACKS,ALARMS,DELETIONS,MESSAGES_IN_TRANSACTIONS,"
                            + "CANCELED_MESSAGES,COMPENSATED_MESSAGES,LIMITED_MESSAGES,GROUPED_MESSAGES,POSTPONED_MESSAGES,"
                            + "POSTPONED_AFTER_COMMITS,THROWING,BUSY,JPA,PRESET,OWN_SCHEMA,START_LIMIT,VERSIONS,READINESS,LEAVE,SMALL_SIZES"),
            Plan.of(3,
                    "KEYS,REPLICAS,RUN_METHODS,CALLBACKS,ALARMS,SCHEDULES,WATCHES,MESSAGES,MESSAGES_OF_CHILDREN,DELAYED_MESSAGES,"
                            + "MESSAGES_DURING_DELETIONS,NAMED_MESSAGES_OF_CHILDREN,PAUSED_MESSAGES,HANGING_MESSAGES,"
                            + "UNKNOWN_FIELDS,INSTANT,NO_TRANSACTION,JDBC,PRESET,OWN_DATA_SOURCE,SHORT_IDLE_TIMEOUT,KILL,DATABASE_CRASH,"
                            + "ERASURES,CANCELED_RUNNING_MESSAGES,MANY_SENDERS,SMALL_SIZES,PIPELINING"));

    private final AtomicReference<PostgresServer> server = new AtomicReference<>(PostgresServer.startOrSkip());

    @AfterAll
    void stopServer() {
        this.server.get().close();
    }

    @Test
    void everyFeatureRunsInEachBuild() {
        assertThat(FIXED).flatMap((plan) -> plan.all(Feature.class)).contains(Feature.values());
    }

    /** Ten minutes are enough for about ten runs. */
    @Test
    void anyTenConsecutiveSeedsMeetEachKindOfMagnitude() {
        List<Plan> plans = LongStream.range(0, 1000).mapToObj(Plan::of).toList();
        for (int first = 0; first + 10 <= plans.size(); first++) {
            assertThat(plans.subList(first, first + 10))
                .anyMatch((plan) -> plan.delay(Delay.Of.DATABASE).toMillis() > 1000)
                .anyMatch((plan) -> plan.isSlow() && plan.has(Crowd.MANY_RECEIVERS) && !plan.has(Sizes.SMALL_SIZES))
                .anyMatch((plan) -> plan.delay(Delay.Of.CALLS).isPositive() && plan.has(Feature.LIMITED_MESSAGES))
                .anyMatch((plan) -> plan.delay(Delay.Of.NETWORK).isPositive());
        }
        assertThat(plans).filteredOn((plan) -> plan.has(Sizes.SMALL_SIZES)).hasSizeBetween(450, 550);
    }

    /**
     * These runs fail on a pause of the JVM, so they precede the styles and their
     * garbage.
     */
    @Order(1)
    @TestFactory
    Stream<DynamicTest> fixedSeeds() {
        Long seed = Long.getLong("processhub.seed");
        String choices = System.getProperty("processhub.choices");
        if (choices != null) {
            return Stream.of(test(Plan.of((seed != null) ? seed : 1, choices)));
        }
        return ((seed == null) ? FIXED.stream() : Stream.of(Plan.of(seed))).map(this::test);
    }

    @Tag("long")
    @TestFactory
    DynamicTest faultsBehindTheAwsWrapper() {
        return test(Plan.of(4, "CALLS,KEYS,MESSAGES_OF_CHILDREN,INSTANT,SLOW_AFTER,JDBC,JPA,PRESET,"
                + "PAUSE,LOST_CONNECTIONS,SWITCHOVER,SIGKILL,AWS_WRAPPER"));
    }

    @Tag("long")
    @TestFactory
    Stream<DynamicTest> newSeeds() {
        Instant end = Instant.now().plus(Duration.ofMinutes(Long.getLong("processhub.minutes", 10)));
        return LongStream.iterate(Long.getLong("processhub.first-seed", System.currentTimeMillis()), (seed) -> seed + 1)
            .takeWhile((_) -> Instant.now().isBefore(end))
            .mapToObj((seed) -> test(Plan.of(seed)));
    }

    /**
     * Each build runs each step before and after the state, and a sample of longer
     * methods.
     */
    @Test
    void methodsInOrdinaryStylesWorkOrAreRejectedBeforeACommit() {
        List<Style> longer = new ArrayList<>(Style.all(3));
        Collections.shuffle(longer, new Random(Long.getLong("processhub.seed", 1)));
        verify(Stream
            .concat(Style.all(2).stream().filter((style) -> style.steps().contains(Style.Step.STATE)),
                    longer.stream().limit(30))
            .toList());
    }

    @Tag("long")
    @Test
    void allMethodsOfUpToThreeStepsWorkOrAreRejectedBeforeACommit() {
        verify(Stream.of(1, 2, 3).map(Style::all).flatMap(List::stream).toList());
    }

    private static void verify(List<Style> styles) {
        try (TestDatabase database = TestDatabase.postgres();
                ClusterTestKit kit = TestApplications.kit(StyledApplication.class)
                    .properties("spring.datasource.url=" + database.url(),
                            "processhub.durability.initialize-schema=always", "spring.autoconfigure.exclude=")
                    .start(2)) {
            JdbcTemplate jdbc = kit.members().getFirst().bean(JdbcTemplate.class);
            jdbc.execute("create table effects (work text primary key)");
            List<StyleRun> runs = styles.stream().map((style) -> new StyleRun(style, kit.hub(), jdbc)).toList();
            assertThat(runs.stream()
                .gather(Gatherers.mapConcurrent(20, (run) -> Optional.ofNullable(catchThrowable(run::verify))))
                .flatMap(Optional::stream)
                .map(Throwable::toString)
                .toList()).isEmpty();
        }
    }

    private DynamicTest test(Plan plan) {
        return DynamicTest.dynamicTest(plan.toString(), () -> {
            Throwable failure = run(plan);
            if (failure != null) {
                Instant end = Instant.now().plus(Duration.ofMinutes(Long.getLong("processhub.shrink-minutes", 5)));
                Plan smallest = plan.shrink((smaller) -> Instant.now().isBefore(end) && run(smaller) != null);
                throw new AssertionError(
                        failure + "\nTo replay it: " + REPLAY + plan + "\nThe smallest subset that failed: " + smallest,
                        failure);
            }
        });
    }

    private @Nullable Throwable run(Plan plan) {
        System.out.println("Running " + plan);
        try (Run run = new Run(plan, this.server)) {
            run.verify();
            return null;
        }
        catch (Exception | AssertionError ex) {
            ex.printStackTrace(System.out);
            return ex;
        }
    }

}
