package io.processhub.internal.spring.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

import io.processhub.support.FixedPlacement;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestJvm;
import io.processhub.support.Timings;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Reports what the starter costs an empty web application with PostgreSQL: the time of
 * its start, and its transactions while it is idle.
 */
@Tag("database")
@Tag("configuration")
@Tag("long")
@Tag("weekly")
class FixedCostsJvmTest {

    private static final Pattern WITHOUT_STARTER = Pattern.compile("""
            test-classes|(jackson-(core|databind|annotations)|jspecify|snakeyaml|jakarta.annotation-api
            |commons-logging|slf4j-api|logback-.*|tomcat-.*|micrometer-(commons|observation)|HikariCP|postgresql
            |spring-(aop|beans|context|core|expression|web|webmvc|jdbc|tx)|spring-boot
            |spring-boot-(autoconfigure|jackson|http-converter|servlet|tomcat|web-server|webmvc)
            |spring-boot-(jdbc|sql|transaction|persistence))-[\\d.]+\\.jar""", Pattern.COMMENTS);

    private static final Pattern WITH_STARTER = Pattern
        .compile(WITHOUT_STARTER.pattern() + "|classes|processhub-.*|hazelcast-[\\d.]+\\.jar", Pattern.COMMENTS);

    private static final Pattern STARTED = Pattern.compile("process running for ([\\d.]+)");

    private static final Pattern STATEMENT = Pattern.compile("(?m)^(\\d+ \\d+/\\d+) LOG: +(.*)");

    private static final int RUNS = 5;

    @AutoClose
    private final PostgresServer server = PostgresServer.startOrSkip();

    private TestJvm start(Pattern entries) throws IOException {
        TestJvm jvm = TestJvm.of(Application.class)
            .untuned()
            .classPath(TestJvm.classPath()
                .stream()
                .filter((entry) -> entries.matcher(new File(entry).getName()).matches())
                .toList())
            .start("spring.application.name=empty", "spring.datasource.url=" + this.server.url(),
                    "server.address=127.0.0.1", "server.port=0", "logging.level.io.processhub=info",
                    "processhub.durability.initialize-schema=always", "processhub.cluster.bind-address=127.0.0.1",
                    "processhub.cluster.port=" + FixedPlacement.ports());
        await().until(() -> STARTED.matcher(jvm.log()).find() || !jvm.isAlive());
        assertThat(jvm.log()).containsPattern(STARTED);
        return jvm;
    }

    private double secondsToStart(Pattern entries) throws IOException {
        try (TestJvm jvm = start(entries)) {
            jvm.stop();
            assertThat(jvm.log().contains("Quorum reached")).isEqualTo(entries == WITH_STARTER);
            return Double.parseDouble(STARTED.matcher(jvm.log()).results().findFirst().orElseThrow().group(1));
        }
    }

    @Test
    void onlyMemberStartsAfterAGracefulStop() throws IOException {
        secondsToStart(WITH_STARTER);
        List<Double> ratios = new ArrayList<>();
        for (int run = 0; run < RUNS; run++) {
            double without = secondsToStart(WITHOUT_STARTER);
            double with = secondsToStart(WITH_STARTER);
            System.out.printf("Started in %.1f s with the starter, and %.1f s without%n", with, without);
            ratios.add(with / without);
        }
        ratios.sort(null);
        Timings.report("The start with the starter, relative to that without", ratios.get(RUNS / 2), 2, "times");
    }

    @Test
    void idleMembersCombineOrSkipTheirQueries() throws Exception {
        try (TestJvm _ = start(WITH_STARTER); TestJvm _ = start(WITH_STARTER); TestJvm last = start(WITH_STARTER)) {
            last.awaitLog("This member is now an active voter");
            // After a join, the oldest member compares the whole registry twice.
            recordTransactions(Duration.ofSeconds(20));
            Duration duration = Duration.ofSeconds(30);
            Collection<String> transactions = recordTransactions(duration);

            Timings.report("Transactions of an idle member of three", transactions.size() / 3.0 / duration.toSeconds(),
                    7, "per second");
            long beats = count(transactions, "update PROCESSHUB_MEMBER");
            assertThat(count(transactions, "PROCESSHUB_MEMBER")).isLessThan(beats + beats / 2);
            assertThat(count(transactions, "pg_relation_filenode")).isPositive()
                .isLessThan(count(transactions, "select receiver, ready_at") / 2);
        }
    }

    /** Return the statements of each transaction that the server logs in a period. */
    private Collection<String> recordTransactions(Duration duration) throws InterruptedException {
        this.server.configure("log_line_prefix = '%p %v '");
        this.server.configure("log_statement = 'all'");
        int begin = this.server.output().length();
        Thread.sleep(duration);
        return STATEMENT.matcher(this.server.output().substring(begin))
            .results()
            .collect(Collectors.toMap((line) -> line.group(1), MatchResult::group, String::concat))
            .values();
    }

    private static long count(Collection<String> transactions, String text) {
        return transactions.stream().filter((sql) -> sql.contains(text)).count();
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    static class Application {

        static void main(String[] args) {
            SpringApplication.run(Application.class, args);
        }

    }

}
