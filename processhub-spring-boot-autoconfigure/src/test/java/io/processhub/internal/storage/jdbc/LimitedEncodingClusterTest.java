package io.processhub.internal.storage.jdbc;

import java.util.List;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildError;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubTemplate;
import io.processhub.StartResult;
import io.processhub.support.Counters.CounterApi;
import io.processhub.support.Counters.Worker;
import io.processhub.support.PostgresServer;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests IDs that a LATIN1 database cannot store. */
@Tag("database")
@Tag("entities")
@Tag("messages")
@Tag("extended")
class LimitedEncodingClusterTest {

    private static final String CYRILLIC = "\u0416";

    private static final String LATIN = "\u00ff";

    @Test
    void idOutsideTheEncodingFailsPermanentlyAndAlone() {
        try (PostgresServer server = PostgresServer.startOrSkip();
                TestApplications cluster = TestApplications.withPreset(server.url().replace("/postgres", "/latin"),
                        "processhub.durability.initialize-schema=always")) {
            new JdbcTemplate(server.database())
                .execute("create database latin template template0 locale 'C' encoding 'LATIN1'");
            ProcessHubTemplate hub = cluster.startHub(Worker.class);

            assertRejected(() -> hub.entity(CounterApi.class, CYRILLIC).add(1));
            assertRejected(() -> hub.send(CounterApi.class, CYRILLIC, (counter) -> counter.add(1)));
            assertThat(hub.entities(CounterApi.class, Integer.class).find(CYRILLIC)).isEmpty();
            assertThat(hub.entity(CounterApi.class, LATIN).add(1)).isOne();

            // These IDs have the same hash code, and therefore share a bucket.
            List<ChildSpec> specs = Stream.of("b" + LATIN, "a\u011e")
                .map((id) -> ChildSpec.of(id, "meter", null))
                .toList();
            StartResult result = hub.startAll(specs).join();
            assertThat(result.ids()).containsExactly("b" + LATIN);
            assertThat(result.errors()).singleElement().isInstanceOf(ChildError.InvalidArgs.class);
        }
    }

    private static void assertRejected(Runnable use) {
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(use::run)
            .matches((ex) -> ex.reason() == ChildCallException.Reason.NOT_SERIALIZABLE && ex.wasNotExecuted())
            .withMessageContaining("LATIN1");
    }

}
