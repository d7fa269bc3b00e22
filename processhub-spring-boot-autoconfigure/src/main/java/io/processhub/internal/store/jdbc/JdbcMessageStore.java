package io.processhub.internal.store.jdbc;

import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.internal.logging.EscapingLogger;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.runtime.TextDigest;
import io.processhub.internal.size.Size;
import io.processhub.internal.store.Lane;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.MessageStore;
import io.processhub.internal.store.PauseStore;
import io.processhub.internal.store.SharedRequests;
import io.processhub.internal.store.StoredGroup;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.StoredMessage.Status;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.store.jdbc.dialect.CombinedStatements;
import io.processhub.internal.store.jdbc.dialect.InboxQueries;
import io.processhub.internal.store.jdbc.dialect.Sql;
import io.processhub.internal.store.jdbc.dialect.SqlSession;
import io.processhub.internal.store.jdbc.session.SqlExecutor;
import io.processhub.internal.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The table of messages. An inbox is always read from its oldest remaining row
 * ({@link InboxQueries}), so a message whose transaction commits late is not skipped.
 * <p>
 * Each index serves one query, and no other index has that query's first column, so plans
 * do not depend on statistics. {@code inbox} is the receiver of a pending message,
 * {@code retry_inbox} that of a message awaiting a retry, and {@code queue} is the hub
 * and the status. {@code poll_queue} is the {@link Lane} of a pending message, and
 * {@code poll_at} its position there.
 * <p>
 * Two kinds of rows are in no inbox and have queues of their own, until they are purged.
 * A {@code STARTED} row holds the name of a running copy, and shows that no sender has
 * replaced or canceled the message. A discarded row keeps the status {@code PENDING}, so
 * that a running attempt can commit.
 * <p>
 * While the receiver of a named message has committed only a part of its work, the
 * running copy is a {@code STARTED} row without a sender. It retains the message's
 * position, and keeps every version from purging the name.
 * <p>
 * The dead letter of such a commit, named or not, is <em>provisional</em> until its
 * attempt has failed or been lost. It has a {@code poll_queue} of its own, and is read as
 * a pending message. If it is discarded, its status becomes {@code STARTED}, so that it
 * is neither restored nor consumed again.
 * <p>
 * An {@code INTERRUPT} row requests the interrupt of a slot's withdrawn messages that
 * have a lower sequence number, or of the one message with an ID. It has its own slot, so
 * that neither a replacement nor a running attempt touches it, and every version purges
 * it with the discarded rows.
 */
final class JdbcMessageStore implements MessageStore {

    private static final Logger log = EscapingLogger.of(JdbcMessageStore.class);

    private static final List<String> COLUMNS = List.of("slot", "id", "sender", "receiver", "method", "args",
            "compensation", "context", "sent_at", "due_at", "status", "attempts", "last_error", "hub_id", "queue",
            "ready_at", "inbox", "poll_at", "retry_inbox", "retry_at", "poll_queue");

    private static final List<String> COLUMNS_AND_SEQUENCE = Stream.concat(COLUMNS.stream(), Stream.of("seq")).toList();

    private static final List<String> COLUMNS_AND_NOTE = Stream.concat(COLUMNS.stream(), Stream.of("last_attempt"))
        .toList();

    /** How many failed messages of each status are searched without their index. */
    private static final int MAX_UNINDEXED = 1000;

    private static final Duration FORMAT_CHECK = Duration.ofSeconds(30);

    private static final String STARTED = "STARTED";

    private static final String INTERRUPT = "INTERRUPT";

    /** Begins the {@code poll_queue} of provisional dead letters, and no lane or hash. */
    private static final String PROVISIONAL = "!";

    /** Assigns the status of a row that is discarded. */
    static final String DISCARDED_STATUS = "status = case when status = 'DEAD' then 'STARTED' else status end";

    private static final Size PURGE_SIZE = Size.of("JdbcMessageStore.PURGE_SIZE", 1000);

    /** Overlapping reports can hold some snapshot at all times. */
    private static final Duration MAX_PURGE_DELAY = Duration.ofMinutes(5);

    private static final Size MIN_SCAN = Size.of("JdbcMessageStore.MIN_SCAN", 100);

    private static final int FRONTS_PER_QUERY = 50;

    private final SqlExecutor executor;

    private final String table;

    private final String hubId;

    private final InstantSource clock;

    private final String select;

    private final Map<Status, String> queues = new EnumMap<>(Status.class);

    private final String startedQueue;

    private final String discardedQueue;

    private final String provisionalQueue;

    private final JdbcPauseStore pauses;

    private final Map<Integer, SharedRequests<InboxRead, Map<String, List<StoredMessage>>>> inboxReads = new ConcurrentHashMap<>();

    private final SharedRequests<StoredMessage, Set<RowState>> rowReads = new SharedRequests<>(this::readRows);

    private final SharedRequests<StoredMessage, Set<String>> starts = new SharedRequests<>(this::startAll);

    /** Created by the first query, which reveals the dialect. */
    private final AtomicReference<@Nullable InboxQueries> queries = new AtomicReference<>();

    private volatile long namesPurgedAt = Time.nanos();

    /** Whether the table has the column and the index of {@code failure-*.sql}. */
    private volatile boolean upgraded;

    private volatile boolean warnedOfUnindexed;

    private volatile boolean hasProvisional;

    private volatile long nextFormatCheck = Time.nanos();

    private record InboxRead(String inbox, long now) {
    }

    private record RowState(String slot, String id, String status) {

        static RowState pending(StoredMessage message) {
            return new RowState(message.slot(), message.id(), Status.PENDING.name());
        }

        static RowState started(StoredMessage copy) {
            return new RowState(copy.originalSlot(), copy.id(), STARTED);
        }

        static RowState deadLetter(StoredMessage message) {
            return new RowState(message.id(), message.id(), Status.DEAD.name());
        }

        /** Return the row that retains the position of a message that has begun. */
        static RowState position(StoredMessage message) {
            return message.isNamed() ? new RowState(message.slot(), message.id(), STARTED) : deadLetter(message);
        }

        static RowState read(ResultSet row) throws SQLException {
            return new RowState(row.getString("slot"), row.getString("id"), row.getString("status"));
        }

    }

    private record ListedRow(long readyAt, long sequence, StoredMessage message) {
    }

    private record QueuedRow(String id, String queue, long sequence) {
    }

    JdbcMessageStore(SqlExecutor executor, String table, String hubId, InstantSource clock) {
        this.clock = clock;
        this.executor = executor;
        this.table = table;
        this.hubId = hubId;
        this.select = "select seq, " + String.join(", ", COLUMNS.subList(0, COLUMNS.indexOf("hub_id")))
                + ", ready_at, retry_at, poll_queue from " + table;
        this.startedQueue = TextDigest.hex(hubId, STARTED);
        this.discardedQueue = TextDigest.hex(hubId, "DISCARDED");
        this.provisionalQueue = PROVISIONAL + this.startedQueue.substring(1);
        this.pauses = new JdbcPauseStore(executor, table, hubId, TextDigest.hex(hubId, "PAUSE"));
        for (Status status : Status.values()) {
            this.queues.put(status, TextDigest.hex(hubId, status.name()));
        }
    }

