package io.processhub.sample;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import org.h2.tools.Server;
import org.jspecify.annotations.Nullable;

/**
 * The arbiter database. Members reach it over the control network, which only
 * {@link #hide} affects. Uses H2 in this JVM unless another database is specified, as in
 * {@code
 * -Dfaults.database=jdbc:postgresql://HOST:5432/postgres}. The placeholder {@code HOST}
 * is replaced with this machine's address.
 */
final class FaultDatabase implements AutoCloseable {

    private static final Pattern PORT = Pattern.compile(":(\\d+)/");

    private final Net net;

    private final @Nullable Server server;

    private final String url;

    FaultDatabase(Net net) throws IOException {
        this.net = net;
        String host = net.here().getHostAddress();
        String given = System.getProperty("faults.database", "");
        this.server = given.isEmpty() ? start(Files.createTempDirectory("faults-database")) : null;
        this.url = (this.server == null) ? given.replace("HOST", host)
                : "jdbc:h2:tcp://" + host + ":" + this.server.getPort() + "/./faults";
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
        return List.of("--sample.database=" + this.url, "--processhub.durability.initialize-schema=always");
    }

    /** Start or stop dropping the packets that members send to the database. */
    void hide(boolean hidden) throws IOException {
        Matcher port = PORT.matcher(this.url);
        String rule = (hidden && port.find()) ? "tcp dport " + port.group(1) + " drop" : "";
        Shell.run(this.net.members()
            .mapToObj((member) -> List.of("ip netns exec " + this.net.namespace(member) + " nft -f - <<END",
                    "table inet database {}", "flush table inet database", "table inet database {", "chain output {",
                    "type filter hook output priority 0;", rule, "}", "}", "END"))
            .flatMap(List::stream)
            .toList());
    }

    @Override
    public void close() {
        if (this.server != null) {
            this.server.stop();
        }
    }

}
