package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import io.processhub.support.PostgresServer;
import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/**
 * The arbiter database. Members reach it over the control network, which only
 * {@link #hide} affects. Uses H2 in this JVM, or PostgreSQL for the preset, unless
 * another database is specified, as in {@code
 * -Dfaults.database=jdbc:postgresql://HOST:5432/postgres}. The placeholder {@code HOST}
 * is replaced with this machine's address.
 */
final class FaultDatabase implements AutoCloseable {

    private static final Pattern PORT = Pattern.compile(":(\\d+)/");

    private final Net net;

    private final @Nullable Server server;

    private final @Nullable PostgresServer postgres;

    private final boolean preset;

    private final String url;

    FaultDatabase(Net net, boolean preset) throws IOException {
        this.net = net;
        this.preset = preset;
        String host = net.here().getHostAddress();
        String given = System.getProperty("faults.database", "");
        this.postgres = (given.isEmpty() && preset) ? PostgresServer.startOrSkip(host) : null;
        this.server = (given.isEmpty() && !preset) ? start(Files.createTempDirectory("faults-database")) : null;
        if (this.server != null) {
            this.url = "jdbc:h2:tcp://" + host + ":" + this.server.getPort() + "/./faults";
        }
        else {
            this.url = (this.postgres != null) ? Platform.urlOf(this.postgres) : given.replace("HOST", host);
        }
    }

    private static Server start(Path directory) throws IOException {
        try {
            return Server
                .createTcpServer("-tcpPort", "0", "-tcpAllowOthers", "-ifNotExists", "-baseDir", directory.toString())
                .start();
        }
        catch (SQLException ex) {
            throw new IOException(ex);
        }
    }

    List<String> options() {
        return List.of((this.preset ? "--spring.datasource.url=" : "--sample.database=") + this.url,
                "--processhub.durability.initialize-schema=always");
    }

    /** Start or stop dropping the packets that members send to the database. */
    void hide(boolean hidden) throws IOException {
        Matcher port = PORT.matcher(this.url);
        if (port.find()) {
            new Links(this.net).hideDatabase(Integer.parseInt(port.group(1)),
                    hidden ? this.net.members().boxed().toList() : List.of());
        }
    }

    @Override
    public void close() {
        if (this.server != null) {
            this.server.stop();
        }
        if (this.postgres != null) {
            this.postgres.close();
        }
    }

}