    private InboxQueries queries(SqlSession session) {
        return Objects.requireNonNull(this.queries
            .updateAndGet((known) -> (known != null) ? known : session.dialect().inboxQueries(this.table)));
    }

    /**
     * Notice an upgrade of the table, or a restore that has undone one. The session must
     * be outside a transaction.
     */
    void checkFormat(SqlSession session) throws SQLException {
        if (Time.hasPassed(this.nextFormatCheck)) {
            this.upgraded = session.dialect().hasColumn(session, List.of(this.table), "last_attempt");
            this.nextFormatCheck = Time.after(FORMAT_CHECK);
        }
    }

    private String noteColumn() {
        return this.upgraded ? "last_attempt" : "null as last_attempt";
    }

    private String selectWithNote(SqlSession session) throws SQLException {
        checkFormat(session);
        return this.select.replace(" from ", ", " + noteColumn() + " from ");
    }

    private static StoredMessage readWithNote(ResultSet row) throws SQLException {
        return read(row).withNote(row.getString("last_attempt"));
    }

    private String inbox(ChildKey receiver) {
        return TextDigest.hex(this.hubId, receiver.value());
    }

    private String queue(Status status) {
        return Objects.requireNonNull(this.queues.get(status));
    }

    @Override
    public String slotOf(ChildKey receiver, String name) {
        return TextDigest.hex(inbox(receiver), name);
    }

    @Override
    public Lane laneOf(String type, HubMessage.Priority priority, @Nullable String group) {
        return Lane.of(this.hubId, type, priority, group);
    }

    @Override
    public PauseStore pauses() {
        return this.pauses;
    }

    /**
     * Apply changes within a transaction, and return whether all consumed messages
     * existed.
     */
    boolean apply(SqlSession session, List<MessageChange> changes) throws SQLException {
        List<StoredMessage> consumed = new ArrayList<>();
        List<StoredMessage> restored = new ArrayList<>();
        List<StoredMessage> required = new ArrayList<>();
        List<StoredMessage> abandoned = new ArrayList<>();
        SequencedMap<String, StoredMessage> sent = new LinkedHashMap<>();
        Set<String> canceled = new TreeSet<>();
        List<String> interrupted = new ArrayList<>();
        for (MessageChange change : changes) {
            switch (change) {
                case MessageChange.Consume(StoredMessage message) -> {
                    if (sent.containsKey(message.slot()) || canceled.contains(message.slot())) {
                        return false;
                    }
                    consumed.add(message);
                }
                case MessageChange.Send(StoredMessage message) -> sent.putLast(message.slot(), message);
                case MessageChange.Cancel(String slot, boolean interrupt) -> {
                    sent.remove(slot);
                    canceled.add(slot);
                    if (interrupt) {
                        interrupted.add(slot);
                    }
                }
                case MessageChange.Begin(StoredMessage message, StoredMessage deadLetter) -> {
                    if (!begin(session, message, deadLetter) && !beginDiscarded(session, message)) {
                        return false;
                    }
                }
                case MessageChange.Restore(StoredMessage message) -> restored.add(message);
                case MessageChange.Abandon(StoredMessage deadLetter) -> abandoned.add(deadLetter);
                case MessageChange.Require(StoredMessage message) -> required.add(message);
            }
        }
        if (!findErased(session, required, StoredMessage::slot).isEmpty()) {
            return false;
        }
        abandon(session, abandoned);
        for (List<StoredMessage> part : session.split(restored, StoredMessage::size)) {
            restore(session, part);
        }
        for (List<StoredMessage> part : session.split(consumed, (_) -> 0)) {
            if (session.update(delete(session, part.stream().map(StoredMessage::slot).toList()).add(" and ")
                .in("concat(id, status)",
                        part.stream().map((message) -> message.id() + message.status()).toList())) != part.size()) {
                return false;
            }
        }
        requestInterrupts(session, interrupted);
        for (List<String> part : session.split(canceled, (_) -> 0)) {
            cancel(session, part);
        }
        insert(session, sent.values());
        return true;
    }

    /** The row changes in place, so that it retains its sequence number. */
    private boolean begin(SqlSession session, StoredMessage message, StoredMessage deadLetter) throws SQLException {
        UnaryOperator<StoredMessage> current = withoutErasedCompensations(session,
                message.isNamed() ? List.of(message) : List.of(), StoredMessage::slot);
        Sql values = message.isNamed()
                ? new Sql(
                        "status = ?, queue = ?, sender = '', receiver = '', args = '', context = '',"
                                + " compensation = null, last_error = null, poll_queue = null",
                        STARTED, this.startedQueue)
                : new Sql("status = 'DEAD', queue = ?, attempts = ?, last_error = ?, poll_queue = ?",
                        queue(Status.DEAD), deadLetter.attempts(), text(deadLetter.error()), this.provisionalQueue);
        boolean begun = session.update(new Sql("update " + session.dialect().byPrimaryKey(this.table)
                + " set inbox = null, retry_inbox = null, retry_at = 0, ")
            .add(values)
            .add(" where slot = ? and id = ?", message.slot(), message.id())
            .add(andInInbox())) == 1;
        if (begun && message.isNamed()) {
            List<Object> row = new ArrayList<>(values(current.apply(deadLetter)));
            row.set(COLUMNS.indexOf("poll_queue"), text(this.provisionalQueue));
            session.update(session.dialect().upsert(this.table, COLUMNS, List.of(row)));
        }
        return begun;
    }

    /** A discarded message needs no dead letter. Its row takes the place of one. */
    private boolean beginDiscarded(SqlSession session, StoredMessage message) throws SQLException {
        return session.update(new Sql(
                "update " + session.dialect().byPrimaryKey(this.table)
                        + " set slot = id, status = ? where slot = ? and id = ? and status = 'PENDING'",
                STARTED, message.slot(), message.id())) == 1;
    }

    private void abandon(SqlSession session, List<StoredMessage> deadLetters) throws SQLException {
        for (List<StoredMessage> part : session.split(deadLetters, StoredMessage::size)) {
            Sql update = new Sql("update " + session.dialect().byPrimaryKey(this.table) + " set poll_queue = null, ")
                .add(assign("last_error", part, (message) -> text(message.error())));
            if (this.upgraded && part.stream().anyMatch((message) -> message.note() != null)) {
                update.add(", ").add(assign("last_attempt", part, (message) -> text(message.note())));
            }
            session.update(update.add(" where concat(status, '') = 'DEAD' and ")
                .in("slot", part.stream().map(StoredMessage::slot).toList()));
        }
    }

    private static Sql assign(String column, List<StoredMessage> messages, Function<StoredMessage, Object> value) {
        return new Sql(column + " = case slot ")
            .each(messages, "when ? then ?", " ", (message) -> List.of(message.slot(), value.apply(message)))
            .add(" else " + column + " end");
    }

