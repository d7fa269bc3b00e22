package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;

import io.processhub.ErasureSelector;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.storage.jdbc.dialect.Dialect;
import io.processhub.internal.storage.jdbc.dialect.EntityTable;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.ErasureStore.MessageRow;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StoredOrigin;
import io.processhub.internal.support.size.Size;
import org.jspecify.annotations.Nullable;

/**
 * Searches all of a hub's messages for an erasure. Indexes of senders, groups and
 * compensations would slow down every delivery, so the database filters the rows instead.
 * Each statement reads a bounded part, and concurrent erasures share a scan. Thread-safe.
 */
final class MessageSearch {

    /** How many rows a statement returns. */
    private static final Size PAGE = new Size("MessageSearch.PAGE", 1000, 10);

    /** How many rows a statement filters. */
    private static final Size WINDOW = new Size("MessageSearch.WINDOW", 20_000, 500);

    /** Lets about a hundred searches share a scan. */
    private static final int SEARCH_BYTES = 2500;

    private static final int CONCURRENT_ACTIONS = 4;

    /** The characters that JSON may store as escapes. */
    private static final Pattern ESCAPED = Pattern.compile("[^ -~]|[\"\\\\]");

    /** An operator's retry makes a dead letter pending, so those come first. */
    private static final List<RowKind> SCAN_ORDER = List.of(RowKind.DEAD, RowKind.PENDING, RowKind.STARTED,
            RowKind.DISCARDED, RowKind.COMPENSATED, RowKind.PAUSE);

    private final SqlExecutor executor;

    private final SqlExecutor snapshots;

    private final String table;

    private final RowKindCodec kinds;

    private final SharedRequests<Search, Boolean> scans = new SharedRequests<>(this::scan);

    private final BlockingQueue<Lookup> lookups = new LinkedBlockingQueue<>();

    /** A snapshot occupies its connection throughout, so only one is open at a time. */
    private final Object snapshotLock = new Object();

    /** Shrinks after a failure, because a slow disk could time out forever. */
    private volatile int window = WINDOW.get();

    MessageSearch(SqlExecutor executor, String table, EntityTable entities) {
        this.executor = executor;
        this.snapshots = executor.forLongWork();
        this.table = table;
        this.kinds = new RowKindCodec(entities.hubId());
    }

    String queue(RowKind kind) {
        return this.kinds.queue(kind);
    }

    void search(ErasureSelector selector, Consumer<List<MessageRow>> action) {
        Search search = new Search(selector, action);
        this.scans.execute(search, SEARCH_BYTES);
        if (search.failure != null) {
            throw search.failure;
        }
    }

    @Nullable List<MessageRow> findInSnapshot(ErasureSelector selector, Predicate<MessageRow> selected) {
        Lookup lookup = new Lookup(selector, selected);
        this.lookups.add(lookup);
        synchronized (this.snapshotLock) {
            if (this.lookups.contains(lookup)) {
                List<Lookup> batch = new ArrayList<>();
                this.lookups.drainTo(batch);
                try {
                    withWindow((size) -> lookUp(batch, size));
                    batch.forEach(Lookup::complete);
                }
                catch (RuntimeException ex) {
                    batch.forEach((failed) -> failed.failure = ex);
                }
            }
        }
        return lookup.result();
    }

    /** Return whether no scan has to follow. */
    private boolean lookUp(List<Lookup> batch, int size) {
        Sql filter = filterOf(batch.stream().map((lookup) -> lookup.selector).toList());
        List<MessageRow> all = this.executor.execute((session) -> readAtOnce(session, filter, size)).orElse(null);
        if (all != null) {
            batch.forEach((lookup) -> lookup.add(all));
        }
        else {
            this.snapshots.execute((session) -> readSnapshot(session, batch, filter, size));
        }
        return batch.stream().allMatch(Lookup::isOpen);
    }

    private boolean readSnapshot(SqlSession session, List<Lookup> batch, Sql filter, int size) throws SQLException {
        // The executor repeats this method after a conflict.
        batch.forEach(Lookup::clear);
        session.beginSnapshot();
        for (RowKind kind : SCAN_ORDER) {
            Position next = Position.START;
            while (!next.equals(Position.END) && batch.stream().anyMatch(Lookup::isOpen)) {
                Position end = findEnd(session, kind, next, size);
                List<MessageRow> page = readWindow(session, kind, next, end, filter);
                batch.forEach((lookup) -> lookup.add(page));
                next = Position.after(page, end);
            }
        }
        return true;
    }

