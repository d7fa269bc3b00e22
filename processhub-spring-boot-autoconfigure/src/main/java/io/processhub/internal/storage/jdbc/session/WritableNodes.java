package io.processhub.internal.storage.jdbc.session;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.dialect.Dialects;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.jdbc.support.JdbcUtils;

/** Finds out which nodes of a multi-primary database the hub's connections reach. */
public final class WritableNodes {

    private static final Logger log = EscapingLogger.of(WritableNodes.class);

    private static final int SAMPLES = 8;

    private final DataSource database;

    private final SqlExecutor executor;

    public WritableNodes(DataSource database, SqlExecutor executor) {
        this.database = database;
        this.executor = executor;
    }

    /** Return the node of one connection, or {@code null} on another kind of database. */
    public @Nullable String current() {
        return this.executor
            .poll((session) -> Optional.ofNullable(session.dialect().writableNode(session.connection())))
            .orElse(null);
    }

    /**
     * Return the nodes between which new connections alternate, if they do. A single
     * change is only a failover. A pool of the application provides no new connections,
     * and is not checked.
     */
    public List<String> alternating() {
        List<String> visited = new ArrayList<>();
        // They stay open, because a balancer may select the node with the fewest.
        List<Connection> opened = new ArrayList<>();
        try {
            while (opened.size() < SAMPLES && this.database instanceof HubConnectionPool pool) {
                opened.add(pool.driver().getConnection());
                String node = Dialects.of(opened.getLast()).writableNode(opened.getLast());
                if (node != null && (visited.isEmpty() || !visited.getLast().equals(node))) {
                    visited.add(node);
                }
            }
        }
        catch (SQLException ex) {
            log.debug("Failed to check which node a new connection reaches.", ex);
        }
        finally {
            opened.forEach(JdbcUtils::closeConnection);
        }
        return (visited.size() > 2) ? visited.stream().distinct().sorted().toList() : List.of();
    }

}