    /**
     * Lock the rows of messages, and return the IDs of those that have lost their row or
     * their compensation.
     */
    private Set<String> findErased(SqlSession session, List<StoredMessage> messages,
            Function<StoredMessage, String> slot) throws SQLException {
        Set<String> erased = new TreeSet<>();
        for (List<StoredMessage> part : session.split(messages, (_) -> 0)) {
            Sql sql = new Sql("select id, compensation is not null from " + session.dialect().byPrimaryKey(this.table)
                    + " where ")
                .in("slot", part.stream().map(slot).toList())
                .add(" for update");
            Map<String, Boolean> rows = new HashMap<>();
            session.query(sql, (row) -> Map.entry(row.getString(1), row.getBoolean(2)))
                .forEach((row) -> rows.put(row.getKey(), row.getValue()));
            for (StoredMessage message : part) {
                Boolean hasCompensation = rows.get(message.id());
                if (hasCompensation == null || (message.compensation() != null && !hasCompensation)) {
                    erased.add(message.id());
                }
            }
        }
        return erased;
    }

    /** Return what keeps the copies of messages from undoing an erasure. */
    private UnaryOperator<StoredMessage> withoutErasedCompensations(SqlSession session, List<StoredMessage> messages,
            Function<StoredMessage, String> slot) throws SQLException {
        Set<String> erased = findErased(session,
                messages.stream().filter((message) -> message.compensation() != null).toList(), slot);
        return (message) -> erased.contains(message.id()) ? message.withoutCompensation() : message;
    }

    private void restore(SqlSession session, List<StoredMessage> messages) throws SQLException {
        Map<RowState, Long> sequences = lock(session,
                messages.stream()
                    .flatMap((message) -> Stream.of(RowState.deadLetter(message), RowState.position(message)))
                    .toList(),
                new Sql(""));
        UnaryOperator<StoredMessage> current = withoutErasedCompensations(session, messages, StoredMessage::id);
        List<String> deadLetters = new ArrayList<>();
        List<InboxQueries.Restored> restored = new ArrayList<>();
        List<List<Object>> rows = new ArrayList<>();
        for (StoredMessage message : messages) {
            Long sequence = sequences.get(RowState.position(message));
            if (sequence != null && sequences.remove(RowState.deadLetter(message)) != null) {
                if (message.isNamed()) {
                    deadLetters.add(message.id());
                }
                rows.add(new ArrayList<>(values(current.apply(message))));
                rows.getLast().add(sequence);
                restored.add(new InboxQueries.Restored(message, inbox(message.receiver()), sequence));
            }
        }
        if (!deadLetters.isEmpty()) {
            session.update(delete(session, deadLetters));
        }
        if (!rows.isEmpty()) {
            session.update(session.dialect().upsert(this.table, COLUMNS_AND_SEQUENCE, rows));
            queries(session).addMarkers(session, this.hubId, queue(Status.PENDING), restored);
        }
    }

    /** Return the independent changes of each written row. */
    CombinedStatements.Messages changesOf(List<TransactionalStore.Commit> commits) {
        List<List<Object>> consumed = new ArrayList<>();
        List<List<Object>> sent = new ArrayList<>();
        for (TransactionalStore.Commit commit : commits) {
            String row = Objects.requireNonNull(commit.write()).key().value();
            for (MessageChange change : commit.attachments().messages()) {
                if (change instanceof MessageChange.Consume(StoredMessage message)) {
                    consumed.add(List.of(row, message.slot(), message.id(), message.status()));
                }
                else {
                    sent.add(new ArrayList<>(values(((MessageChange.Send) change).message())));
                    sent.getLast().addFirst(row);
                }
            }
        }
        return new CombinedStatements.Messages(this.table, COLUMNS, consumed, sent);
    }

    private void cancel(SqlSession session, List<String> slots) throws SQLException {
        if (session.isShared() && session.dialect().locksGaps()) {
            // Under REPEATABLE READ, deleting a missing row locks a gap, and unrelated
            // senders would deadlock.
            insert(session,
                    slots.stream()
                        .map((slot) -> new StoredMessage(slot, slot, "", new StoredMessage.Invocation("", "", ""), null,
                                "", 0, 0, Status.DEAD, 0, null))
                        .toList());
        }
        session.update(delete(session, slots));
    }

    @Override
    public void requestInterrupts(List<StoredMessage> messages) {
        this.executor.inTransaction((session) -> {
            requestInterrupts(session, messages.stream().map(StoredMessage::id).toList());
            return true;
        });
    }

    private void requestInterrupts(SqlSession session, List<String> slotsOrIds) throws SQLException {
        if (slotsOrIds.isEmpty()) {
            return;
        }
        List<String> requests = slotsOrIds.stream().map(JdbcMessageStore::interruptSlot).distinct().sorted().toList();
        for (List<String> part : session.split(requests, (_) -> 0)) {
            Sql upsert = session.dialect().upsert(this.table, COLUMNS, part.stream().map(this::interruptRow).toList());
            // A repeated request needs a new sequence number.
            if (session.dialect().upsertMessages(session, upsert, part.size())) {
                session.update(delete(session, part));
                session.update(upsert);
            }
        }
    }

    private static String interruptSlot(String slotOrId) {
        return TextDigest.hex(slotOrId, INTERRUPT);
    }

    private List<Object> interruptRow(String slot) {
        long now = this.clock.millis();
        return List.of(slot, UUID.randomUUID().toString(), "", "", "", "", text(null), "", now, 0L, INTERRUPT, 0,
                text(null), this.hubId, this.discardedQueue, now, text(null), 0L, text(null), 0L, text(null));
    }

    private Sql delete(SqlSession session, List<String> slots) {
        return session.dialect().deleteFrom(this.table).add(" where ").in("slot", slots);
    }

    private void insert(SqlSession session, Collection<StoredMessage> messages) throws SQLException {
        for (List<StoredMessage> part : session.split(messages, StoredMessage::size)) {
            boolean noted = this.upgraded && part.stream().anyMatch((message) -> message.note() != null);
            Sql upsert = session.dialect()
                .upsert(this.table, noted ? COLUMNS_AND_NOTE : COLUMNS,
                        part.stream().map((message) -> noted ? valuesAndNote(message) : values(message)).toList());
            // With its predecessor's number, a replacement would overtake other messages,
            // or a floor would hide it. Deleting first would lock a gap.
            boolean mayHaveReplaced = session.dialect().upsertMessages(session, upsert, part.size());
            if (mayHaveReplaced
                    && part.stream().anyMatch((message) -> message.isNamed() && message.status() == Status.PENDING)) {
                session.update(delete(session, part.stream().map(StoredMessage::slot).toList()));
                session.update(upsert);
            }
        }
    }

