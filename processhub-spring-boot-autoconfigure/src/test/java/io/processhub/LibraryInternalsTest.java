package io.processhub;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

import javax.sql.DataSource;

import com.mysql.cj.jdbc.ConnectionImpl;
import io.processhub.internal.hazelcast.MemberLogFilter;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import org.springframework.core.io.ClassPathResource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.test.util.ReflectionTestUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Checks that other libraries still have the names and texts that ProcessHub expects. */
@Tag("project")
class LibraryInternalsTest {

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    spring.autoconfigure.ClusterReadiness  | org.springframework.boot.SpringApplication | springApplicationArguments
                    member.hub.HubLifecycle                | org.springframework.boot.SpringApplication | springApplicationArguments
                    storage.jdbc.session.UnpooledHikariDataSource | com.zaxxer.hikari.pool.PoolBase            | com.zaxxer.hikari.legacy.supportUserPassDataSourceOverride
                    hazelcast.tls.TlsContext               | sun.security.validator.ValidatorException  | No trusted certificate
                    """)
    void libraryContainsTheText(String user, String library, String text) throws IOException {
        assertThat(contains("io.processhub.internal." + user, text)).as(user).isTrue();
        assertThat(contains(library, text)).as(library).isTrue();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    spi.impl.AbstractInvocationFuture                     | Future.complete(Object) on completed future
                    internal.cluster.impl.ClusterStateManager             | Still have pending migration tasks, cannot lock cluster state!
                    internal.cluster.impl.AbstractJoiner                  | While changing cluster state to FROZEN!
                    internal.cluster.impl.ClusterHeartbeatManager         | Resetting heartbeat timestamps
                    internal.cluster.impl.ClusterHeartbeatManager         | Ignoring heartbeat from
                    internal.partition.operation.PromotionCommitOperation | Master:
                    internal.cluster.impl.ClusterJoinManager              | members part of different cluster
                    internal.cluster.impl.operations.ClusterMismatchOp    | the target cluster has a different cluster-name
                    """)
    void hazelcastLogsTheFilteredText(String source, String text) throws IOException {
        libraryContainsTheText("hazelcast.MemberLogFilter", "com.hazelcast." + source, text);
    }

    private static boolean contains(String className, String text) throws IOException {
        return new ClassPathResource(className.replace('.', '/') + ".class")
            .getContentAsString(StandardCharsets.ISO_8859_1)
            .contains(text);
    }

    @ParameterizedTest
    @ValueSource(strings = { "ERRORS_ONLY", "SILENT_DURING_SHUTDOWN" })
    void hazelcastHasTheFilteredLoggers(String field) {
        assertThat((List<?>) ReflectionTestUtils.getField(MemberLogFilter.class, field)).isNotEmpty()
            .allSatisfy((prefix) -> assertThat(new PathMatchingResourcePatternResolver()
                .getResources("classpath*:" + prefix.toString().replace('.', '/').replaceFirst("/$", "/*") + ".class"))
                .as("%s", prefix)
                .isNotEmpty());
    }

    @Test
    void mySqlConnectionReturnsItsSessionId() throws NoSuchMethodException {
        assertThat(ConnectionImpl.class.getMethod("getId").getReturnType()).isEqualTo(long.class);
    }

    @Test
    void jdbcTransactionManagerReturnsItsDataSource() throws NoSuchMethodException {
        assertThat(JdbcTransactionManager.class.getMethod("getDataSource").getReturnType()).isEqualTo(DataSource.class);
    }

}
