package io.processhub.benchmarks.cluster;

import java.io.BufferedReader;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** A member in a separate JVM, which responds to text commands in order. */
final class MemberProcess {

    private final Process process;

    private final PrintWriter commands;

    private final BufferedReader responses;

    private final long begun = now();

    private String id = "?";

    private MemberProcess(Process process) {
        this.process = process;
        this.commands = new PrintWriter(process.outputWriter(StandardCharsets.UTF_8), true);
        this.responses = process.inputReader(StandardCharsets.UTF_8);
    }

    static long now() {
        return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
    }

    /**
     * Start a member without waiting for it.
     * @param log the file for the member's log output
     */
    static MemberProcess launch(List<String> jvm, Subject subject, List<String> arguments, Path log)
            throws IOException {
        List<String> command = new ArrayList<>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        // The CPU time of a compiler thread can be read only while the thread exists.
        command.add("-XX:-UseDynamicNumberOfCompilerThreads");
        // Standard output is reserved for responses.
        command.addAll(List.of("-Xlog:disable", "-Xlog:all=warning:stderr", "-XX:+DisplayVMOutputToStderr"));
        command.addAll(jvm);
        command.addAll(List.of("-cp", subject.classPath(), subject.main().getName()));
        command.addAll(arguments);
        return new MemberProcess(new ProcessBuilder(command).redirectError(new File(log.toString())).start());
    }

    /**
     * Wait until the application is ready and return its startup time in microseconds.
     */
    long awaitReady() {
        long ready = Long.parseLong(receive().split(" ")[1]);
        this.id = ask("id");
        return ready - this.begun;
    }

    String id() {
        return this.id;
    }

    void send(String command) {
        this.commands.println(command);
    }

    /** Read the response to the oldest outstanding command. */
    String receive() {
        try {
            String answer = this.responses.readLine();
            if (answer == null || answer.startsWith("failed")) {
                throw new IllegalStateException("member " + this.id + ": " + answer);
            }
            return answer;
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    String ask(String command) {
        send(command);
        return receive();
    }

    /** Execute a command whose response is a list of numbers. */
    double[] numbers(String command) {
        return Arrays.stream(ask(command).split(" ", -1)).mapToDouble(Double::parseDouble).toArray();
    }

    /** Send SIGKILL and return the time at which it was sent. */
    long kill() {
        long now = now();
        this.process.destroyForcibly();
        return now;
    }

    /** Send a signal and return the time at which it was sent. */
    long signal(String name) throws IOException {
        long now = now();
        new ProcessBuilder("kill", "-" + name, String.valueOf(this.process.pid())).start().onExit().join();
        return now;
    }

    /** Wait for the process to exit. */
    void awaitEnd() {
        this.process.onExit().orTimeout(1, TimeUnit.MINUTES).join();
    }

    /** End a training run, and wait until its JVM has written the cache and exited. */
    void finish() {
        this.commands.close();
        Thread.ofPlatform().daemon().start(() -> this.responses.lines().forEach(System.out::println));
        int status = this.process.onExit().orTimeout(10, TimeUnit.MINUTES).join().exitValue();
        if (status != 0) {
            throw new IllegalStateException("The training run exited with status " + status);
        }
    }

    /** Kill the process if it is still running, and wait for it to exit. */
    void end() {
        this.process.destroyForcibly();
        this.process.onExit().orTimeout(10, TimeUnit.SECONDS).join();
    }

    long pid() {
        return this.process.pid();
    }

}