    private List<Object> values(StoredMessage message) {
        boolean pending = message.status() == Status.PENDING;
        return List.of(message.slot(), message.id(), message.sender(), message.call().receiver(),
                message.call().method(), message.call().args(), Sql.nullable(message.compensation(), Types.VARCHAR),
                Sql.escapable(message.context()), message.sentAt(), message.dueAt(), message.status().name(),
                message.attempts(), text(message.error()), this.hubId, queue(message.status()), message.readyAt(),
                text(pending ? inbox(message.receiver()) : null), Lane.position(message.readyAt(), message.id()),
                text(null), 0L, pending ? lane(message) : text(null));
    }

    private List<Object> valuesAndNote(StoredMessage message) {
        List<Object> values = new ArrayList<>(values(message));
        values.add(text(message.note()));
        return values;
    }

    private static Object lane(StoredMessage message) {
        return text(message.lane().equals(Lane.NONE) ? null : message.lane().value());
    }

    /**
     * A database may reject the NUL character, which an exception's message may contain.
     */
    static Object text(@Nullable String value) {
        return Sql.escapable((value != null) ? value.replace('\0', ' ') : null);
    }

    private static StoredMessage read(ResultSet row) throws SQLException {
        String lane = row.getString("poll_queue");
        boolean provisional = lane != null && lane.startsWith(PROVISIONAL);
        StoredMessage message = new StoredMessage(row.getString("slot"), row.getString("id"), row.getString("sender"),
                new StoredMessage.Invocation(row.getString("receiver"), row.getString("method"), row.getString("args")),
                row.getString("compensation"), row.getString("context"), row.getLong("sent_at"), row.getLong("due_at"),
                Status.valueOf(row.getString("status")), row.getInt("attempts"), row.getString("last_error"),
                provisional ? Lane.NONE : Lane.parse(lane), row.getLong("retry_at"), null);
        return provisional ? message.as(Status.PENDING, message.attempts() - 1, null) : message;
    }

    /**
     * Delete the pending and failed messages that children have sent to themselves.
     * @param children each child, and its name as a sender
     */
    void deleteOwn(SqlSession session, List<Map.Entry<ChildKey, ChildKey>> children) throws SQLException {
        List<String> slots = new ArrayList<>();
        for (List<Map.Entry<ChildKey, ChildKey>> part : session.split(children, (_) -> 0)) {
            Sql own = new Sql("").each(part,
                    "select slot, receiver, sender from " + this.table + " where inbox = ? and sender = ?",
                    " union all ", (child) -> List.of(inbox(child.getKey()), child.getValue().value()));
            for (Status status : List.of(Status.DEAD, Status.COMPENSATED)) {
                own.add(" union all select slot, receiver, sender from ")
                    .add(failedTo(session, part.stream().map(Map.Entry::getKey).toList(), status))
                    .add(" and sender = receiver");
            }
            // The columns' collation may ignore the case.
            Set<List<String>> exact = part.stream()
                .map((child) -> List.of(child.getKey().value(), child.getValue().value()))
                .collect(Collectors.toSet());
            session.query(own, (row) -> Map.entry(row.getString(1), List.of(row.getString(2), row.getString(3))))
                .stream()
                .filter((row) -> exact.contains(row.getValue()))
                .forEach((row) -> slots.add(row.getKey()));
        }
        for (List<String> part : session.split(slots, (_) -> 0)) {
            session.update(delete(session, part));
        }
        if (!this.upgraded && !this.warnedOfUnindexed
                && children.stream().map(Map.Entry::getKey).anyMatch(EntityKeys::isEntity)) {
            warnOfUnindexed(session);
        }
    }

    private void warnOfUnindexed(SqlSession session) throws SQLException {
        String beyond = "(select 1 from " + this.table + " where queue = ? order by queue, ready_at"
                + session.dialect().rowAfter(MAX_UNINDEXED) + ")";
        if (session.exists(new Sql(beyond + " union all " + beyond, queue(Status.DEAD), queue(Status.COMPENSATED)))) {
            this.warnedOfUnindexed = true;
            log.warn(
                    "The deletion of an entity may have left its failed messages, because only the hub's latest {} dead and compensated ones are searched. Run failure-*.sql from io/processhub/durability in the ProcessHub jar, or use erase. This warning is not repeated.",
                    MAX_UNINDEXED);
        }
    }

    /**
     * Delete some compensated and discarded messages and ended pauses from before a time,
     * some names whose running copy no longer exists, and some obsolete markers of
     * restored messages. Return whether more may remain.
     */
    boolean purge(SqlSession session, long before) throws SQLException {
        String expired = "queue = ? and ready_at < ?";
        int compensated = purge(session, new Sql(expired, queue(Status.COMPENSATED), before));
        int discarded = purge(session, new Sql(expired, this.discardedQueue, before));
        int paused = purge(session, new Sql(expired, this.pauses.queue(), before));
        // Behind a long snapshot, each purge would visit all names that it has deleted.
        boolean waits = longSnapshot() != null && Time.nanos() - this.namesPurgedAt < MAX_PURGE_DELAY.toNanos();
        int names = waits ? 0 : purge(session,
                new Sql("queue = ? and (select id from " + this.table + " running where running.slot = concat(m.slot, '"
                        + StoredMessage.RUNNING + "')) is null and (sender <> '' or (select id from " + this.table
                        + " dead where dead.slot = m.id) is null)", this.startedQueue));
        Sql obsolete = queries(session).obsoleteMarkers(queue(Status.PENDING));
        int markers = (waits || obsolete == null) ? 0 : purge(session, obsolete);
        if (!waits && names < PURGE_SIZE.get() && markers < PURGE_SIZE.get()) {
            this.namesPurgedAt = Time.nanos();
        }
        return compensated == PURGE_SIZE.get() || discarded == PURGE_SIZE.get() || paused == PURGE_SIZE.get()
                || names == PURGE_SIZE.get() || markers == PURGE_SIZE.get();
    }

    private int purge(SqlSession session, Sql condition) throws SQLException {
        List<RowState> rows = query(session,
                new Sql("select slot, id, status from " + this.table + " m where ").add(condition)
                    .add(session.dialect().limit(PURGE_SIZE.get())),
                RowState::read);
        if (rows.isEmpty()) {
            return 0;
        }
        session.begin();
        List<String> slots = lock(session, rows, new Sql("")).keySet().stream().map(RowState::slot).toList();
        for (List<String> part : session.split(slots, (_) -> 0)) {
            session.update(delete(session, part));
        }
        session.commit();
        return slots.size();
    }

    /**
     * Lock the rows that are unchanged and meet a condition, and return their sequence
     * numbers. Locked rows are skipped, because a sender's transaction may last long.
     */
    private Map<RowState, Long> lock(SqlSession session, List<RowState> rows, Sql condition) throws SQLException {
        Map<RowState, Long> locked = new HashMap<>();
        for (List<RowState> part : session.split(rows, (_) -> 0)) {
            session
                .query(new Sql(
                        "select slot, id, status, seq from " + session.dialect().byPrimaryKey(this.table) + " where ")
                    .in("slot", part.stream().map(RowState::slot).toList())
                    .add(condition)
                    .add(" for update skip locked"), (row) -> Map.entry(RowState.read(row), row.getLong("seq")))
                .forEach((row) -> locked.put(row.getKey(), row.getValue()));
        }
        locked.keySet().retainAll(Set.copyOf(rows));
        return locked;
    }

