package io.processhub.internal.storage.jdbc;

import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.internal.storage.jdbc.MessageTable.RowState;
import io.processhub.internal.storage.jdbc.dialect.CombinedStatements;
import io.processhub.internal.storage.jdbc.dialect.InboxQueries;
import io.processhub.internal.storage.jdbc.dialect.Sql;
import io.processhub.internal.storage.jdbc.dialect.SqlSession;
import io.processhub.internal.storage.jdbc.session.SqlExecutor;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.RowKind;
import io.processhub.internal.storage.store.SharedRequests;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.StoredMessage.Status;
import io.processhub.internal.storage.store.TransactionalStore;

/** Stores messages, and records the start and the outcome of their attempts. */
final class MessageWriter {

    private static final List<String> COLUMNS_AND_SEQUENCE = Stream
        .concat(MessageTable.COLUMNS.stream(), Stream.of("seq"))
        .toList();

    private static final List<String> COLUMNS_AND_NOTE = Stream
        .concat(MessageTable.COLUMNS.stream(), Stream.of("last_attempt"))
        .toList();

    private final SqlExecutor executor;

    private final MessageTable table;

    private final WithdrawalRows withdrawals;

    private final SharedRequests<StoredMessage, Set<RowState>> rowReads = new SharedRequests<>(this::readRows);

    private final SharedRequests<StoredMessage, Set<String>> starts = new SharedRequests<>(this::startAll);

