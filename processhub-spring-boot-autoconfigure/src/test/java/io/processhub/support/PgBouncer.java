package io.processhub.support;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * PgBouncer in transaction mode. Each database name has a server pool of its own, and all
 * lead to the same database.
 */
public final class PgBouncer extends DatabaseServer {

    /** Start the proxy, or skip the test with a message if it is not installed. */
    public static PgBouncer startOrSkip(PostgresServer server, int poolSize) throws IOException {
        Prerequisites.require(program("pgbouncer").isPresent(),
                "not tested with PgBouncer: it is not installed (.ci/long installs it if permitted; Debian: pgbouncer)");
        return new PgBouncer(server.port(), poolSize);
    }

    private PgBouncer(int serverPort, int poolSize) throws IOException {
        super("postgres");
        Path settings = Files.writeString(this.directory.resolve("pgbouncer.ini"), """
                [databases]
                * = host=127.0.0.1 port=%d dbname=postgres user=test
                [pgbouncer]
                listen_addr = 127.0.0.1
                listen_port = %d
                unix_socket_dir =
                auth_type = any
                pool_mode = transaction
                default_pool_size = %d
                ignore_startup_parameters = extra_float_digits
                """.formatted(serverPort, port(), poolSize));
        start("KILL", command("pgbouncer", settings.toString()));
    }

    @Override
    public String url() {
        return url("probe");
    }

    public String url(String pool) {
        return "jdbc:postgresql://127.0.0.1:" + port() + "/" + pool + "?user=test&prepareThreshold=0";
    }

}
