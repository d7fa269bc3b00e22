package io.processhub.support;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import org.awaitility.core.ConditionFactory;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Members in separate JVMs, each of which runs a {@link CommandServer}. */
public class JvmCluster implements AutoCloseable {

    public static final int CALLERS = 64;

    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final Class<?> main;

    private final int size;

    private final TestCluster cluster = new TestCluster();

    private final Map<Integer, TestJvm> processes = new ConcurrentHashMap<>();

    private final Path logs;

    private final List<String> options;

    private final List<String> properties;

    private int starts;

    private volatile boolean closed;

    private List<String> classPath = TestJvm.classPath();

    /** Create a cluster whose members log to a directory under {@code target}. */
    public JvmCluster(String name, Class<?> main, int size, List<String> options, List<String> properties)
            throws IOException {
        this.logs = Files.createDirectories(Path.of("target", name));
        this.main = main;
        this.size = size;
        this.options = options;
        this.properties = properties;
    }

    /** Set the class path of the members that start from now on. */
    public void useClassPath(List<String> entries) {
        this.classPath = entries;
    }

    public int[] running() {
        return this.processes.keySet().stream().mapToInt(Integer::intValue).sorted().toArray();
    }

    public static ConditionFactory eventually() {
        return await().atMost(TIMEOUT).pollInterval(Duration.ofMillis(50));
    }

    /** Start the members that are not running, and wait until all are connected. */
    public void start() throws IOException {
        start(this.size);
    }

    public void start(int members) throws IOException {
        for (int member = 0; member < members; member++) {
            if (!this.processes.containsKey(member)) {
                this.processes.put(member, launch(member));
            }
        }
        awaitConnected();
    }

    /** Start one member with additional properties, and wait until all are connected. */
    public void join(int member, String... more) throws IOException {
        this.processes.put(member, launch(member, more));
        awaitConnected();
    }

    private TestJvm launch(int member, String... more) throws IOException {
        String addresses = IntStream.range(0, this.size)
            .mapToObj((i) -> "127.0.0.1:" + memberPort(i))
            .collect(Collectors.joining(","));
        List<String> settings = new ArrayList<>(
                List.of(this.cluster.properties("processhub.cluster.port=" + memberPort(member),
                        "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always")));
        if (this.size == 3
                && this.properties.stream().noneMatch((property) -> property.contains("partition-tolerance"))) {
            settings.add("processhub.partition-tolerance.strategy=majority-quorum");
            settings.add("processhub.partition-tolerance.majority-quorum.initial-cluster-size=3");
        }
        settings.addAll(this.properties);
        return TestJvm.of(this.main)
            .options(this.options.toArray(String[]::new))
            .options("-Dtest.port=" + commandPort(member), "-Dtest.members=" + addresses)
            .classPath(this.classPath)
            .log(this.logs.resolve("start-" + this.starts++ + "-member-" + member + ".log"))
            .start(TestCluster.merge(settings, more));
    }

    private int memberPort(int member) {
        return this.cluster.port() + member;
    }

    private int commandPort(int member) {
        return this.cluster.port() + 5 + member;
    }

    public void awaitConnected() {
        String all = String.valueOf(this.processes.size());
        eventually().alias("all members are connected")
            .failFast("A member has exited; see " + this.logs,
                    () -> !this.processes.values().stream().allMatch(TestJvm::isAlive))
            .until(() -> IntStream.of(running()).allMatch((member) -> all.equals(send(member, "members"))));
    }

    public int oldest() {
        return (int) ask(0, "oldest") - memberPort(0);
    }

    /** Kill members with SIGKILL, all at the same moment. */
    public void kill(int... members) {
        TestJvm.kill(IntStream.of(members).mapToObj(this.processes::remove).toList());
    }

    /** Suspend a member's process for a while. */
    public void freeze(int member, Duration duration) throws IOException, InterruptedException {
        signal(member, "STOP");
        Thread.sleep(duration);
        signal(member, "CONT");
    }

    public void signal(int member, String signal) throws IOException, InterruptedException {
        this.processes.get(member).signal(signal);
    }

