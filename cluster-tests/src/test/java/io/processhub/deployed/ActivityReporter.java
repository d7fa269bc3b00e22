package io.processhub.deployed;

import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

import io.processhub.ChildContext;

import org.springframework.core.env.Environment;

/**
 * Reports the activity of tenants to the test, one line at a time. An HTTP request per
 * report would use up the CPU time of a limited member.
 */
final class ActivityReporter {

    private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

    ActivityReporter(Environment environment) throws IOException {
        Socket socket = new Socket(environment.getRequiredProperty("activity.host"),
                environment.getRequiredProperty("activity.port", Integer.class));
        socket.setTcpNoDelay(true);
        PrintStream output = new PrintStream(socket.getOutputStream(), true, StandardCharsets.UTF_8);
        // Interrupting a tenant while it writes would close the socket.
        Thread.ofPlatform().daemon().name("activity").start(() -> send(output));
    }

    /** Report that a call of {@code isActive()} at the given time returned true. */
    void report(ChildContext<?> child, long asked) {
        this.lines.add(child.key().value() + " " + child.member().value() + " " + child.epoch() + " "
                + child.incarnation() + " " + asked + " " + System.nanoTime() + "\n");
    }

    private void send(PrintStream output) {
        try {
            while (true) {
                output.print(this.lines.take());
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
        }
    }

}
