package io.processhub.internal.storage.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.PauseStore;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * Reads the inboxes and lanes of a {@link MessageTable}, and delegates all other work.
 */
final class JdbcMessageStore implements MessageStore {

    private static final int FRONTS_PER_QUERY = 50;

    private final SqlExecutor executor;

    private final MessageTable table;

    private final WithdrawalRows withdrawals;

    private final MessageWriter writer;

    private final MessageListings listings;

    private final MessageCleanup cleanup;

    private final JdbcPauseStore pauses;

    private final SenderSearch senders;

    private final Map<Integer, SharedRequests<InboxRead, Map<String, List<StoredMessage>>>> inboxReads = new ConcurrentHashMap<>();

    private record InboxRead(String inbox, long now) {
    }

    JdbcMessageStore(SqlExecutor executor, String table, String hubId, InstantSource clock) {
        this.executor = executor;
        this.table = new MessageTable(table, hubId);
        this.withdrawals = new WithdrawalRows(executor, this.table, clock);
        this.writer = new MessageWriter(executor, this.table, this.withdrawals);
        this.listings = new MessageListings(executor, this.table);
        this.cleanup = new MessageCleanup(this.table);
        this.senders = new SenderSearch(executor, this.table);
        this.pauses = new JdbcPauseStore(executor, table, hubId, this.table.kinds().queue(RowKind.PAUSE));
    }

    MessageWriter writer() {
        return this.writer;
    }

    MessageCleanup cleanup() {
        return this.cleanup;
    }

    @Override
    public String slotOf(ChildKey receiver, String name) {
        return TextDigest.hex(this.table.inbox(receiver), name);
    }

    @Override
    public Lane laneOf(String type, HubMessage.Priority priority, @Nullable String group) {
        return Lane.of(this.table.hubId(), type, priority, group);
    }

    @Override
    public PauseStore pauses() {
        return this.pauses;
    }

    @Override
    public boolean exists(StoredMessage message) {
        return this.writer.exists(message);
    }

    @Override
    public boolean start(StoredMessage message) {
        return this.writer.start(message);
    }

    @Override
    public void retryAt(StoredMessage message, long time, int attempts, String error) {
        this.writer.retryAt(message, time, attempts, error);
    }

    @Override
    public void updateNote(StoredMessage deadLetter) {
        this.writer.updateNote(deadLetter);
    }

    @Override
    public List<StoredMessage> confirmDead(List<StoredMessage> deadLetters) {
        return this.writer.confirmDead(deadLetters);
    }

    @Override
    public boolean discard(StoredMessage message, long now) {
        return this.withdrawals.discard(message, now);
    }

    @Override
    public List<StoredMessage> discardUnlocked(List<StoredMessage> messages, long now) {
        return this.withdrawals.discardUnlocked(messages, now);
    }

    @Override
    public void requestInterrupts(List<StoredMessage> messages) {
        this.withdrawals.requestInterrupts(messages);
    }

    @Override
    public Map<String, Boolean> findWithdrawn(List<StoredMessage> running) {
        return this.withdrawals.findWithdrawn(running);
    }

    @Override
    public Page list(Status status, @Nullable String after, int limit, Predicate<StoredMessage> filter) {
        return this.listings.list(status, after, limit, filter);
    }

    @Override
    public List<StoredMessage> listTo(ChildKey receiver, Status status, int limit) {
        return this.listings.listTo(receiver, status, limit);
    }

    @Override
    public List<StoredMessage> listProvisional() {
        return this.listings.listProvisional();
    }

    @Override
    public Backlog backlog(long now) {
        return this.listings.backlog(now);
    }

    private <T> List<T> query(Sql sql, SqlSession.RowReader<T> reader) {
        return this.executor.execute((session) -> MessageTable.query(session, sql, reader));
    }

    @Override
    public List<StoredMessage> findAll(List<String> slots) {
        return query(new Sql(this.table.select() + " where ").in("slot", slots)
            .add(" and hub_id = ?", this.table.hubId())
            .add(this.table.kinds().andIsMessage())
            .add(" order by seq + 0"), MessageTable::read);
    }