    private boolean scan(List<Search> searches) {
        Sql filter = filterOf(searches.stream().map((search) -> search.selector).toList());
        withWindow((size) -> {
            SCAN_ORDER.forEach((kind) -> scan(kind, filter, size, searches));
            return true;
        });
        return true;
    }

    /**
     * Run a search that returns whether it is complete. Only then does the window grow,
     * or the scan after a snapshot would never get the smallest one.
     */
    private void withWindow(IntPredicate search) {
        int size = this.window;
        try {
            if (search.test(size)) {
                this.window = Math.min(2 * size, WINDOW.get());
            }
        }
        catch (RuntimeException ex) {
            this.window = Math.max(size / 4, WINDOW.minimum());
            throw ex;
        }
    }

    /** Return all matches if the hub has few messages, which saves most round trips. */
    private Optional<List<MessageRow>> readAtOnce(SqlSession session, Sql filter, int size) throws SQLException {
        Dialect dialect = session.dialect();
        Sql from = new Sql(" from " + this.table + " where ").in("queue",
                SCAN_ORDER.stream().map(this::queue).toList());
        if (session.exists(
                new Sql(dialect.byIndex() + "select 1").add(from).add(" order by queue" + dialect.rowAfter(size)))) {
            return Optional.empty();
        }
        session.beginSnapshot();
        return Optional.of(read(session, from.add(filter))).filter((rows) -> rows.size() < PAGE.get());
    }

    private void scan(RowKind kind, Sql filter, int size, List<Search> searches) {
        Position next = Position.START;
        while (!next.equals(Position.END) && searches.stream().anyMatch((search) -> search.failure == null)) {
            Position start = next;
            Position end = this.executor.execute((session) -> findEnd(session, kind, start, size));
            List<MessageRow> page = this.executor.execute((session) -> readWindow(session, kind, start, end, filter));
            deliver(page, searches);
            next = Position.after(page, end);
        }
    }

    private Sql rowsAfter(SqlSession session, RowKind kind, Position start) {
        return new Sql(" from " + this.table + " where queue = ?", queue(kind))
            .add(session.dialect().inboxQueries(this.table).andAfter(start.time(), start.sequence()));
    }

    private Position findEnd(SqlSession session, RowKind kind, Position start, int size) throws SQLException {
        Sql sql = new Sql(session.dialect().byIndex() + "select ready_at, seq").add(rowsAfter(session, kind, start))
            .add(" order by queue, ready_at, seq" + session.dialect().rowAfter(size - 1));
        List<Position> found = session.query(sql, (row) -> new Position(row.getLong(1), row.getLong(2)));
        return found.isEmpty() ? Position.END : found.getFirst();
    }

    private List<MessageRow> readWindow(SqlSession session, RowKind kind, Position start, Position end, Sql filter)
            throws SQLException {
        return read(session,
                rowsAfter(session, kind, start)
                    .add(session.dialect().inboxQueries(this.table).andUpTo(end.time(), end.sequence()))
                    .add(filter));
    }

    private List<MessageRow> read(SqlSession session, Sql from) throws SQLException {
        Sql sql = new Sql(session.dialect().byIndex() + "select queue, ready_at, seq, slot, id, sender, receiver,"
                + " compensation, case when status = 'PAUSE' then args else context end, method, attempts, due_at")
            .add(from)
            .add(" order by queue, ready_at, seq" + session.dialect().limit(PAGE.get()));
        return session.query(sql,
                (row) -> new MessageRow(Objects.requireNonNull(this.kinds.decode(row.getString(1))), row.getLong(2),
                        row.getLong(12), row.getLong(3), row.getString(4), row.getString(5), row.getString(6),
                        row.getString(7), row.getString(8), row.getString(9), row.getString(10), row.getInt(11)));
    }

    private static void deliver(List<MessageRow> page, List<Search> searches) {
        if (!page.isEmpty()) {
            var _ = searches.stream()
                .gather(Gatherers.mapConcurrent(CONCURRENT_ACTIONS, (search) -> search.accept(page)))
                .toList();
        }
    }

