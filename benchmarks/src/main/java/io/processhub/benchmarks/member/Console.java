package io.processhub.benchmarks.member;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintStream;
import java.lang.management.ManagementFactory;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

import io.processhub.benchmarks.report.Cpu;

/**
 * The command interface of a ProcessHub, Ignite or Pekko member. Each command is a line
 * on standard input, and each response is a line on standard output. Children are named
 * c0, c1 and so on.
 */
public final class Console {

    private final Map<String, Command> commands = new HashMap<>();

    private final PrintStream responses = System.out;

    /** Executes a command with the given arguments. */
    @FunctionalInterface
    public interface Command {

        Object answer(List<String> words) throws Exception;

    }

    /** Create the console and redirect all other output to standard error. */
    public Console() {
        System.setOut(System.err);
    }

    /** Register a command. */
    public Console on(String name, Command command) {
        this.commands.put(name, command);
        return this;
    }

    /**
     * Like {@link #serve(Journal)}, and also measure calls on request.
     * @param call the function that calls a child
     */
    public void serve(Journal journal, Callers.Call call) throws IOException {
        on("ask", (words) -> ask(journal, call, words)).serve(journal);
    }

    /**
     * Report that the member is ready, and execute commands until standard input closes.
     */
    public void serve(Journal journal) throws IOException {
        on("summary", (_) -> journal.summary());
        on("changed", (_) -> journal.members());
        on("since", (words) -> journal.since(Long.parseLong(words.getFirst())));
        on("heap", (_) -> Heap.used());
        on("threads", (_) -> ManagementFactory.getThreadMXBean().getThreadCount());
        on("cpu", (_) -> Cpu.used());
        on("compilation", (_) -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
        this.responses.println("ready " + Journal.now());
        BufferedReader lines = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
            this.responses.println(answer(List.of(line.split(" "))));
        }
        Runtime.getRuntime().halt(0);
    }

    /**
     * Measure calls. The arguments are {@code local} or {@code remote}, the number of
     * children, the number of callers, and the duration in milliseconds.
     */
    private static String ask(Journal journal, Callers.Call call, List<String> words) throws Exception {
        boolean local = words.get(0).equals("local");
        List<String> children = IntStream.range(0, Integer.parseInt(words.get(1)))
            .filter((i) -> journal.isHere(i) == local)
            .mapToObj((i) -> "c" + i)
            .toList();
        return new Callers(call, children).measure(Integer.parseInt(words.get(2)), Long.parseLong(words.get(3)));
    }

    private Object answer(List<String> words) {
        Command command = this.commands.get(words.getFirst());
        if (command == null) {
            return "failed: no such command: " + words;
        }
        try {
            return command.answer(words.subList(1, words.size()));
        }
        catch (Exception ex) {
            ex.printStackTrace();
            return "failed " + Arrays.toString(ex.toString().split("\\R"));
        }
    }

}