    @Override
    public List<StoredMessage> next(ChildKey receiver, long now, int limit) {
        return this.inboxReads
            .computeIfAbsent(limit,
                    (_) -> new SharedRequests<>(
                            (reads) -> this.executor.execute((session) -> readInboxes(session, reads, limit))))
            .execute(new InboxRead(this.table.inbox(receiver), now), 0)
            .getOrDefault(receiver.value(), List.of());
    }

    private Map<String, List<StoredMessage>> readInboxes(SqlSession session, List<InboxRead> reads, int limit)
            throws SQLException {
        long now = reads.stream().mapToLong(InboxRead::now).max().orElseThrow();
        List<String> inboxes = reads.stream().map(InboxRead::inbox).distinct().toList();
        Map<Long, StoredMessage> bySequence = new TreeMap<>();
        String columns = this.table.select() + " where inbox = %1$s and %2$s and sender not in (select sender from "
                + this.table.name() + " where retry_inbox = %1$s and retry_at > ?)";
        String page = "(" + columns + " order by inbox, due_at, seq" + session.dialect().limit(limit) + ")";
        for (Sql sql : this.table.queries(session).pages(session, inboxes, now, page)) {
            MessageTable.query(session, sql, (row) -> Map.entry(row.getLong("seq"), MessageTable.read(row)))
                .forEach((row) -> bySequence.put(row.getKey(), row.getValue()));
        }
        return bySequence.values().stream().collect(Collectors.groupingBy((message) -> message.call().receiver()));
    }

    @Override
    public List<StoredMessage> nextFrom(ChildKey receiver, String sender, long now, int limit) {
        String inbox = this.table.inbox(receiver);
        return this.executor.execute((session) -> {
            String page = "(" + this.table.select()
                    + " where inbox = ? and due_at between ? and ? and sender = ? order by inbox, due_at, seq"
                    + session.dialect().limit(limit) + ")";
            return MessageTable.query(session,
                    new Sql(page + " union all " + page, inbox, 0L, 0L, sender, inbox, 1L, now, sender),
                    (row) -> Map.entry(row.getLong("seq"), MessageTable.read(row)));
        }).stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
    }

    @Override
    public @Nullable String firstSender(ChildKey receiver, Lane lane, long now) {
        // With a plain condition on the lane, the database might scan the lane's index.
        Sql sql = new Sql(
                "select sender from " + this.table.name()
                        + " where inbox = ? and due_at <= ? and coalesce(poll_queue, '') ",
                this.table.inbox(receiver), now)
            .add(lane.equals(Lane.NONE) ? new Sql("< ?", String.valueOf(Lane.FIRST_LETTER))
                    : new Sql("= ?", lane.value()))
            .add(" and sender not in (select sender from " + this.table.name()
                    + " where retry_inbox = ? and retry_at > ?)", this.table.inbox(receiver), now);

        return this.executor.execute((session) -> MessageTable.query(session,
                new Sql("").add(sql).add(" order by inbox, due_at, seq" + session.dialect().limit(1)),
                (row) -> row.getString(1)))
            .stream()
            .findFirst()
            .orElse(null);
    }

    @Override
    public @Nullable String findFrom(String sender, ChildKey receiver, long now) {
        return this.senders.findDue(sender, receiver, now);
    }

    @Override
    public List<Head> headsOf(ChildKey receiver, long now) {
        return query(
                new Sql("select sender, coalesce(poll_queue, '') as lane, least(due_at, 1) as late, min(due_at),"
                        + " min(seq) from " + this.table.name()
                        + " where inbox = ? and due_at <= ? and sender not in (select sender from " + this.table.name()
                        + " where retry_inbox = ? and retry_at > ?) group by sender, lane, late",
                        this.table.inbox(receiver), now, this.table.inbox(receiver), now),
                (row) -> Map.entry(row.getLong(5),
                        new Head(row.getString(1), Lane.parse(row.getString(2)), row.getLong(3) != 0,
                                row.getLong((row.getLong(3) != 0) ? 4 : 5))))
            .stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .toList();
    }

    @Override
    public List<Lane> lanesOf(ChildKey receiver, long now) {
        return query(
                new Sql("select coalesce(poll_queue, '') as lane, min(seq) from " + this.table.name()
                        + " where inbox = ? and due_at <= ? group by lane", this.table.inbox(receiver), now),
                (row) -> Map.entry(row.getLong(2), Lane.parse(row.getString(1))))
            .stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
    }

