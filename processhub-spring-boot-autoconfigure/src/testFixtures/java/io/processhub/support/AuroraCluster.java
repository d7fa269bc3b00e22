package io.processhub.support;

import java.io.IOException;
import java.net.URI;

import org.jspecify.annotations.Nullable;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;

/**
 * Presents local PostgreSQL servers to the AWS Advanced JDBC Wrapper as an Aurora
 * cluster. Its instances are named after the last number of their addresses, 127.0.0.2
 * and 127.0.0.3, and have the port of the cluster's endpoint.
 */
public final class AuroraCluster implements AutoCloseable {

    /** The wrapper's default plugins, which connect only to the database. */
    private static final String PLUGINS = "initialConnection,auroraConnectionTracker,failover2,efm2";

    private final DatabaseEndpoint first;

    private final DatabaseEndpoint second;

    private final int port;

    /**
     * Create the instances, and the functions from which the wrapper reads the topology.
     * @param endpoint the cluster's endpoint
     * @param writerUrl a superuser's URL of the database on the first instance
     * @param standbyUrl the URL of the second instance, if there is one
     */
    public AuroraCluster(DatabaseEndpoint endpoint, String writerUrl, @Nullable String standbyUrl) throws IOException {
        this.port = portOf(endpoint.url());
        this.first = new DatabaseEndpoint(writerUrl, "127.0.0.2", this.port);
        this.second = new DatabaseEndpoint((standbyUrl != null) ? standbyUrl : writerUrl, "127.0.0.3", this.port);
        new JdbcTemplate(new DriverManagerDataSource(writerUrl)).execute("""
                create function pg_catalog.aurora_db_instance_identifier() returns text language sql as
                    $$ select case when inet_server_port() = %d then '3' else '2' end $$;
                create function pg_catalog.aurora_replica_status() returns table (server_id text, session_id text,
                        cpu float, replica_lag_in_msec float, last_update_timestamp timestamptz) language sql as
                    $$ select id, case when (id = aurora_db_instance_identifier()) <> pg_is_in_recovery()
                        then 'MASTER_SESSION_ID' else id end, 0::float, 0::float, now() from unnest(array[%s]) id $$
                """.formatted((standbyUrl != null) ? portOf(standbyUrl) : 0,
                (standbyUrl != null) ? "'2', '3'" : "'2'"));
    }

    private static int portOf(String url) {
        return URI.create(url.substring("jdbc:".length())).getPort();
    }

    /** Return the wrapper's form of a URL that leads to the cluster's endpoint. */
    public String wrap(String url) {
        return url.replace("jdbc:", "jdbc:aws-wrapper:") + "&wrapperDialect=aurora-pg&wrapperPlugins=" + PLUGINS
                + "&clusterId=" + this.port + "&clusterInstanceHostPattern=127.0.0.%3F:" + this.port;
    }

    public DatabaseEndpoint firstInstance() {
        return this.first;
    }

    public DatabaseEndpoint secondInstance() {
        return this.second;
    }

    @Override
    public void close() throws IOException {
        try (DatabaseEndpoint _ = this.first) {
            this.second.close();
        }
    }

}
