package io.processhub.generated;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One ordinary way to write a method in which nothing fails by itself.
 *
 * @param transactional whether the method has {@code @Transactional}
 */
record Style(Entry entry, boolean transactional, List<Step> steps) {

    /** What invokes the method. */
    enum Entry {

        CALL, KEYED_CALL, MESSAGE, ALARM, CALLBACK

    }

    enum Step {

        /** Increment a counter in the state. */
        STATE,

        /** Insert a row through a Spring Data repository. */
        REPOSITORY,

        /** Insert a row within a {@code TransactionTemplate}. */
        TRANSACTION_TEMPLATE,

        /** Insert a row with a {@code JdbcTemplate}, which begins no transaction. */
        JDBC_TEMPLATE,

        /** Query through a service that has {@code @Transactional} on its class. */
        READING_SERVICE

    }

    private static final Set<Step> WRITING_TRANSACTIONS = Set.of(Step.REPOSITORY, Step.TRANSACTION_TEMPLATE);

    /** Return all styles that have a number of steps. */
    static List<Style> all(int length) {
        List<Style> all = new ArrayList<>();
        for (List<Step> steps : sequences(length)) {
            for (Entry entry : Entry.values()) {
                all.addAll(List.of(new Style(entry, false, steps), new Style(entry, true, steps)));
            }
        }
        return all;
    }

    private static List<List<Step>> sequences(int length) {
        return (length == 0) ? List.of(List.of())
                : sequences(length - 1).stream()
                    .flatMap((first) -> Stream.of(Step.values())
                        .map((last) -> Stream.concat(first.stream(), Stream.of(last)).toList()))
                    .toList();
    }

    /** Return whether the state changes before the first of several commits. */
    boolean isRejected() {
        return !this.transactional && this.steps.stream().anyMatch(WRITING_TRANSACTIONS::contains)
                && beforeFirstTransaction().contains(Step.STATE);
    }

    private List<Step> beforeFirstTransaction() {
        return this.steps.stream().takeWhile((step) -> !WRITING_TRANSACTIONS.contains(step)).toList();
    }

    /** Return how many changes of the state one invocation commits. */
    long changes() {
        return isRejected() ? 0 : this.steps.stream().filter(Step.STATE::equals).count();
    }

    /**
     * Return how many rows one invocation commits. The hub cannot see SQL outside a
     * transaction.
     */
    long rows() {
        return (isRejected() ? beforeFirstTransaction() : this.steps).stream()
            .filter((step) -> step == Step.JDBC_TEMPLATE || WRITING_TRANSACTIONS.contains(step))
            .count();
    }

}