    @Override
    public @Nullable StoredMessage findIn(Lane lane) {
        List<StoredMessage> first = this.executor.execute((session) -> MessageTable.query(session,
                lanePage(session, this.table.select(), new LaneRange(lane, -1, 1)), MessageTable::read));
        return first.isEmpty() ? null : first.getFirst();
    }

    @Override
    public List<List<InLane>> readLanes(List<LaneRange> ranges) {
        return this.executor.execute((session) -> {
            List<List<InLane>> pages = new ArrayList<>();
            for (List<LaneRange> part : session.split(ranges, (_) -> 0)) {
                Sql sql = new Sql("");
                for (int i = 0; i < part.size(); i++) {
                    Sql page = lanePage(session,
                            "select " + pages.size() + " as page_index, receiver, poll_at from " + this.table.name(),
                            part.get(i));
                    sql = (part.size() == 1) ? page : sql.add((i == 0) ? "(" : " union all (").add(page).add(")");
                    pages.add(new ArrayList<>());
                }
                MessageTable
                    .query(session, sql,
                            (row) -> Map.entry(row.getInt(1),
                                    new InLane(ChildKey.of(row.getString(2)), row.getLong(3))))
                    .forEach((row) -> pages.get(row.getKey()).add(row.getValue()));
            }
            // A union need not keep the order of its parts.
            pages.forEach((rows) -> rows.sort(Comparator.comparingLong(InLane::position)));
            return pages;
        });
    }

    /**
     * Stored rows may still have a lane although they have left their inboxes.
     */
    private static Sql lanePage(SqlSession session, String from, LaneRange range) {
        return new Sql(from
                + " where poll_queue = ? and poll_at > ? and coalesce(inbox, '') <> '' order by poll_queue, poll_at"
                + session.dialect().limit(range.limit()), range.lane().value(), range.after());
    }

    @Override
    public int countDue(ChildKey receiver, long now, int limit) {
        return this.executor.execute((session) -> {
            String rows = "(select 1 as one from " + this.table.name() + " where inbox = %s and %s"
                    + session.dialect().limit(limit) + ")";
            Sql due = this.table.queries(session).due(session, this.table.inbox(receiver), now, rows);
            return Math.min(limit,
                    MessageTable.query(session, new Sql("select count(*) from ").add(due), (row) -> row.getInt(1))
                        .getFirst());
        });
    }

    @Override
    public List<Due> findDue(long now, Due after, int limit) {
        return this.executor.execute((session) -> MessageTable.query(session,
                new Sql("select receiver, ready_at, seq, retry_at, poll_queue")
                    .add(fromDue(session, now, after, limit)),
                (row) -> new Due(ChildKey.of(row.getString(1)), row.getLong(2), row.getLong(3), row.getLong(4),
                        Lane.parse(row.getString(5)))));
    }

    @Override
    public long checksumOfDue(long now, Due after, int limit) {
        return this.executor.execute((session) -> MessageTable.query(session,
                new Sql("select sum(ready_at + seq) from (select ready_at, seq")
                    .add(fromDue(session, now, after, limit))
                    .add(") due"),
                (row) -> row.getLong(1)))
            .getFirst();
    }

    private Sql fromDue(SqlSession session, long now, Due after, int limit) throws SQLException {
        String queue = this.table.queue(Status.PENDING);
        long start = after.equals(Due.START) ? this.table.queries(session).startOf(session, queue, now)
                : after.readyAt();
        return new Sql(" from " + this.table.name() + " where queue = ? and ready_at <= ?", queue, now)
            .add(this.table.pageAfter(session, start, after.sequence(), limit));
    }

    @Override
    public void checkSnapshots() {
        this.executor.execute((session) -> {
            this.table.queries(session).checkSnapshots(session);
            return true;
        });
    }

    @Override
    public @Nullable LongSnapshot longSnapshot() {
        return this.table.longSnapshot();
    }

