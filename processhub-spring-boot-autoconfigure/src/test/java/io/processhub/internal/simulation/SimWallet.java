package io.processhub.internal.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

import org.jspecify.annotations.Nullable;

/**
 * The bean of a simulated entity. Its ledger only grows, and every entry is unique:
 * {@code d7} is a deposit, {@code r8@<millis>} is a reminder, and {@code f8@<millis>}
 * records that the reminder has fired.
 */
final class SimWallet {

    private final List<String> ledger = new ArrayList<>();

    /** Changes without a save, so only the export before a passivation preserves it. */
    private int visits;

    SimWallet(byte @Nullable [] state) {
        if (state != null) {
            List<String> words = words(state);
            this.visits = Integer.parseInt(words.getFirst());
            this.ledger.addAll(words.subList(1, words.size()));
        }
    }

    private static List<String> words(byte[] state) {
        return Arrays.asList(new String(state, StandardCharsets.UTF_8).split(" ", -1));
    }

    /** Return the state, or {@code null} if the wallet has never been changed. */
    byte @Nullable [] export() {
        return (this.visits == 0 && this.ledger.isEmpty()) ? null : state();
    }

    byte[] state() {
        StringBuilder text = new StringBuilder().append(this.visits);
        this.ledger.forEach((entry) -> text.append(' ').append(entry));
        return text.toString().getBytes(StandardCharsets.UTF_8);
    }

    List<String> ledger() {
        return List.copyOf(this.ledger);
    }

    void add(String entry) {
        this.ledger.add(entry);
    }

    void visit() {
        this.visits++;
    }

    int visits() {
        return this.visits;
    }

    /** Return the earliest reminder that has not fired. */
    @Nullable String nextReminder() {
        return this.ledger.stream()
            .filter((entry) -> entry.startsWith("r") && !this.ledger.contains(fired(entry)))
            .min(Comparator.comparing(SimWallet::timeOf))
            .orElse(null);
    }

    static String fired(String reminder) {
        return "f" + reminder.substring(1);
    }

    static Instant timeOf(String reminder) {
        return Instant.ofEpochMilli(Long.parseLong(reminder.substring(reminder.indexOf('@') + 1)));
    }

}