    MessageWriter(SqlExecutor executor, MessageTable table, WithdrawalRows withdrawals) {
        this.executor = executor;
        this.table = table;
        this.withdrawals = withdrawals;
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
            if (session.update(this.table.delete(session, part.stream().map(StoredMessage::slot).toList())
                .add(" and ")
                .in("concat(id, status)",
                        part.stream().map((message) -> message.id() + message.status()).toList())) != part.size()) {
                return false;
            }
        }
        this.withdrawals.requestInterrupts(session, interrupted);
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
                        RowKindCodec.STARTED, this.table.kinds().queue(RowKind.STARTED))
                : new Sql("status = 'DEAD', queue = ?, attempts = ?, last_error = ?, poll_queue = ?",
                        this.table.queue(Status.DEAD), deadLetter.attempts(), MessageTable.text(deadLetter.error()),
                        this.table.kinds().provisionalQueue());
        boolean begun = session.update(new Sql("update " + session.dialect().byPrimaryKey(this.table.name())
                + " set inbox = null, retry_inbox = null, retry_at = 0, ")
            .add(values)
            .add(" where slot = ? and id = ?", message.slot(), message.id())
            .add(this.table.kinds().andInInbox())) == 1;
        if (begun && message.isNamed()) {
            List<Object> row = new ArrayList<>(this.table.values(current.apply(deadLetter)));
            row.set(MessageTable.COLUMNS.indexOf("poll_queue"),
                    MessageTable.text(this.table.kinds().provisionalQueue()));
            session.update(session.dialect().upsert(this.table.name(), MessageTable.COLUMNS, List.of(row)));
        }
        return begun;
    }

    /** A discarded message needs no dead letter. Its row takes the place of one. */
    private boolean beginDiscarded(SqlSession session, StoredMessage message) throws SQLException {
        return session.update(new Sql(
                "update " + session.dialect().byPrimaryKey(this.table.name())
                        + " set slot = id, status = ? where slot = ? and id = ? and status = 'PENDING'",
                RowKindCodec.STARTED, message.slot(), message.id())) == 1;
    }

    private void abandon(SqlSession session, List<StoredMessage> deadLetters) throws SQLException {
        for (List<StoredMessage> part : session.split(deadLetters, StoredMessage::size)) {
            Sql update = new Sql(
                    "update " + session.dialect().byPrimaryKey(this.table.name()) + " set poll_queue = null, ")
                .add(assign("last_error", part, (message) -> MessageTable.text(message.error())));
            if (part.stream().anyMatch((message) -> message.note() != null)) {
                update.add(", ").add(assign("last_attempt", part, (message) -> MessageTable.text(message.note())));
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
            Sql sql = new Sql("select id, compensation is not null from "
                    + session.dialect().byPrimaryKey(this.table.name()) + " where ")
                .in("slot", part.stream().map(slot).toList())
                .add(" for update");
            Map<String, Boolean> rows = session.queryMap(sql, (row) -> row.getString(1), (row) -> row.getBoolean(2));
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
        // This waits for an erasure, whose locked rows the next query would skip.
        UnaryOperator<StoredMessage> current = withoutErasedCompensations(session, messages, StoredMessage::id);
        Map<RowState, Long> sequences = this.table.lock(session,
                messages.stream()
                    .flatMap((message) -> Stream.of(RowState.deadLetter(message), RowState.position(message)))
                    .toList(),
                new Sql(""));
        List<String> deadLetters = new ArrayList<>();
        List<InboxQueries.Restored> restored = new ArrayList<>();
        List<List<Object>> rows = new ArrayList<>();
        for (StoredMessage message : messages) {
            Long sequence = sequences.get(RowState.position(message));
            if (sequence != null && sequences.remove(RowState.deadLetter(message)) != null) {
                if (message.isNamed()) {
                    deadLetters.add(message.id());
                }
                rows.add(new ArrayList<>(this.table.values(current.apply(message))));
                rows.getLast().add(sequence);
                restored.add(new InboxQueries.Restored(message, this.table.inbox(message.receiver()), sequence));
            }
        }
        if (!deadLetters.isEmpty()) {
            session.update(this.table.delete(session, deadLetters));
        }
        if (!rows.isEmpty()) {
            session.update(session.dialect().upsert(this.table.name(), COLUMNS_AND_SEQUENCE, rows));
            this.table.queries(session)
                .addMarkers(session, this.table.hubId(), this.table.queue(Status.PENDING), restored);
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
                    sent.add(new ArrayList<>(this.table.values(((MessageChange.Send) change).message())));
                    sent.getLast().addFirst(row);
                }
            }
        }
        return new CombinedStatements.Messages(this.table.name(), MessageTable.COLUMNS, consumed, sent);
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
        session.update(this.table.delete(session, slots));
    }

    private void insert(SqlSession session, Collection<StoredMessage> messages) throws SQLException {
        for (List<StoredMessage> part : session.split(messages, StoredMessage::size)) {
            boolean noted = part.stream().anyMatch((message) -> message.note() != null);
            Sql upsert = session.dialect()
                .upsert(this.table.name(), noted ? COLUMNS_AND_NOTE : MessageTable.COLUMNS,
                        part.stream()
                            .map((message) -> noted ? valuesAndNote(message) : this.table.values(message))
                            .toList());
            // With its predecessor's number, a replacement would overtake other messages,
            // or a floor would hide it. Deleting first would lock a gap.
            boolean mayHaveReplaced = session.dialect().upsertMessages(session, upsert, part.size());
            if (mayHaveReplaced
                    && part.stream().anyMatch((message) -> message.isNamed() && message.status() == Status.PENDING)) {
                session.update(this.table.delete(session, part.stream().map(StoredMessage::slot).toList()));
                session.update(upsert);
            }
        }
    }

    private List<Object> valuesAndNote(StoredMessage message) {
        List<Object> values = new ArrayList<>(this.table.values(message));
        values.add(MessageTable.text(message.note()));
        return values;
    }

    boolean exists(StoredMessage message) {
        Set<RowState> rows = this.rowReads.execute(message, 0);
        return rows.contains(RowState.pending(message))
                && (!message.isRunningCopy() || rows.contains(RowState.started(message)));
    }

    private Set<RowState> readRows(List<StoredMessage> messages) {
        return this.executor.execute((session) -> readRows(session, messages));
    }

    private Set<RowState> readRows(SqlSession session, List<StoredMessage> messages) throws SQLException {
        return Set.copyOf(
                session.query(new Sql("select slot, id, status from " + this.table.name() + " where queue <> ? and ",
                        this.table.kinds().queue(RowKind.DISCARDED))
                    .in("slot",
                            messages.stream()
                                .flatMap((message) -> Stream.of(message.slot(), message.originalSlot()))
                                .distinct()
                                .toList()),
                        RowState::read));
    }

    boolean start(StoredMessage message) {
        return this.starts.execute(message, message.size()).contains(message.id());
    }

    /**
     * The original row changes in place, because a sender that waits for its lock would
     * miss a new row.
     */
    private Set<String> startAll(List<StoredMessage> messages) {
        return this.executor.inTransaction((session) -> {
            Map<RowState, Long> sequences = this.table.lock(session, messages.stream().map(RowState::pending).toList(),
                    this.table.kinds().andInInbox());
            List<StoredMessage> started = messages.stream()
                .filter((message) -> sequences.containsKey(RowState.pending(message)))
                .toList();
            UnaryOperator<StoredMessage> current = withoutErasedCompensations(session, started, StoredMessage::slot);
            for (List<StoredMessage> part : session.split(started, StoredMessage::size)) {
                List<List<Object>> copies = new ArrayList<>();
                for (StoredMessage message : part) {
                    copies.add(new ArrayList<>(this.table.values(current.apply(message).runningCopy())));
                    copies.getLast().add(Objects.requireNonNull(sequences.get(RowState.pending(message))));
                }
                session.update(session.dialect().upsert(this.table.name(), COLUMNS_AND_SEQUENCE, copies));
                session.update(new Sql("update " + session.dialect().byPrimaryKey(this.table.name())
                        + " set status = ?, queue = ?, inbox = null, retry_inbox = null, poll_queue = null where ",
                        RowKindCodec.STARTED, this.table.kinds().queue(RowKind.STARTED))
                    .in("slot", part.stream().map(StoredMessage::slot).toList()));
            }
            return started.stream().map(StoredMessage::id).collect(Collectors.toSet());
        });
    }

    void retryAt(StoredMessage message, long time, int attempts, String error) {
        Sql update = new Sql("update " + this.table.name()
                + " set retry_inbox = ?, retry_at = ?, poll_at = ?, attempts = ?, last_error = ?, last_attempt = ?",
                this.table.inbox(message.receiver()), time, Lane.position(time, message.id()), attempts,
                MessageTable.text(error), MessageTable.text(message.note()));
        Sql record = new Sql("").add(update)
            .add(" where slot = ? and id = ?", message.slot(), message.id())
            .add(this.table.kinds().andInInbox());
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
            if (!this.table.lock(session, List.of(name), new Sql("")).isEmpty()) {
                session.update(new Sql("").add(update)
                    .add(", status = 'PENDING', queue = ?, inbox = ?, poll_queue = ? where slot = ?",
                            this.table.queue(Status.PENDING), this.table.inbox(message.receiver()),
                            MessageTable.lane(message), name.slot()));
            }
            return readRows(session, List.of(message)).contains(name) ? 0
                    : session.update(this.table.delete(session, List.of(message.slot())));
        });
    }

    void updateNote(StoredMessage deadLetter) {
        this.executor.execute((session) -> session
            .update(new Sql("update " + this.table.name() + " set last_attempt = ? where slot = ? and id = ?",
                    MessageTable.text(deadLetter.note()), deadLetter.slot(), deadLetter.id())));
    }

    List<StoredMessage> confirmDead(List<StoredMessage> deadLetters) {
        return this.executor.inTransaction((session) -> {
            Set<RowState> locked = this.table
                .lock(session, deadLetters.stream().map(RowState::deadLetter).toList(),
                        new Sql(" and coalesce(poll_queue, '') = ?", this.table.kinds().provisionalQueue()))
                .keySet();
            List<StoredMessage> confirmed = deadLetters.stream()
                .filter((message) -> locked.contains(RowState.deadLetter(message)))
                .toList();
            abandon(session, confirmed);
            return confirmed;
        });
    }

}
