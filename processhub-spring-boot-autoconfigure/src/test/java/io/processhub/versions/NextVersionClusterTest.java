package io.processhub.versions;

import java.nio.file.Path;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.support.H2Databases;
import io.processhub.support.TestCluster;
import org.h2.jdbcx.JdbcConnectionPool;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Tests that a member of this version works with a member of a later version that sends
 * additional data. Both members share a database.
 */
@Tag("upgrades")
@Tag("cluster")
class NextVersionClusterTest {

    private static final List<String> CHILDREN = Stream.of("old-", "new-")
        .flatMap((prefix) -> IntStream.range(0, 20).mapToObj((i) -> prefix + i))
        .toList();

    @TempDir
    private Path directory;

    private final String database = H2Databases.url();

    private final String[] properties = Stream
        .of(new TestCluster().properties("processhub.migration.strategy=hot-swap",
                "processhub.migration.hot-swap.handover=true", "processhub.durability.store=jdbc",
                "test.database=" + this.database))
        .map((property) -> "--" + property)
        .toArray(String[]::new);

    @Test
    @SuppressWarnings("unchecked")
    @Tag("variation")
    void membersOfBothVersionsShareChildren() throws Exception {
        try (VersionedMember old = new VersionedMember(this.properties)) {
            old.apply("start old-");
            Class<?> later = new NextVersionClassLoader(this.directory).loadClass(VersionedMember.class.getName());
            UnaryOperator<String> next = (UnaryOperator<String>) later.getConstructor(String[].class)
                .newInstance((Object) this.properties);
            try (AutoCloseable _ = (AutoCloseable) next) {
                assertThat(next.apply("start new-")).isEqualTo("started");
                await().until(() -> !old.apply("local").equals("0") && !next.apply("local").equals("0"));
                assertThat(next.apply("send News")).isEqualTo("sent");
                assertThat(CHILDREN).allSatisfy((child) -> {
                    assertThat(old.apply("count " + child)).isEqualTo("1");
                    assertThat(next.apply("count " + child)).isEqualTo("2");
                });
                // Both members own registry records once Hazelcast has migrated its
                // partitions, but only the newer member knows the command.
                await().untilAsserted(() -> assertThat(
                        CHILDREN.stream().map((child) -> next.apply("command Mark " + child)).distinct())
                    .hasSize(2)
                    .anySatisfy((answer) -> assertThat(answer).isEmpty())
                    .anySatisfy((answer) -> assertThat(answer)
                        .containsPattern("RegistryCommand: type ID \\d+ is unknown to this version")));
            }
            assertThat(CHILDREN).allSatisfy((child) -> assertThat(old.apply("count " + child)).isEqualTo("3"));
        }
        assertThat(new JdbcTemplate(JdbcConnectionPool.create(this.database, "sa", ""))
            .queryForList("select CHILD_KEY from PROCESSHUB_CHILD where REMOVED_AT = 0", String.class))
            .containsExactlyInAnyOrderElementsOf(CHILDREN);
    }

}