    private <T> List<T> query(Sql sql, SqlSession.RowReader<T> reader) {
        return this.executor.execute((session) -> query(session, sql, reader));
    }

    private static <T> List<T> query(SqlSession session, Sql sql, SqlSession.RowReader<T> reader) throws SQLException {
        return session.query(new Sql(session.dialect().byIndex()).add(sql), reader);
    }

    @Override
    public @Nullable StoredMessage find(String slot) {
        return query(new Sql(this.select + " where slot = ? and hub_id = ? and status <> ? and queue not in (?, ?)",
                slot, this.hubId, STARTED, this.discardedQueue, this.pauses.queue()), JdbcMessageStore::read)
            .stream()
            .findFirst()
            .orElse(null);
    }

    @Override
    public boolean exists(StoredMessage message) {
        Set<RowState> rows = this.rowReads.execute(message, 0);
        return rows.contains(RowState.pending(message))
                && (!message.isRunningCopy() || rows.contains(RowState.started(message)));
    }

    @Override
    public Map<String, Boolean> findWithdrawn(List<StoredMessage> running) {
        return this.executor.execute((session) -> {
            Map<String, Boolean> withdrawn = new HashMap<>();
            for (List<StoredMessage> part : session.split(running, (_) -> 0)) {
                Map<String, QueuedRow> rows = readRelatedRows(session, part);
                for (StoredMessage message : part) {
                    QueuedRow begun = rows.get(message.id());
                    QueuedRow own = (begun != null && begun.queue().equals(this.discardedQueue)) ? begun
                            : rows.get(message.slot());
                    QueuedRow name = rows.get(message.originalSlot());
                    boolean hasName = name != null && name.id().equals(message.id());
                    if (own != null && own.id().equals(message.id())
                            && (own.queue().equals(this.discardedQueue) || !hasName)) {
                        withdrawn.put(message.id(),
                                Stream.of(message.originalSlot(), message.id())
                                    .map((target) -> rows.get(interruptSlot(target)))
                                    .anyMatch((request) -> request != null && request.sequence() > own.sequence()));
                    }
                }
            }
            return withdrawn;
        });
    }

    /** Return the rows, names and interrupt requests of some messages, by slot. */
    private Map<String, QueuedRow> readRelatedRows(SqlSession session, List<StoredMessage> messages)
            throws SQLException {
        List<String> slots = messages.stream()
            .flatMap((message) -> Stream.of(message.slot(), message.originalSlot(), message.id(),
                    interruptSlot(message.originalSlot()), interruptSlot(message.id())))
            .distinct()
            .toList();
        Sql sql = new Sql("select slot, id, queue, seq from " + this.table + " where ").in("slot", slots);
        List<Map.Entry<String, QueuedRow>> rows = session.query(sql, (row) -> Map.entry(row.getString(1),
                new QueuedRow(row.getString(2), row.getString(3), row.getLong(4))));
        return rows.stream().collect(Collectors.toMap(Map.Entry::getKey, Map.Entry::getValue));
    }

    private Set<RowState> readRows(List<StoredMessage> messages) {
        return this.executor.execute((session) -> readRows(session, messages));
    }

    private Set<RowState> readRows(SqlSession session, List<StoredMessage> messages) throws SQLException {
        return Set.copyOf(session
            .query(new Sql("select slot, id, status from " + this.table + " where queue <> ? and ", this.discardedQueue)
                .in("slot",
                        messages.stream()
                            .flatMap((message) -> Stream.of(message.slot(), message.originalSlot()))
                            .distinct()
                            .toList()),
                    RowState::read));
    }

    @Override
    public boolean start(StoredMessage message) {
        return this.starts.execute(message, message.size()).contains(message.id());
    }

    /**
     * The original row changes in place, because a sender that waits for its lock would
     * miss a new row.
     */
    private Set<String> startAll(List<StoredMessage> messages) {
        return this.executor.inTransaction((session) -> {
            Map<RowState, Long> sequences = lock(session, messages.stream().map(RowState::pending).toList(),
                    andInInbox());
            List<StoredMessage> started = messages.stream()
                .filter((message) -> sequences.containsKey(RowState.pending(message)))
                .toList();
            UnaryOperator<StoredMessage> current = withoutErasedCompensations(session, started, StoredMessage::slot);
            for (List<StoredMessage> part : session.split(started, StoredMessage::size)) {
                List<List<Object>> copies = new ArrayList<>();
                for (StoredMessage message : part) {
                    copies.add(new ArrayList<>(values(current.apply(message).runningCopy())));
                    copies.getLast().add(Objects.requireNonNull(sequences.get(RowState.pending(message))));
                }
                session.update(session.dialect().upsert(this.table, COLUMNS_AND_SEQUENCE, copies));
                session.update(new Sql("update " + session.dialect().byPrimaryKey(this.table)
                        + " set status = ?, queue = ?, inbox = null, retry_inbox = null, poll_queue = null where ",
                        STARTED, this.startedQueue)
                    .in("slot", part.stream().map(StoredMessage::slot).toList()));
            }
            return started.stream().map(StoredMessage::id).collect(Collectors.toSet());
        });
    }

    /** With a condition on {@code inbox}, the database might scan that column's index. */
    private Sql andInInbox() {
        return new Sql(" and status = 'PENDING' and queue <> ?", this.discardedQueue);
    }

    private Sql andDiscardable() {
        return new Sql(" and (status = 'PENDING' and queue <> ? or coalesce(poll_queue, '') = ?)", this.discardedQueue,
                this.provisionalQueue);
    }

    @Override
    public boolean discard(StoredMessage message, long now) {
        return this.executor.execute((session) -> session
            .update(discard(session, List.of(message), now).add("slot = ? and id = ?", message.slot(), message.id())
                .add(andDiscardable()))) == 1;
    }

    @Override
    public List<StoredMessage> discardUnlocked(List<StoredMessage> messages, long now) {
        return this.executor.inTransaction((session) -> {
            // A named message moves to another slot when its receiver commits a part.
            List<RowState> rows = messages.stream()
                .flatMap((message) -> Stream.of(RowState.pending(message), RowState.deadLetter(message)))
                .toList();
            Set<RowState> locked = lock(session, rows, andDiscardable()).keySet();
            List<StoredMessage> discarded = new ArrayList<>();
            for (StoredMessage message : messages) {
                if (locked.contains(RowState.pending(message))) {
                    discarded.add(message);
                }
                else if (locked.contains(RowState.deadLetter(message))) {
                    discarded.add(message.as(Status.PENDING, message.attempts(), null));
                }
            }
            for (List<StoredMessage> part : session.split(discarded, (_) -> 0)) {
                session.update(discard(session, part, now).in("slot", part.stream().map(StoredMessage::slot).toList()));
            }
            return discarded;
        });
    }

