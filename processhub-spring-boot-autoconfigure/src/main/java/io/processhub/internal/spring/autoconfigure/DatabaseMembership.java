package io.processhub.internal.spring.autoconfigure;

import java.sql.SQLException;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Supplier;

import javax.sql.DataSource;

import io.processhub.internal.cluster.discovery.MemberTable;
import io.processhub.internal.hazelcast.DatabaseDirectory;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.spring.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.spring.autoconfigure.properties.DurabilityProperties;
import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import io.processhub.internal.spring.autoconfigure.properties.PropertyValidation;
import io.processhub.internal.storage.jdbc.JdbcMemberTable;
import io.processhub.internal.storage.jdbc.dialect.UnsupportedDatabaseException;
import io.processhub.internal.storage.jdbc.session.HubConnectionPool;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.startup.StartupWait;
import io.processhub.runtime.NotStoredException;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * This member's registration in the database, for discovery and generated keys.
 */
final class DatabaseMembership implements DisposableBean {

    static final String BEAN_NAME = "processHubDatabaseMembership";

    static final DatabaseMembership NONE = new DatabaseMembership(null, "", null);

    private final @Nullable DatabaseDirectory directory;

    private final String url;

    private final @Nullable AutoCloseable pool;

    /**
     * Create an instance.
     * @param directory {@code null} if the member uses neither
     * @param url the JDBC URL, or an empty string
     * @param pool the connection to close at shutdown
     */
    DatabaseMembership(@Nullable DatabaseDirectory directory, String url, @Nullable AutoCloseable pool) {
        this.directory = directory;
        this.url = url;
        this.pool = pool;
    }

    @Nullable DatabaseDirectory directory() {
        return this.directory;
    }

    String url() {
        return this.url;
    }

    @Nullable AutoCloseable pool() {
        return this.pool;
    }

    /**
     * Register this member if the properties call for it.
     * @throws HubStartException if the database or its tables are missing
     */
    static DatabaseMembership of(ProcessHubProperties properties, Supplier<String> applicationName,
            ObjectProvider<DataSource> databases, ConfigurableListableBeanFactory beans) {
        ClusterProperties cluster = properties.cluster();
        ClusterProperties.Ssl ssl = PropertyValidation.under("processhub.cluster", cluster.ssl()::validated);
        boolean generatesKeys = ssl.generatesKeys();
        if (TrainingRun.isActive()
                || (!generatesKeys && cluster.join().mode() != ClusterProperties.Join.Mode.DATABASE)) {
            return NONE;
        }
        DataSource database = ClassUtils.isPresent("org.springframework.jdbc.core.JdbcTemplate", null)
                ? HubDataSources.select(beans, databases) : null;
        if (database == null) {
            throw new HubStartException(
                    "The cluster is formed through the database (processhub.preset, cluster.join.mode or cluster.ssl.generate-keys), but the application has no DataSource, or several.",
                    StartupChecks.adviseOnDataSource(beans) + DatabaseSchema.WITHOUT_DATABASE);
        }
        DurabilityProperties durability = properties.durability();
        DatabaseSchema schema = new DatabaseSchema(database,
                PropertyValidation.under(DurableDatabase.PREFIX, durability::toTables));
        Duration limit = PropertyValidation.under(DurableDatabase.PREFIX, durability::checkedTimeLimit);
        String url = schema.awaitDatabase();
        HubDataSources.runInitializers(beans);
        try {
            schema.prepare(durability);
        }
        catch (UnsupportedDatabaseException ex) {
            throw new HubStartException("The cluster is formed through the database, but " + ex.getMessage() + ".",
                    "Point the DataSource at a supported database." + DatabaseSchema.WITHOUT_DATABASE, ex);
        }
        DataSource connection = HubDataSources.forMemberTable(database, durability.connections() > 0, limit,
                schema.tables());
        SQLException refusal = null;
        if (connection instanceof HubConnectionPool own) {
            try (StartupWait _ = StartupWait.begin("for a connection to the table of members")) {
                refusal = own.awaitFirstConnection();
            }
        }
        MemberTable table = new JdbcMemberTable(new SqlExecutor(connection, limit), schema.memberTable(),
                cluster.nameOr(applicationName), false);
        try {
            return new DatabaseMembership(
                    new DatabaseDirectory(table, cluster.callOnly(), generatesKeys ? ssl.keyRotation() : null), url,
                    (connection instanceof HubConnectionPool own) ? own : null);
        }
        catch (NotStoredException ex) {
            throw new HubStartException("This member could not register in " + schema.memberTable() + ". " + ex
                .getMessage(), DatabaseSchema.adviseOn(Objects.requireNonNullElse(refusal, ex),
                        "Connect to a writable database, and grant its user select, insert, update and delete on the table."),
                    ex);
        }
    }

    @Override
    public void destroy() throws Exception {
        if (this.directory != null) {
            this.directory.close();
        }
        if (this.pool != null) {
            this.pool.close();
        }
    }

    /** Omits the URL, which may contain a password. */
    @Override
    public String toString() {
        return BEAN_NAME;
    }

}