    /**
     * Return a condition that holds for every row that concerns one of the selectors, and
     * for the compensations whose original sender is unknown.
     */
    private static Sql filterOf(List<ErasureSelector> selectors) {
        List<String> inJson = selectors.stream().map((selector) -> unescapedPartOf(textOf(selector))).toList();
        Sql sql = new Sql(" and (status = 'PAUSE' and (").each(inJson, "position(? in args) > 0", " or ", List::of)
            .add(") or compensation is not null and (")
            .each(inJson, "position(? in compensation) > 0", " or ", List::of)
            .add(") or position(? in context) > 0 and position(? in context) = 0", StoredOrigin.FAILURE,
                    StoredOrigin.ENTRY)
            .add(" or position(? in context) > 0 and (", StoredOrigin.ENTRY)
            .each(inJson, "position(? in context) > 0", " or ", List::of)
            .add(")");
        List<String> entities = new ArrayList<>();
        for (ErasureSelector selector : selectors) {
            String text = textOf(selector);
            if (selector.group() != null) {
                sql.add(" or position(? in context) > 0", unescapedPartOf(text));
            }
            else if (selector.prefix() != null) {
                sql.add(" or position(? in sender) > 0 or position(? in receiver) > 0", text, text);
            }
            else {
                entities.add(text);
            }
        }
        if (!entities.isEmpty()) {
            sql.add(" or ").in("sender", entities).add(" or ").in("receiver", entities);
        }
        return sql.add(")");
    }

    /** Return the group, or a text that each selected child ID contains. */
    private static String textOf(ErasureSelector selector) {
        String group = selector.group();
        String type = selector.type();
        return (group != null) ? group : ((type != null) ? EntityKeys.prefixOf(type) : "/")
                + ((selector.id() != null) ? selector.id() : selector.prefix());
    }

    private static String unescapedPartOf(String text) {
        return ESCAPED.splitAsStream(text).max(Comparator.comparingInt(String::length)).orElse("");
    }

    private record Position(long time, long sequence) {

        static final Position START = new Position(Long.MIN_VALUE, 0);

        static final Position END = new Position(Long.MAX_VALUE, Long.MAX_VALUE);

        /** Return where a scan continues, given a page and the end of its window. */
        static Position after(List<MessageRow> page, Position end) {
            return (page.size() < PAGE.get()) ? end : new Position(page.getLast().readyAt(), page.getLast().sequence());
        }

    }

    /** One erasure's part in a snapshot. Its failure does not affect the others. */
    private static final class Lookup {

        private final ErasureSelector selector;

        private final Predicate<MessageRow> selected;

        private final List<MessageRow> rows = new ArrayList<>();

        /** Excludes pauses, because all of them remain until the last search. */
        private int messages;

        private boolean complete;

        private volatile @Nullable RuntimeException failure;

        Lookup(ErasureSelector selector, Predicate<MessageRow> selected) {
            this.selector = selector;
            this.selected = selected;
        }

        void clear() {
            this.rows.clear();
            this.messages = 0;
        }

        boolean isOpen() {
            return this.failure == null && this.messages <= PAGE.get();
        }

        void add(List<MessageRow> page) {
            try {
                for (MessageRow row : page) {
                    if (isOpen() && this.selected.test(row)) {
                        this.rows.add(row);
                        this.messages += (row.kind() != RowKind.PAUSE) ? 1 : 0;
                    }
                }
            }
            catch (RuntimeException ex) {
                this.failure = ex;
            }
        }

        void complete() {
            this.complete = isOpen();
        }

        @Nullable List<MessageRow> result() {
            if (this.failure != null) {
                throw this.failure;
            }
            return this.complete ? this.rows : null;
        }

    }

    /** One erasure's part in a scan. Its failure does not affect the others. */
    private static final class Search {

        private final ErasureSelector selector;

        private final Consumer<List<MessageRow>> action;

        private volatile @Nullable RuntimeException failure;

        Search(ErasureSelector selector, Consumer<List<MessageRow>> action) {
            this.selector = selector;
            this.action = action;
        }

        Search accept(List<MessageRow> page) {
            try {
                if (this.failure == null) {
                    this.action.accept(page);
                }
            }
            catch (RuntimeException ex) {
                this.failure = ex;
            }
            return this;
        }

    }

}