    private Sql discard(SqlSession session, List<StoredMessage> messages, long now) {
        return new Sql("update " + session.dialect().byPrimaryKey(this.table) + " set " + DISCARDED_STATUS
                + ", queue = ?, ready_at = ?, inbox = null, retry_inbox = null, poll_queue = null, args = '',"
                + " compensation = null, last_error = null, context = case slot ", this.discardedQueue, now)
            .each(messages, "when ? then ?", " ",
                    (message) -> List.of(message.slot(), Sql.escapable(StoredGroup.retainIn(message.context()))))
            .add(" else '' end where ");
    }

    @Override
    public List<StoredMessage> next(ChildKey receiver, long now, int limit) {
        return this.inboxReads
            .computeIfAbsent(limit,
                    (_) -> new SharedRequests<>(
                            (reads) -> this.executor.execute((session) -> readInboxes(session, reads, limit))))
            .execute(new InboxRead(inbox(receiver), now), 0)
            .getOrDefault(receiver.value(), List.of());
    }

    private Map<String, List<StoredMessage>> readInboxes(SqlSession session, List<InboxRead> reads, int limit)
            throws SQLException {
        long now = reads.stream().mapToLong(InboxRead::now).max().orElseThrow();
        List<String> inboxes = reads.stream().map(InboxRead::inbox).distinct().toList();
        Map<Long, StoredMessage> bySequence = new TreeMap<>();
        String columns = this.select + " where inbox = %1$s and %2$s and sender not in (select sender from "
                + this.table + " where retry_inbox = %1$s and retry_at > ?)";
        String page = "(" + columns + " order by inbox, due_at, seq" + session.dialect().limit(limit) + ")";
        for (Sql sql : queries(session).pages(session, inboxes, now, page)) {
            query(session, sql, (row) -> Map.entry(row.getLong("seq"), read(row)))
                .forEach((row) -> bySequence.put(row.getKey(), row.getValue()));
        }
        return bySequence.values().stream().collect(Collectors.groupingBy((message) -> message.call().receiver()));
    }

    @Override
    public List<StoredMessage> nextFrom(ChildKey receiver, String sender, long now, int limit) {
        String inbox = inbox(receiver);
        return this.executor.execute((session) -> {
            String page = "(" + this.select
                    + " where inbox = ? and due_at between ? and ? and sender = ? order by inbox, due_at, seq"
                    + session.dialect().limit(limit) + ")";
            return query(session, new Sql(page + " union all " + page, inbox, 0L, 0L, sender, inbox, 1L, now, sender),
                    (row) -> Map.entry(row.getLong("seq"), read(row)));
        }).stream().sorted(Map.Entry.comparingByKey()).map(Map.Entry::getValue).toList();
    }

    @Override
    public @Nullable String firstSender(ChildKey receiver, Lane lane, long now) {
        // With a plain condition on the lane, the database might scan the lane's index.
        Sql sql = new Sql(
                "select sender from " + this.table + " where inbox = ? and due_at <= ? and coalesce(poll_queue, '') ",
                inbox(receiver), now)
            .add(lane.equals(Lane.NONE) ? new Sql("< ?", String.valueOf(Lane.FIRST_LETTER))
                    : new Sql("= ?", lane.value()))
            .add(" and sender not in (select sender from " + this.table + " where retry_inbox = ? and retry_at > ?)",
                    inbox(receiver), now);

        return this.executor
            .execute((session) -> query(session,
                    new Sql("").add(sql).add(" order by inbox, due_at, seq" + session.dialect().limit(1)),
                    (row) -> row.getString(1)))
            .stream()
            .findFirst()
            .orElse(null);
    }

    @Override
    public List<Head> headsOf(ChildKey receiver, long now) {
        return query(
                new Sql("select sender, coalesce(poll_queue, '') as lane, least(due_at, 1) as late, min(due_at),"
                        + " min(seq) from " + this.table
                        + " where inbox = ? and due_at <= ? and sender not in (select sender from " + this.table
                        + " where retry_inbox = ? and retry_at > ?) group by sender, lane, late", inbox(receiver), now,
                        inbox(receiver), now),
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
                new Sql("select coalesce(poll_queue, '') as lane, min(seq) from " + this.table
                        + " where inbox = ? and due_at <= ? group by lane", inbox(receiver), now),
                (row) -> Map.entry(row.getLong(2), Lane.parse(row.getString(1))))
            .stream()
            .sorted(Map.Entry.comparingByKey())
            .map(Map.Entry::getValue)
            .distinct()
            .toList();
    }