    /** Shut a member down with SIGTERM. */
    public void stop(int member) {
        TestJvm jvm = this.processes.get(member);
        jvm.terminate();
        eventually().until(() -> !jvm.isAlive());
        this.processes.remove(member);
    }

    /** Disconnect a member from the others; it still reaches the database. */
    public void isolate(int member) {
        for (int other : running()) {
            if (other != member) {
                assertThat(send(other, "cut " + memberPort(member))).isEqualTo("ok");
                assertThat(send(member, "cut " + memberPort(other))).isEqualTo("ok");
            }
        }
    }

    public void heal() {
        IntStream.of(running()).forEach((member) -> assertThat(send(member, "restore")).isEqualTo("ok"));
        awaitConnected();
    }

    /** Send one command; return null if the member cannot be reached. */
    public @Nullable String send(int member, String command) {
        try (Client client = new Client(member)) {
            return client.tryOnce(command);
        }
    }

    /** Send one command that may take long on a busy machine. */
    public @Nullable String sendAndWait(int member, String command) {
        try (Client client = new Client(member)) {
            client.timeout = TIMEOUT;
            return client.tryOnce(command);
        }
    }

    public long ask(int member, String command) {
        return Long.parseLong(Objects.requireNonNull(send(member, command)));
    }

    /** Run a task for each number of a range, on {@value #CALLERS} clients at a time. */
    public void forEach(int from, int to, BiConsumer<Client, Integer> task) {
        AtomicInteger next = new AtomicInteger(from);
        callers((client, _) -> {
            for (int i = next.getAndIncrement(); i < to; i = next.getAndIncrement()) {
                task.accept(client, i);
            }
        }).join();
    }

    /** Start {@value #CALLERS} clients, each with its number. */
    public CompletableFuture<Void> callers(BiConsumer<Client, Integer> caller) {
        return CompletableFuture
            .allOf(IntStream.range(0, CALLERS).mapToObj((number) -> CompletableFuture.runAsync(() -> {
                try (Client client = new Client(number % this.size)) {
                    caller.accept(client, number);
                }
            }, Thread::startVirtualThread)).toArray(CompletableFuture[]::new));
    }

    @Override
    public void close() {
        this.closed = true;
        kill(running());
    }

    /** A client that behaves like one behind a load balancer. */
    public final class Client implements AutoCloseable {

        private Duration timeout = Duration.ofSeconds(11);

        private int member;

        private @Nullable Socket socket;

        private @Nullable BufferedReader in;

        public Client(int member) {
            this.member = member;
        }

        /** Repeat a command on one member after another until it is acknowledged. */
        public String call(String command) {
            long deadline = System.nanoTime() + TIMEOUT.toNanos();
            while (true) {
                String reply = tryOnce(command);
                if (reply != null && !reply.startsWith("error")) {
                    return reply;
                }
                if (JvmCluster.this.closed || System.nanoTime() - deadline > 0) {
                    throw new AssertionError(command + " was never acknowledged: " + reply);
                }
                close();
                this.member = (this.member + 1) % JvmCluster.this.size;
                LockSupport.parkNanos(Duration.ofMillis(200).toNanos());
            }
        }

        private @Nullable String tryOnce(String command) {
            try {
                if (this.socket == null || this.in == null) {
                    this.socket = new Socket(InetAddress.getLoopbackAddress(), commandPort(this.member));
                    this.socket.setTcpNoDelay(true);
                    this.socket.setSoTimeout((int) this.timeout.toMillis());
                    this.in = new BufferedReader(
                            new InputStreamReader(this.socket.getInputStream(), StandardCharsets.UTF_8));
                }
                this.socket.getOutputStream().write((command + "\n").getBytes(StandardCharsets.UTF_8));
                return this.in.readLine();
            }
            catch (IOException ex) {
                return null;
            }
        }

        @Override
        public void close() {
            try (Socket _ = this.socket) {
                this.socket = null;
            }
            catch (IOException ex) {
                throw new UncheckedIOException(ex);
            }
        }

    }

}
