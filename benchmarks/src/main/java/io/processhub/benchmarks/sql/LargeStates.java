package io.processhub.benchmarks.sql;

import java.util.List;
import java.util.Optional;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.ChildCallException;
import io.processhub.HubProcess;
import io.processhub.ProcessHubOperations;
import io.processhub.State;
import io.processhub.benchmarks.member.Console;

/** The console commands that write more state than fits into the heap. */
record LargeStates(ProcessHubOperations hub) {

    private static final int SIZE = 200_000;

    private static final int CALLERS = 4;

    /**
     * Register {@code large TYPE COUNT}, which returns how many writes were acknowledged,
     * rejected as overloaded, and found again.
     */
    void offer(Console console) {
        console.on("large", (words) -> fill(words.get(0), Integer.parseInt(words.get(1))));
    }

    private String fill(String type, int count) {
        List<Document> written = IntStream.range(0, count)
            .mapToObj((i) -> this.hub.entity(Document.class, "d" + i, CallOptions.defaults().withEntityType(type)))
            .gather(Gatherers.mapConcurrent(CALLERS, LargeStates::write))
            .flatMap(Optional::stream)
            .toList();
        long found = written.stream()
            .gather(Gatherers.mapConcurrent(CALLERS, Document::length))
            .filter((length) -> length == SIZE)
            .count();
        return written.size() + " " + (count - written.size()) + " " + found;
    }

    private static Optional<Document> write(Document document) {
        try {
            document.write();
            return Optional.of(document);
        }
        catch (ChildCallException ex) {
            if (ex.reason() != ChildCallException.Reason.OVERLOADED) {
                throw ex;
            }
            return Optional.empty();
        }
    }

    interface Document {

        void write();

        int length();

    }

    @HubProcess(value = "durable", idleTimeout = "2h")
    static class Durable implements Document {

        private final State<String> text;

        Durable(State<String> text) {
            this.text = text;
        }

        @Override
        public void write() {
            this.text.set("x".repeat(SIZE));
        }

        @Override
        public int length() {
            return this.text.orElse("").length();
        }

    }

    @HubProcess(value = "in-memory", idleTimeout = "2h", durable = false)
    static class InMemory extends Durable {

        InMemory(State<String> text) {
            super(text);
        }

    }

}