    @Override
    public @Nullable StoredMessage findIn(Lane lane) {
        List<StoredMessage> first = this.executor.execute((session) -> query(session,
                lanePage(session, this.select, new LaneRange(lane, -1, 1)), JdbcMessageStore::read));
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
                            "select " + pages.size() + " as page_index, receiver, poll_at from " + this.table,
                            part.get(i));
                    sql = (part.size() == 1) ? page : sql.add((i == 0) ? "(" : " union all (").add(page).add(")");
                    pages.add(new ArrayList<>());
                }
                query(session, sql,
                        (row) -> Map.entry(row.getInt(1), new InLane(ChildKey.of(row.getString(2)), row.getLong(3))))
                    .forEach((row) -> pages.get(row.getKey()).add(row.getValue()));
            }
            // A union need not keep the order of its parts.
            pages.forEach((rows) -> rows.sort(Comparator.comparingLong(InLane::position)));
            return pages;
        });
    }

    /**
     * An earlier version leaves the lane in the rows that it removes from their inboxes.
     */
    private static Sql lanePage(SqlSession session, String from, LaneRange range) {
        return new Sql(from
                + " where poll_queue = ? and poll_at > ? and coalesce(inbox, '') <> '' order by poll_queue, poll_at"
                + session.dialect().limit(range.limit()), range.lane().value(), range.after());
    }

    @Override
    public int countDue(ChildKey receiver, long now, int limit) {
        return this.executor.execute((session) -> {
            String rows = "(select 1 as one from " + this.table + " where inbox = %s and %s"
                    + session.dialect().limit(limit) + ")";
            Sql due = queries(session).due(session, inbox(receiver), now, rows);
            return Math.min(limit,
                    query(session, new Sql("select count(*) from ").add(due), (row) -> row.getInt(1)).getFirst());
        });
    }

    @Override
    public void retryAt(StoredMessage message, long time, int attempts, String error) {
        Sql update = new Sql(
                "update " + this.table
                        + " set retry_inbox = ?, retry_at = ?, poll_at = ?, attempts = ?, last_error = ?",
                inbox(message.receiver()), time, Lane.position(time, message.id()), attempts, text(error));
        if (this.upgraded) {
            update.add(", last_attempt = ?", text(message.note()));
        }
        Sql record = new Sql("").add(update)
            .add(" where slot = ? and id = ?", message.slot(), message.id())
            .add(andInInbox());
        if (!message.isRunningCopy()) {
            this.executor.execute((session) -> session.update(record));
            return;
        }
        // A copy that awaits its retry would hold back its own replacement.
        this.executor.inTransaction((session) -> {
            RowState name = RowState.started(message);
            if (session.update(record) == 0) {
                return 0;
            }
            if (!lock(session, List.of(name), new Sql("")).isEmpty()) {
                session.update(new Sql("").add(update)
                    .add(", status = 'PENDING', queue = ?, inbox = ?, poll_queue = ? where slot = ?",
                            queue(Status.PENDING), inbox(message.receiver()), lane(message), name.slot()));
            }
            return readRows(session, List.of(message)).contains(name) ? 0
                    : session.update(delete(session, List.of(message.slot())));
        });
    }

    @Override
    public List<Due> findDue(long now, Due after, int limit) {
        return this.executor.execute((session) -> {
            long start = after.equals(Due.START) ? queries(session).startOf(session, queue(Status.PENDING), now)
                    : after.readyAt();
            return query(session,
                    new Sql("select receiver, ready_at, seq, retry_at, poll_queue from " + this.table
                            + " where queue = ? and ready_at <= ?", queue(Status.PENDING), now)
                        .add(pageAfter(session, start, after.sequence(), limit)),
                    (row) -> new Due(ChildKey.of(row.getString(1)), row.getLong(2), row.getLong(3), row.getLong(4),
                            Lane.parse(row.getString(5))));
        });
    }

    @Override
    public void checkSnapshots() {
        this.executor.execute((session) -> {
            queries(session).checkSnapshots(session);
            return true;
        });
    }

    @Override
    public @Nullable LongSnapshot longSnapshot() {
        InboxQueries known = this.queries.get();
        return (known != null) ? known.longSnapshot() : null;
    }

    private Sql pageAfter(SqlSession session, long time, long sequence, int limit) {
        return queries(session).andAfter(time, sequence)
            .add(" order by queue, ready_at, seq" + session.dialect().limit(limit));
    }

    @Override
    public Page list(Status status, @Nullable String after, int limit, Predicate<StoredMessage> filter) {
        List<StoredMessage> found = new ArrayList<>();
        String cursor = after;
        int size = Math.max(limit + 1, MIN_SCAN.get());
        for (int scanned = 0; scanned < Backlog.MAX_COUNT; scanned += size) {
            List<Map.Entry<String, StoredMessage>> rows = rowsAfter(status, cursor, size);
            for (Map.Entry<String, StoredMessage> row : rows) {
                if (row.getValue().status() == status && filter.test(row.getValue())) {
                    if (found.size() == limit) {
                        return new Page(found, cursor);
                    }
                    found.add(row.getValue());
                }
                cursor = row.getKey();
            }
            if (rows.size() < size) {
                return new Page(found, null);
            }
        }
        return new Page(found, cursor);
    }

    /** Return messages with their cursors. */
    private List<Map.Entry<String, StoredMessage>> rowsAfter(Status status, @Nullable String after, int limit) {
        if (after != null && !after.matches("\\d{1,18}-\\d{1,18}")) {
            throw new IllegalArgumentException(
                    "after: not a cursor (expected: the value of 'next' in the previous page)");
        }
        long[] position = (after != null) ? Stream.of(after.split("-", 2)).mapToLong(Long::parseLong).toArray()
                : new long[] { Long.MIN_VALUE, 0 };
        return this.executor.execute((session) -> {
            String from = selectWithNote(session);
            Sql sql = new Sql(from + " where queue = ?", queue(status))
                .add(pageAfter(session, position[0], position[1], limit));
            if (status == Status.PENDING) {
                sql = new Sql("(").add(sql)
                    .add(") union all (" + from + " where poll_queue = ?", this.provisionalQueue)
                    .add(" and (ready_at > ? or ready_at = ? and seq > ?)", position[0], position[0], position[1])
                    .add(" order by ready_at, seq" + session.dialect().limit(limit) + ")");
            }
            List<ListedRow> rows = query(session, sql,
                    (row) -> new ListedRow(row.getLong("ready_at"), row.getLong("seq"), readWithNote(row)));
            return rows.stream()
                .sorted(Comparator.comparingLong(ListedRow::readyAt).thenComparingLong(ListedRow::sequence))
                .limit(limit)
                .map((row) -> Map.entry(row.readyAt() + "-" + row.sequence(), row.message()))
                .toList();
        });
    }

    @Override
    public List<StoredMessage> listTo(ChildKey receiver, Status status, int limit) {
        return this.executor.execute((session) -> (status != Status.PENDING)
                ? listFailed(session, receiver, status, limit) : listPending(session, receiver, limit));
    }

    private List<StoredMessage> listPending(SqlSession session, ChildKey receiver, int limit) throws SQLException {
        String from = selectWithNote(session);
        List<StoredMessage> waiting = query(session,
                new Sql(from + " where inbox = ? order by inbox, due_at, seq" + session.dialect().limit(limit),
                        inbox(receiver)),
                JdbcMessageStore::readWithNote);
        List<StoredMessage> begun = query(session, new Sql(from + " where poll_queue = ? and concat(receiver, '') = ?",
                this.provisionalQueue, receiver.value()), JdbcMessageStore::readWithNote);
        // A message may begin between the queries, and the collation may ignore the case.
        Map<String, StoredMessage> byId = new LinkedHashMap<>();
        Stream.concat(begun.stream().filter((message) -> message.receiver().equals(receiver)), waiting.stream())
            .forEach((message) -> byId.putIfAbsent(message.id(), message));
        return byId.values().stream().limit(limit).toList();
    }

    /** Return a table and a condition. A partial index needs the status as a literal. */
    private Sql failedTo(SqlSession session, List<ChildKey> receivers, Status status) {
        Sql rows = this.upgraded
                ? new Sql(this.table + " where hub_id = ? and status = '" + status + "' and ", this.hubId)
                : new Sql("(select slot, receiver, sender, ready_at from " + this.table
                        + " where queue = ? order by queue desc, ready_at desc" + session.dialect().limit(MAX_UNINDEXED)
                        + ") latest where ", queue(status));
        return rows.in("receiver", receivers.stream().map(ChildKey::value).toList());
    }

    private List<StoredMessage> listFailed(SqlSession session, ChildKey receiver, Status status, int limit)
            throws SQLException {
        String from = selectWithNote(session);
        List<String> slots = query(session,
                new Sql("select slot from ").add(failedTo(session, List.of(receiver), status))
                    .add(" order by ready_at desc" + session.dialect().limit(limit)),
                (row) -> row.getString(1));
        List<StoredMessage> found = new ArrayList<>();
        for (List<String> part : session.split(slots, (_) -> 0)) {
            // With a plain condition, the database might scan the index of failed
            // messages.
            found.addAll(
                    query(session, new Sql(from + " where concat(status, '') = ? and ", status.name()).in("slot", part),
                            JdbcMessageStore::readWithNote));
        }
        // The column's collation may ignore the case.
        found.removeIf((message) -> !message.receiver().equals(receiver) || message.status() != status);
        found.sort(Comparator.comparingLong(StoredMessage::readyAt));
        return found;
    }

    @Override
    public List<StoredMessage> frontsOf(List<ChildKey> receivers, long now, int limit) {
        String from = "(" + selectOutline("");
        return this.executor.execute((session) -> {
            String end = session.dialect().limit(limit) + ")";
            String first = from + " where inbox = ? and due_at between ? and ? order by inbox, due_at, seq" + end;
            String all = String.join(" union all ", first, first,
                    from + " where retry_inbox = ? and retry_at > ?" + end);
            Map<Long, StoredMessage> bySequence = new TreeMap<>();
            for (int i = 0; i < receivers.size(); i += FRONTS_PER_QUERY) {
                List<String> inboxes = receivers.stream().skip(i).limit(FRONTS_PER_QUERY).map(this::inbox).toList();
                Sql sql = new Sql("").each(inboxes, all, " union all ",
                        (name) -> List.of(name, 0L, 0L, name, 1L, now, name, now));
                query(session, sql, JdbcMessageStore::readOutline)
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
                + " where inbox = ? and due_at <= ? and ", inbox(messages.getFirst().receiver()), now)
            .in("sender", messages.stream().map(StoredMessage::sender).distinct().toList())
            .add(") ranked where place = 1 or retry_at > ? or ", now)
            .in("id", messages.stream().map(StoredMessage::id).toList())
            .add(" order by seq");
        return query(sql, (row) -> readOutline(row).message());
    }

    @Override
    public List<Outline> outlineDue(long now, @Nullable Outline after, int limit) {
        return this.executor.execute((session) -> {
            checkFormat(session);
            Sql page = (after != null) ? pageAfter(session, after.message().readyAt(), after.sequence(), limit)
                    : pageAfter(session, queries(session).startOf(session, queue(Status.PENDING), now), 0, limit);
            return query(session, dueOutlines(now).add(page), JdbcMessageStore::readOutline);
        });
    }

    @Override
    public List<Outline> outlineLatest(long now, int limit) {
        return this.executor.execute((session) -> query(session,
                dueOutlines(now).add(" order by queue desc, ready_at desc, seq desc" + session.dialect().limit(limit)),
                JdbcMessageStore::readOutline));
    }

    private Sql dueOutlines(long now) {
        return new Sql(selectOutline("") + " where queue = ? and ready_at <= ?", queue(Status.PENDING), now);
    }

    @Override
    public List<StoredMessage> refresh(List<StoredMessage> messages) {
        return this.executor.execute((session) -> {
            checkFormat(session);
            List<StoredMessage> found = new ArrayList<>();
            for (List<StoredMessage> part : session.split(messages, (_) -> 0)) {
                found.addAll(query(session,
                        new Sql(selectOutline("") + " where ")
                            .in("slot", part.stream().map(StoredMessage::slot).toList())
                            .add(" and ")
                            .in("id", part.stream().map(StoredMessage::id).toList())
                            .add(andInInbox()),
                        (row) -> readOutline(row).message()));
            }
            return found;
        });
    }

    /** A row without a lane has its group only in its context. */
    private String selectOutline(String more) {
        return "select seq, slot, id, sender, receiver, sent_at, due_at, attempts, retry_at, poll_queue, "
                + noteColumn() + ", case when poll_queue >= '" + Lane.FIRST_LETTER
                + "' then '' else context end as entries" + more + " from " + this.table;
    }

    private static Outline readOutline(ResultSet row) throws SQLException {
        return new Outline(new StoredMessage(row.getString("slot"), row.getString("id"), row.getString("sender"),
                new StoredMessage.Invocation(row.getString("receiver"), "", ""), null, row.getString("entries"),
                row.getLong("sent_at"), row.getLong("due_at"), Status.PENDING, row.getInt("attempts"), null,
                Lane.parse(row.getString("poll_queue")), row.getLong("retry_at"), row.getString("last_attempt")),
                row.getLong("seq"));
    }

    @Override
    public void updateNote(StoredMessage deadLetter) {
        if (this.upgraded) {
            this.executor.execute((session) -> session
                .update(new Sql("update " + this.table + " set last_attempt = ? where slot = ? and id = ?",
                        text(deadLetter.note()), deadLetter.slot(), deadLetter.id())));
        }
    }

    @Override
    public List<StoredMessage> listProvisional() {
        if (!this.hasProvisional) {
            return List.of();
        }
        return this.executor
            .execute((session) -> query(session, provisional(session, "id, receiver, method, attempts, last_error"),
                    (row) -> new StoredMessage(row.getString(1), row.getString(1), "",
                            new StoredMessage.Invocation(row.getString(2), row.getString(3), ""), null, "", 0, 0,
                            Status.DEAD, row.getInt(4), row.getString(5))));
    }

    private Sql provisional(SqlSession session, String columns) {
        return new Sql("select " + columns + " from " + this.table
                + " where poll_queue = ? order by poll_queue, poll_at" + session.dialect().limit(Backlog.MAX_COUNT),
                this.provisionalQueue);
    }

    @Override
    public List<StoredMessage> confirmDead(List<StoredMessage> deadLetters) {
        return this.executor.inTransaction((session) -> {
            Set<RowState> locked = lock(session, deadLetters.stream().map(RowState::deadLetter).toList(),
                    new Sql(" and coalesce(poll_queue, '') = ?", this.provisionalQueue))
                .keySet();
            List<StoredMessage> confirmed = deadLetters.stream()
                .filter((message) -> locked.contains(RowState.deadLetter(message)))
                .toList();
            abandon(session, confirmed);
            return confirmed;
        });
    }

    @Override
    public Backlog backlog(long now) {
        return this.executor.execute((session) -> {
            // After an upgrade, only lists and the survey of waiting messages check
            // again.
            if (!this.upgraded) {
                checkFormat(session);
            }
            String oldest = "(select ready_at from " + this.table
                    + " where queue = ? and ready_at between ? and ? order by queue, ready_at"
                    + session.dialect().limit(Backlog.MAX_COUNT) + ")";
            Sql sql = new Sql("select count(*), min(ready_at), (select count(*) from " + oldest + " dead)",
                    queue(Status.DEAD), Long.MIN_VALUE, Long.MAX_VALUE)
                .add(", (select count(*) from (")
                .add(provisional(session, "poll_at"))
                .add(") begun) from " + oldest + " due", queue(Status.PENDING),
                        queries(session).startOf(session, queue(Status.PENDING), now), now);
            return query(session, sql, (row) -> {
                this.hasProvisional = row.getInt(4) > 0;
                return new Backlog(row.getInt(1), Duration.ofMillis((row.getInt(1) > 0) ? now - row.getLong(2) : 0),
                        Math.max(0, row.getInt(3) - row.getInt(4)), Duration.ZERO);
            });
        }).getFirst();
    }

}
