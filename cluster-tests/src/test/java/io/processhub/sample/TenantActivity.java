package io.processhub.sample;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Records the reports of tenants as {@link Calls}. A report carries the times before and
 * after {@code isActive()}, so its delivery time affects no result.
 */
final class TenantActivity implements AutoCloseable {

    private static final Target.State NO_STATE = new Target.State(0, 0);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final Queue<Target.Call> reports = new ConcurrentLinkedQueue<>();

    private final ServerSocket server;

    TenantActivity(InetAddress address) throws IOException {
        this.server = new ServerSocket(0, 50, address);
        this.threads.submit(() -> {
            while (!this.server.isClosed()) {
                Socket member = this.server.accept();
                this.threads.execute(() -> receive(member));
            }
            return null;
        });
    }

    private void receive(Socket member) {
        try (BufferedReader lines = new BufferedReader(
                new InputStreamReader(member.getInputStream(), StandardCharsets.UTF_8))) {
            lines.lines()
                .map((line) -> line.split(" "))
                .forEach((fields) -> this.reports.add(new Target.Call(fields[0], fields[1], Long.parseLong(fields[2]),
                        Integer.parseInt(fields[3]), Long.parseLong(fields[4]), Long.parseLong(fields[5]), NO_STATE)));
        }
        catch (IOException | UncheckedIOException ex) {
            // The member was killed, or the test has ended.
        }
    }

    int port() {
        return this.server.getLocalPort();
    }

    Calls calls() {
        return Calls.of(this.reports.stream());
    }

    Calls callsAfter(long nanos) {
        return Calls.of(this.reports.stream().filter((report) -> report.nanos() > nanos));
    }

    /** Discard the reports up to the given time, except the last one of each tenant. */
    void discardUntil(long nanos) {
        Set<Target.Call> last = Collections.newSetFromMap(new IdentityHashMap<>());
        Calls.of(this.reports.stream().filter((report) -> report.nanos() <= nanos))
            .byChild()
            .values()
            .forEach((reports) -> last.add(reports.getLast()));
        this.reports.removeIf((report) -> report.nanos() <= nanos && !last.contains(report));
    }

    @Override
    public void close() throws IOException {
        this.server.close();
        this.threads.shutdownNow();
    }

}