    @Override
    public List<StoredMessage> frontsOf(List<ChildKey> receivers, long now, int limit) {
        String from = "(" + selectOutline("");
        List<String> inboxes = receivers.stream().map(this.table::inbox).toList();
        return this.executor.execute((session) -> {
            String end = session.dialect().limit(limit) + ")";
            String first = from + " where inbox = ? and due_at between ? and ? order by inbox, due_at, seq" + end;
            String all = String.join(" union all ", first, first,
                    from + " where retry_inbox = ? and retry_at > ?" + end);
            Map<Long, StoredMessage> bySequence = new TreeMap<>();
            for (List<String> part : inboxes.stream().gather(Gatherers.windowFixed(FRONTS_PER_QUERY)).toList()) {
                Sql sql = new Sql("").each(part, all, " union all ",
                        (name) -> List.of(name, 0L, 0L, name, 1L, now, name, now));
                MessageTable.query(session, sql, JdbcMessageStore::readOutline)
                    .forEach((row) -> bySequence.put(row.sequence(), row.message()));
            }
            return List.copyOf(bySequence.values());
        });
    }

    @Override
    public List<StoredMessage> frontsOfSenders(List<StoredMessage> messages, long now) {
        Sql sql = new Sql("select * from ("
                + selectOutline(
                        ", row_number() over (partition by sender, least(due_at, 1) order by due_at, seq) as place")
                + " where inbox = ? and due_at <= ? and ", this.table.inbox(messages.getFirst().receiver()), now)
            .in("sender", messages.stream().map(StoredMessage::sender).distinct().toList())
            .add(") ranked where place = 1 or retry_at > ? or ", now)
            .in("id", messages.stream().map(StoredMessage::id).toList())
            .add(" order by seq");
        return query(sql, (row) -> readOutline(row).message());
    }

    @Override
    public List<Outline> outlineDue(long now, @Nullable Outline after, int limit) {
        return this.executor.execute((session) -> {
            Sql page = (after != null)
                    ? this.table.pageAfter(session, after.message().readyAt(), after.sequence(), limit)
                    : this.table.pageAfter(session,
                            this.table.queries(session).startOf(session, this.table.queue(Status.PENDING), now), 0,
                            limit);
            return MessageTable.query(session, dueOutlines(now).add(page), JdbcMessageStore::readOutline);
        });
    }

    @Override
    public List<Outline> outlineLatest(long now, int limit) {
        return this.executor.execute((session) -> MessageTable.query(session,
                dueOutlines(now).add(" order by queue desc, ready_at desc, seq desc" + session.dialect().limit(limit)),
                JdbcMessageStore::readOutline));
    }

    private Sql dueOutlines(long now) {
        return new Sql(selectOutline("") + " where queue = ? and ready_at <= ?", this.table.queue(Status.PENDING), now);
    }

    @Override
    public List<StoredMessage> refresh(List<StoredMessage> messages) {
        return this.executor.execute((session) -> {
            List<StoredMessage> found = new ArrayList<>();
            for (List<StoredMessage> part : session.split(messages, (_) -> 0)) {
                found.addAll(MessageTable.query(session,
                        new Sql(selectOutline("") + " where ")
                            .in("slot", part.stream().map(StoredMessage::slot).toList())
                            .add(" and ")
                            .in("id", part.stream().map(StoredMessage::id).toList())
                            .add(this.table.kinds().andInInbox()),
                        (row) -> readOutline(row).message()));
            }
            return found;
        });
    }

    /** A row without a lane has its group only in its context. */
    private String selectOutline(String more) {
        return "select seq, slot, id, sender, receiver, sent_at, due_at, attempts, retry_at, poll_queue, "
                + "last_attempt, case when poll_queue >= '" + Lane.FIRST_LETTER
                + "' then '' else context end as entries" + more + " from " + this.table.name();
    }

    private static Outline readOutline(ResultSet row) throws SQLException {
        return new Outline(new StoredMessage(row.getString("slot"), row.getString("id"), row.getString("sender"),
                new StoredMessage.Invocation(row.getString("receiver"), "", ""), null, row.getString("entries"),
                row.getLong("sent_at"), row.getLong("due_at"), Status.PENDING, row.getInt("attempts"), null,
                Lane.parse(row.getString("poll_queue")), row.getLong("retry_at"), row.getString("last_attempt")),
                row.getLong("seq"));
    }

}
