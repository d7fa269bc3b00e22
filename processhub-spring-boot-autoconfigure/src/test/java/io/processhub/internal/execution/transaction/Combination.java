package io.processhub.internal.execution.transaction;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * One way to write and to break a method, and what the commit rule in the manual
 * prescribes for it.
 * <p>
 * The method makes change 1, runs its inner transaction (change 2), makes change 3 and
 * returns. An asynchronous result then makes change 4. The fault strikes once.
 */
record Combination(Entry entry, Advice advice, Inner inner, Result result, Point point, Fault fault) {

    enum Entry {

        CALL, KEYED_CALL, MESSAGE, ALARM, LISTENER, RUN

    }

    enum Advice {

        NONE, TRANSACTIONAL, RETRY, RETRY_TRANSACTIONAL

    }

    enum Inner {

        NONE, READ_ONLY, SQL, SQL_AND_CHANGE, REQUIRES_NEW, ROLLED_BACK

    }

    enum Result {

        VOID, FUTURE, MONO

    }

    enum Point {

        NOWHERE, BEFORE_INNER, WITHIN_INNER, AFTER_INNER, BEFORE_RETURN, AFTER_COMMIT, IN_RESULT, END_OF_RESULT

    }

    enum Fault {

        EXCEPTION, BUSINESS_EXCEPTION, REPLACED, KILLED

    }

    static List<Combination> all() {
        return Stream.of(Entry.values())
            .flatMap((entry) -> Stream.of(Advice.values())
                .flatMap((advice) -> Stream.of(Inner.values())
                    .flatMap((inner) -> Stream.of(Result.values())
                        .flatMap((result) -> Stream.of(Point.values())
                            .flatMap((point) -> Stream.of(Fault.values())
                                .map((fault) -> new Combination(entry, advice, inner, result, point, fault)))))))
            .filter(Combination::isPossible)
            .toList();
    }

    private boolean isPossible() {
        boolean reached = switch (this.point) {
            case NOWHERE -> this.fault == Fault.EXCEPTION;
            case BEFORE_RETURN -> true;
            case BEFORE_INNER, AFTER_INNER -> this.inner != Inner.NONE;
            case WITHIN_INNER -> this.inner != Inner.NONE && this.fault != Fault.BUSINESS_EXCEPTION;
            case AFTER_COMMIT ->
                isTransactional() && this.result == Result.VOID && this.fault != Fault.BUSINESS_EXCEPTION;
            case IN_RESULT, END_OF_RESULT -> this.result != Result.VOID;
        };
        // A call must not leave its changes out of a transaction of its own.
        boolean splits = this.inner == Inner.SQL && !isTransactional() && this.entry != Entry.RUN;
        return reached && !splits && (this.result == Result.VOID || hasCaller())
        // Whether Spring retries a future depends on its version.
                && !(isRetried() && this.result == Result.FUTURE)
                && (this.entry != Entry.RUN || this.advice == Advice.NONE || this.advice == Advice.TRANSACTIONAL);
    }

    boolean hasCaller() {
        return this.entry == Entry.CALL || this.entry == Entry.KEYED_CALL;
    }

    boolean isTransactional() {
        return this.advice == Advice.TRANSACTIONAL || this.advice == Advice.RETRY_TRANSACTIONAL;
    }

    private boolean isRetried() {
        return this.advice == Advice.RETRY || this.advice == Advice.RETRY_TRANSACTIONAL;
    }

    boolean throwsException() {
        return this.fault == Fault.EXCEPTION || this.fault == Fault.BUSINESS_EXCEPTION;
    }

    /**
     * Return what must be stored once all retries have ended. A keyed call is sent twice.
     */
    Expected expected() {
        Expected expected = new Expected();
        attempt(expected, this.point);
        if (!expected.complete && isRetried() && throwsException()) {
            if (this.result == Result.VOID) {
                attempt(expected, Point.NOWHERE);
            }
            else if (this.point.compareTo(Point.IN_RESULT) >= 0) {
                // Spring subscribes again, without invoking the method.
                expected.changes.add(4L);
                expected.complete = true;
            }
        }
        expected.fails = !expected.complete || this.point == Point.AFTER_COMMIT;
        expected.reportsCommit = expected.rows > 0 || !expected.changes.isEmpty();
        boolean repeated = switch (this.entry) {
            case KEYED_CALL, MESSAGE -> !expected.begun && this.fault != Fault.BUSINESS_EXCEPTION;
            case ALARM -> true;
            case CALL, LISTENER, RUN -> false;
        };
        if (repeated && !expected.complete) {
            attempt(expected, Point.NOWHERE);
        }
        return expected;
    }

    private void attempt(Expected stored, Point end) {
        Predicate<Point> reaches = (step) -> end == Point.NOWHERE || end.compareTo(step) >= 0;
        Expected pending = new Expected();
        Expected own = (this.entry == Entry.RUN && !isTransactional()) ? stored : pending;
        own.changes.add(1L);
        if (reaches.test(Point.AFTER_INNER)
                && Set.of(Inner.SQL, Inner.SQL_AND_CHANGE, Inner.REQUIRES_NEW).contains(this.inner)) {
            ((isTransactional() && this.inner != Inner.REQUIRES_NEW) ? pending : stored).rows++;
            stored.begun |= !isTransactional();
            if (this.inner == Inner.SQL_AND_CHANGE) {
                own.changes.add(2L);
                if (!isTransactional()) {
                    stored.commit(pending);
                }
            }
        }
        if (reaches.test(Point.BEFORE_RETURN)) {
            own.changes.add(3L);
        }
        if (reaches.test(Point.AFTER_COMMIT)) {
            stored.commit(pending);
            stored.complete = this.result == Result.VOID || end == Point.NOWHERE;
        }
        if (reaches.test(Point.END_OF_RESULT) && this.result != Result.VOID) {
            stored.changes.add(4L);
        }
    }

    static final class Expected {

        final List<Long> changes = new ArrayList<>();

        int rows;

        boolean begun;

        boolean complete;

        /** Whether the first request fails, if the fault is an exception. */
        boolean fails;

        boolean reportsCommit;

        private void commit(Expected pending) {
            this.changes.addAll(pending.changes);
            this.rows += pending.rows;
            this.begun = true;
            pending.changes.clear();
        }

    }

}
