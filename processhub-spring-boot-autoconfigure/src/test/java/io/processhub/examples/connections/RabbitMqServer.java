package io.processhub.examples.connections;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import com.rabbitmq.client.Channel;
import com.rabbitmq.client.ConnectionFactory;
import io.processhub.examples.clients.Upstream;
import io.processhub.support.FixedPlacement;
import io.processhub.support.Prerequisites;

import static org.awaitility.Awaitility.await;

/** A RabbitMQ broker with one queue, on the loopback interface. */
final class RabbitMqServer implements Upstream {

    private static final Path HOME = Path.of(System.getenv()
        .getOrDefault("PROCESSHUB_RABBITMQ_HOME",
                System.getenv().getOrDefault("HOME", System.getProperty("user.home")) + "/.cache/processhub/rabbitmq"));

    private static final Path PROGRAM = HOME.resolve("lib/rabbitmq/sbin/rabbitmq-server");

    private final int port = FixedPlacement.ports();

    private final List<Process> processes = new ArrayList<>();

    private final Channel channel;

    RabbitMqServer(Path folder) throws Exception {
        Prerequisites.require(Files.isExecutable(PROGRAM), "not tested with RabbitMQ: " + PROGRAM
                + " does not exist (.ci/long installs it if micromamba is available)");
        try {
            // Erlang would otherwise start a port mapper that outlives the test.
            start(folder, HOME.resolve("bin/epmd"));
            start(folder, PROGRAM);
            ConnectionFactory factory = new ConnectionFactory();
            factory.setUri(url());
            factory.setAutomaticRecoveryEnabled(false);
            this.channel = await().ignoreExceptions()
                .pollInterval(Duration.ofMillis(500))
                .until(factory::newConnection, Objects::nonNull)
                .createChannel();
            this.channel.queueDeclare("events", true, false, false, null);
        }
        catch (Exception ex) {
            close();
            throw ex;
        }
    }

    private void start(Path folder, Path program) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(program.toString()).redirectErrorStream(true)
            .redirectOutput(folder.resolve(program.getFileName() + ".log").toFile());
        Map<String, String> environment = builder.environment();
        environment.put("PATH", HOME.resolve("bin") + ":" + System.getenv("PATH"));
        environment.put("HOME", folder.toString());
        environment.put("ERL_EPMD_ADDRESS", "127.0.0.1");
        environment.put("ERL_EPMD_PORT", String.valueOf(this.port + 1));
        environment.put("RABBITMQ_NODENAME", "test@localhost");
        environment.put("RABBITMQ_NODE_IP_ADDRESS", "127.0.0.1");
        environment.put("RABBITMQ_NODE_PORT", String.valueOf(this.port));
        environment.put("RABBITMQ_DIST_PORT", String.valueOf(this.port + 2));
        environment.put("RABBITMQ_MNESIA_BASE", folder.resolve("data").toString());
        environment.put("RABBITMQ_LOG_BASE", folder.resolve("logs").toString());
        environment.put("RABBITMQ_ENABLED_PLUGINS_FILE", folder.resolve("plugins").toString());
        environment.put("RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS",
                "+S 1 +sbwt none -kernel inet_dist_use_interface {127,0,0,1}");
        this.processes.add(builder.start());
    }

    @Override
    public String url() {
        return "amqp://127.0.0.1:" + this.port;
    }

    @Override
    public void publish(String event) throws IOException {
        this.channel.basicPublish("", "events", null, event.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void close() {
        for (Process process : this.processes.reversed()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.destroyForcibly().onExit().join();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }

}
