package io.processhub.deployed;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;

import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.sample.SampleApplication;

import org.springframework.boot.CommandLineRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RequestParam;
import org.springframework.web.bind.annotation.RestController;

/**
 * The sample with an account entity, or a web tier without any child class. It is outside
 * the sample's package, so that no scan finds it.
 */
public final class DeployedInstance {

    private DeployedInstance() {
    }

    /**
     * The arguments are the role, the host and port of the database, and those of the
     * application.
     */
    static void main(String[] arguments) throws IOException {
        ServerSocket proxy = new ServerSocket(5432, 50, InetAddress.getLoopbackAddress());
        Thread.ofPlatform().daemon().start(() -> relay(proxy, arguments[1], Integer.parseInt(arguments[2])));
        if (arguments[0].equals("web")) {
            SpringApplication.run(new Class<?>[] { WebTier.class, Deposits.class }, arguments);
        }
        else {
            System.setProperty("spring.main.sources", Account.class.getName() + ","
                    + (arguments[0].equals("job") ? Job.class : Deposits.class).getName());
            SampleApplication.main(arguments);
        }
    }

    /** Act as a database proxy on the loopback address, as a sidecar would. */
    private static void relay(ServerSocket proxy, String host, int port) {
        try {
            while (true) {
                Socket client = proxy.accept();
                Socket server = new Socket(host, port);
                Thread.ofPlatform().daemon().start(() -> copy(client, server));
                Thread.ofPlatform().daemon().start(() -> copy(server, client));
            }
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static void copy(Socket from, Socket to) {
        try (from; to) {
            to.setTcpNoDelay(true);
            from.getInputStream().transferTo(to.getOutputStream());
        }
        catch (IOException ex) {
            // One side has closed the connection.
        }
    }

    public interface AccountApi {

        int deposit(String memo);

    }

    @HubProcess(value = "account", idleTimeout = "10m")
    static class Account implements AccountApi {

        private final State<Integer> count;

        private final ChildContext<Void> child;

        private final JdbcTemplate jdbc;

        Account(State<Integer> count, ChildContext<Void> child, JdbcTemplate jdbc) {
            this.count = count;
            this.child = child;
            this.jdbc = jdbc;
        }

        @Override
        @Transactional
        public int deposit(String memo) {
            int next = this.count.orElse(0) + 1;
            this.count.set(next);
            this.jdbc.update("insert into ledger values (?, ?, ?)", this.child.entityId(), next, memo);
            return next;
        }

    }

    @RestController
    record Deposits(ProcessHubTemplate hub) {

        @PostMapping("/call/{id}/{memo}")
        int call(@PathVariable String id, @PathVariable String memo,
                @RequestParam(defaultValue = "PT10S") Duration timeout) {
            return this.hub.entity(AccountApi.class, id, CallOptions.defaults().withTimeout(timeout)).deposit(memo);
        }

        @PostMapping("/send/{id}/{memo}")
        void send(@PathVariable String id, @PathVariable String memo) {
            this.hub.send(AccountApi.class, id, (account) -> account.deposit(memo));
        }

    }

    record Job(ProcessHubTemplate hub) implements CommandLineRunner {

        @Override
        public void run(String... arguments) throws IOException {
            // Hazelcast starts another thread when a connection closes.
            new Socket(this.hub.localMember().name().replace(":5701", ""), 5701).close();
            this.hub.entity(AccountApi.class, "job").deposit("job-call");
            this.hub.send(AccountApi.class, "job", (account) -> account.deposit("job-message"));
        }

    }

    @EnableAutoConfiguration
    static class WebTier {

    }

}
