package io.processhub.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * Receives start and end events from children in other JVMs over loopback and records
 * violations. Children wait for each acknowledgment, so events arrive in the order in
 * which they happened.
 */
public final class DeploymentRecorder implements AutoCloseable {

    private final ServerSocket server;

    private final Map<String, RunningChild> running = new ConcurrentHashMap<>();

    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    private final Map<String, String> lastMember = new ConcurrentHashMap<>();

    private final Map<String, Integer> moves = new ConcurrentHashMap<>();

    private final Set<String> up = ConcurrentHashMap.newKeySet();

    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /**
     * A running child.
     *
     * @param member the name of its JVM
     * @param version the application version in that JVM
     * @param step the child's argument
     */
    public record RunningChild(String member, String version, int step) {
    }

    public DeploymentRecorder() throws IOException {
        this.server = new ServerSocket(0, 100, InetAddress.getLoopbackAddress());
        Thread.ofVirtual().start(this::accept);
    }

    public int port() {
        return this.server.getLocalPort();
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = this.server.accept();
                Thread.ofVirtual().start(() -> receive(socket));
            }
        }
        catch (IOException ex) {
            // The server socket was closed at the end of the test.
        }
    }

    private void receive(Socket socket) {
        try (socket;
                BufferedReader lines = new BufferedReader(
                        new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
            OutputStream answers = socket.getOutputStream();
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                receive(line.split(" "));
                answers.write('\n');
                answers.flush();
            }
        }
        catch (IOException ex) {
            // The member's JVM has exited.
        }
    }

    /**
     * Handle an event: its kind, member and version, followed for a child by its ID, step
     * and count.
     */
    private synchronized void receive(String[] words) {
        switch (words[0]) {
            case "up" -> this.up.add(words[1]);
            case "begin" -> recordStart(words[3], new RunningChild(words[1], words[2], Integer.parseInt(words[4])),
                    Long.parseLong(words[5]));
            case "end" -> {
                this.running.remove(words[3]);
                this.counts.put(words[3], Long.parseLong(words[5]));
            }
            default -> this.violations.add("cannot be understood: " + List.of(words));
        }
    }

    private void recordStart(String id, RunningChild work, long count) {
        RunningChild other = this.running.put(id, work);
        if (other != null) {
            this.violations.add(id + " runs twice: " + other + " and " + work);
        }
        Long before = this.counts.get(id);
        if (before != null && before != count) {
            this.violations.add(id + " had counted to " + before + ", and goes on from " + count);
        }
        String last = this.lastMember.put(id, work.member());
        if (last != null && !last.equals(work.member())) {
            this.moves.merge(id, 1, Integer::sum);
        }
    }

    public boolean isUp(String member) {
        return this.up.contains(member);
    }

    public Map<String, RunningChild> running() {
        return Map.copyOf(this.running);
    }

    /** Discard the history of a stopped child, so that it may start from scratch. */
    public void reset(String id) {
        this.counts.remove(id);
        this.lastMember.remove(id);
    }

    /** Return how often each child has moved since the previous call. */
    public synchronized Map<String, Integer> takeMoves() {
        Map<String, Integer> taken = Map.copyOf(this.moves);
        this.moves.clear();
        return taken;
    }

    public List<String> violations() {
        return List.copyOf(this.violations);
    }

    @Override
    public void close() throws IOException {
        this.server.close();
    }

}
