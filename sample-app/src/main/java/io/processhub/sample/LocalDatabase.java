package io.processhub.sample;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.UUID;

import org.h2.jdbcx.JdbcDataSource;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import org.springframework.jdbc.datasource.AbstractDataSource;

/**
 * An H2 database that the members on one machine share, so that the sample needs no
 * server. The member that holds a file lock serves it to the others. When that member
 * ends, the next one that opens a connection takes over. A real application uses a
 * database server and needs no such class.
 * <p>
 * H2's {@code AUTO_SERVER} mode is similar, but closes the database in a shutdown hook,
 * while the hub still needs it.
 */
final class LocalDatabase extends AbstractDataSource implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(LocalDatabase.class);

    /** By default, H2 delays writing commits, and a kill would lose them. */
    private static final String SETTINGS = ";WRITE_DELAY=0;DB_CLOSE_ON_EXIT=FALSE;NETWORK_TIMEOUT=10000";

    private final Path directory;

    private final FileChannel lockFile;

    private @Nullable Server server;

    LocalDatabase(Path directory) throws IOException {
        System.setProperty("h2.bindAddress", "127.0.0.1");
        this.directory = Files.createDirectories(directory).toAbsolutePath();
        this.lockFile = FileChannel.open(directory.resolve("lock"), StandardOpenOption.CREATE,
                StandardOpenOption.WRITE);
    }

    @Override
    public Connection getConnection() throws SQLException {
        return getConnection("sa", "");
    }

    @Override
    public Connection getConnection(String username, String password) throws SQLException {
        try {
            JdbcDataSource current = new JdbcDataSource();
            current.setURL(url() + SETTINGS);
            return current.getConnection(username, password);
        }
        catch (IOException ex) {
            throw new SQLException("The database in " + this.directory + " is unavailable", "08001", ex);
        }
    }

    private synchronized String url() throws IOException, SQLException {
        Path published = this.directory.resolve("url");
        if (this.server == null && this.lockFile.tryLock() != null) {
            // Clients must know this key, and only the current user can read a temporary
            // file.
            String key = UUID.randomUUID().toString();
            this.server = Server
                .createTcpServer("-tcpPort", "0", "-tcpDaemon", "-ifNotExists", "-key", key,
                        this.directory.resolve("monitors").toString())
                .start();
            String url = "jdbc:h2:tcp://127.0.0.1:" + this.server.getPort() + "/" + key;
            Files.move(Files.writeString(Files.createTempFile(this.directory, "url", null), url), published,
                    StandardCopyOption.ATOMIC_MOVE);
            log.info("This member now serves the database in {}", this.directory);
        }
        return Files.readString(published);
    }

    @Override
    public synchronized void close() throws IOException {
        if (this.server != null) {
            this.server.stop();
        }
        this.lockFile.close();
    }

}
