package io.processhub.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.ProcessHubTemplate;
import io.processhub.test.NetworkSwitch;

import org.springframework.boot.WebApplicationType;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Runs a member of a {@link JvmCluster}, which executes one command per line from a
 * loopback socket.
 */
public final class CommandServer {

    private CommandServer() {
    }

    public static void run(SpringApplicationBuilder application, String[] arguments,
            BiFunction<String[], ConfigurableApplicationContext, String> commands) throws IOException {
        NetworkSwitch network = new NetworkSwitch(List.of(System.getProperty("test.members").split(",")));
        ConfigurableApplicationContext context = application.web(WebApplicationType.NONE)
            .initializers(network::install)
            .run(arguments);
        try (ServerSocket server = new ServerSocket(Integer.getInteger("test.port"), 200,
                InetAddress.getLoopbackAddress())) {
            while (true) {
                Socket socket = server.accept();
                Thread.startVirtualThread(() -> serve(socket, (words) -> execute(words, context, network, commands)));
            }
        }
    }

    private static void serve(Socket socket, Function<String[], String> commands) {
        try (socket) {
            socket.setTcpNoDelay(true);
            BufferedReader in = new BufferedReader(
                    new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            PrintWriter out = new PrintWriter(socket.getOutputStream(), true, StandardCharsets.UTF_8);
            for (String line = in.readLine(); line != null; line = in.readLine()) {
                try {
                    out.println(commands.apply(line.split(" ")));
                }
                catch (RuntimeException ex) {
                    out.println("error " + ex.toString().replace('\n', ' '));
                }
            }
        }
        catch (IOException ex) {
            // The test has closed the connection.
        }
    }

    private static String execute(String[] words, ConfigurableApplicationContext context, NetworkSwitch network,
            BiFunction<String[], ConfigurableApplicationContext, String> commands) {
        ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
        switch (words[0]) {
            case "members" -> {
                return String.valueOf(hub.quorum().held() ? hub.members().size() : 0);
            }
            case "oldest" -> {
                return hub.members().getFirst().name().replaceFirst(".*:", "");
            }
            case "cut" -> network.cut(Arrays.stream(words).skip(1).map(Integer::valueOf).collect(Collectors.toSet()));
            case "restore" -> network.restore();
            default -> {
                return commands.apply(words, context);
            }
        }
        return "ok";
    }

}
