package io.processhub.internal.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildStateException;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.transaction.CallTransaction;
import io.processhub.internal.execution.transaction.CallTransaction.Trigger;
import io.processhub.internal.feature.message.DeliveryRules;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.state.StateJournal.Admission;
import io.processhub.internal.storage.store.Attachments;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.internal.storage.store.StateEnvelope.Receipt;
import io.processhub.internal.storage.store.StateRows;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs calls and messages through the real {@link CallTransaction}, {@link StateJournal}
 * and fencing rule. Instances are replaced while they keep running, methods fail at any
 * point, and commits fail, arrive late or lose their responses. In every other run, the
 * database also goes back to a backup.
 * <p>
 * A state is a list of unique entries. Request {@code 7} adds {@code r7} and sends
 * {@code m7}, whose compensation is {@code c7}. An entry with a {@code +} also has an SQL
 * row, and {@code x} is only ever added by work that is rolled back. An entry that begins
 * with {@code p} is a part that a call commits before it completes, and {@code a7} is the
 * work of an alarm. {@code n7} is a named message, which its sender replaces or cancels
 * at any time.
 */
final class TransactionRun {

    private static final ChildKey KEY = EntityKeys.of("wallet", "w");

    private static final String NAME = "name";

    private static final int REQUESTS = 40;

    private final Scheduler scheduler;

    private final List<Instance> instances = new ArrayList<>();

    private final Map<Integer, String> replies = new HashMap<>();

    private final List<String> sqlRows = new ArrayList<>();

    private final Map<UUID, Receipt> keys = new HashMap<>();

    private final Map<String, StoredMessage> messages = new LinkedHashMap<>();

    /**
     * Messages that an instance has read, and may execute after another has consumed
     * them.
     */
    private final List<StoredMessage> read = new ArrayList<>();

    /** The ID of the latest message of each name, unless that has been canceled. */
    private final Map<String, String> names = new HashMap<>();

    /** The rows that the sender of the named messages has overwritten or deleted. */
    private final Set<StoredMessage> withdrawn = new HashSet<>();

    private final Set<Instant> alarms = new HashSet<>();

    private int sequence;

    private @Nullable Runnable restore;

    private int restoresLeft;

    /** Increases with each restore. */
    private int timeline;

    private StoredState row = new StoredState(0, 0, 0, null);

    private TransactionRun(long seed) {
        this.scheduler = new Scheduler(seed);
        this.restoresLeft = (seed % 2 == 0) ? 3 : 0;
    }

    static void play(long seed) {
        TransactionRun run = new TransactionRun(seed);
        for (int step = 0; run.replies.size() < REQUESTS || !run.pending().isEmpty(); step++) {
            assertThat(step).as("steps until all work is done").isLessThan(50_000);
            run.step();
            run.scheduler.run(Duration.ofMillis(10), () -> {
            });
        }
    }

    private int any(int bound) {
        return this.scheduler.random().nextInt(bound);
    }

    private List<StoredMessage> pending() {
        return this.messages.values()
            .stream()
            .filter((message) -> message.status() == StoredMessage.Status.PENDING)
            .toList();
    }

    /**
     * Return the action that loses all later commits, and the replies that reported them.
     */
    private Runnable backUp() {
        StoredState state = this.row;
        List<Runnable> tables = List.of(backUp(this.keys), backUp(this.messages), backUp(this.replies),
                backUp(this.names));
        Set<Instant> set = Set.copyOf(this.alarms);
        int sql = this.sqlRows.size();
        return () -> {
            this.row = state;
            tables.forEach(Runnable::run);
            this.alarms.retainAll(set);
            this.sqlRows.subList(sql, this.sqlRows.size()).clear();
            this.timeline++;
        };
    }

    private static <K, V> Runnable backUp(Map<K, V> table) {
        Map<K, V> copy = new LinkedHashMap<>(table);
        return () -> {
            table.clear();
            table.putAll(copy);
        };
    }

    private void step() {
        if (this.restore == null && this.restoresLeft > 0 && this.scheduler.chance(0.02)) {
            this.restoresLeft--;
            this.restore = backUp();
        }
        else if (this.restore != null && this.scheduler.chance(0.05)) {
            this.restore.run();
            this.restore = null;
        }
        if (this.instances.isEmpty() || this.scheduler.chance(0.02)) {
            this.instances.add(new Instance());
        }
        if (this.instances.size() > 3) {
            this.instances.removeFirst();
        }
        maybeWithdraw(0.03);
        Instance instance = this.instances.get(any(this.instances.size()));
        switch (any(6)) {
            case 3 -> instance.wake();
            case 0 -> instance.flush();
            case 1 -> pending().stream().skip(any(2)).findFirst().ifPresent(this.read::add);
            case 2 -> {
                if (!this.read.isEmpty() && instance.flush()) {
                    instance.deliver(this.read.removeLast());
                }
            }
            default -> instance.request(any(REQUESTS));
        }
    }

    private void maybeWithdraw(double probability) {
        if (this.replies.size() == REQUESTS || !this.scheduler.chance(probability)) {
            return;
        }
        this.names.remove(NAME);
        Optional.ofNullable(this.messages.remove(NAME)).ifPresent(this.withdrawn::add);
        if (any(4) > 0) {
            String id = "n" + this.sequence++;
            this.names.put(NAME, id);
            this.messages.put(NAME, new StoredMessage(NAME, id, "", new StoredMessage.Invocation(KEY.value(), "", id),
                    null, "{}", 0, 0, StoredMessage.Status.PENDING, 0, null));
        }
    }

    /**
     * Prepare an attempt as {@code MessageAttempts} does, and return whether it may
     * begin.
     */
    private boolean begin(StoredMessage message) {
        if (!message.isNamed()) {
            return true;
        }
        if (!this.messages.remove(message.slot(), message) || !this.names.containsValue(message.id())) {
            return false;
        }
        this.withdrawn.remove(message);
        this.messages.put(message.runningCopy().slot(), message.runningCopy());
        maybeWithdraw(0.3);
        return true;
    }

    private static String text(byte @Nullable [] bytes) {
        return (bytes != null) ? new String(bytes, StandardCharsets.UTF_8) : "";
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private List<String> entries() {
        return List.of(text(StateEnvelope.decode(this.row.bytes()).state()).split(" ", -1));
    }

    private boolean apply(List<MessageChange> changes) {
        List<StoredMessage> consumed = changes.stream().flatMap((change) -> switch (change) {
            case MessageChange.Consume consume -> Stream.of(consume.message());
            case MessageChange.Begin begin -> Stream.of(begin.message());
            default -> Stream.<StoredMessage>empty();
        }).toList();
        assertThat(consumed).as("a sender has made finished work fail").noneMatch(this.withdrawn::contains);
        if (!pending().containsAll(consumed)) {
            return false;
        }
        for (MessageChange change : changes) {
            switch (change) {
                case MessageChange.Send(StoredMessage message) -> this.messages.put(message.slot(), message);
                case MessageChange.Consume(StoredMessage message) -> this.messages.remove(message.slot());
                case MessageChange.Cancel(String slot, boolean _) -> this.messages.remove(slot);
                case MessageChange.Begin(StoredMessage message, StoredMessage deadLetter) -> {
                    this.messages.remove(message.slot());
                    this.messages.put(deadLetter.slot(), deadLetter);
                }
                case MessageChange.Abandon(StoredMessage dead) -> this.messages.replace(dead.slot(), dead);
                case MessageChange.Require _ -> {
                    // The simulation erases no messages.
                }
                case MessageChange.Restore(StoredMessage message) -> {
                    // As in the table, a replacement that has started keeps the slot.
                    boolean replaced = message.isNamed() && this.messages.containsKey(message.slot());
                    if (!replaced && this.messages.remove(message.id()) != null) {
                        this.messages.put(message.slot(), message);
                    }
                }
            }
        }
        return true;
    }

    private void audit() {
        List<String> entries = entries();
        assertThat(entries).as("a rolled-back change was stored").doesNotContain("x");
        List<String> effects = entries.stream()
            .map((entry) -> entry.replace("+", ""))
            .collect(Collectors.toCollection(ArrayList::new));
        this.messages.values()
            .stream()
            .filter((message) -> message.status() != StoredMessage.Status.COMPENSATED)
            .forEach((message) -> effects.add(message.call().args()));
        this.sqlRows.stream().filter((sql) -> !sql.endsWith("+")).forEach(effects::add);
        Instant alarm = StateEnvelope.alarmOf(this.row.bytes());
        if (alarm != null) {
            this.alarms.add(alarm);
            effects.add("a" + alarm.toEpochMilli());
        }
        assertThat(this.alarms).as("an alarm was lost").allMatch((time) -> effects.contains("a" + time.toEpochMilli()));
        assertThat(this.names.values()).as("the latest replacement was lost").allMatch(effects::contains);
        assertThat(effects).as("a call took effect twice").doesNotHaveDuplicates();
        assertThat(entries.stream().filter((entry) -> entry.endsWith("+")).toList()).as("state and SQL disagree")
            .isEqualTo(this.sqlRows.stream().filter((sql) -> sql.endsWith("+")).toList());
        for (int i = 0; i < REQUESTS; i++) {
            boolean applied = effects.contains("r" + i);
            assertThat(Stream.of("m" + i, "c" + i).filter(effects::contains).count()).as("messages of request %d", i)
                .isEqualTo(applied ? 1 : 0);
            assertThat(this.replies.get(i)).as("a reply contradicts the store")
                .isNotEqualTo(applied ? "refused" : "done");
        }
    }

    private final class Instance {

        private final TransactionRun run = TransactionRun.this;

        private final long epoch = ++this.run.sequence;

        private final int timeline = this.run.timeline;

        private long confirmed;

        private final int writer = any(3);

        private final StateJournal journal;

        /** The replies of pipelined calls. */
        private final List<Runnable> waiting = new ArrayList<>();

        private long version;

        Instance() {
            this.run.row = Objects.requireNonNull(StateRows
                .applyToEntity(new StateCommand.Open(new StateClaim(KEY, 0, this.epoch)), this.run.row, this.writer));
            this.version = this.run.row.version();
            this.confirmed = this.version;
            this.journal = new StateJournal(this.run.row.bytes(), Duration.ofDays(1));
        }

        private boolean isAlive() {
            return this.run.instances.contains(this);
        }

        private boolean survives(boolean condition) {
            if (!condition) {
                this.run.instances.remove(this);
            }
            return isAlive();
        }

        private boolean store(long attempt, byte @Nullable [] content, Attachments attachments, List<String> sql) {
            StoredState next = new StoredState(0, this.epoch, attempt, content);
            if (this.run.row.version() < StateRows.lowestVersion(this.writer, this.confirmed)
                    || StateRows.applyToEntity(new StateCommand.Save(KEY, next), this.run.row, this.writer) != next
                    || !apply(attachments.messages())) {
                return false;
            }
            this.run.row = next;
            this.run.keys.putAll(attachments.receipts());
            // A key is removed by making it expire.
            this.run.keys.values().removeIf((receipt) -> receipt.receivedAt() == 0);
            this.run.sqlRows.addAll(sql);
            audit();
            return true;
        }

        /**
         * Send a commit, and return whether it was acknowledged. If not, it may be
         * applied now, later or never.
         */
        private boolean commit(byte[] content, Attachments attachments, List<String> sql) {
            long attempt = ++this.version;
            int fault = any(20);
            if (fault == 0) {
                this.run.scheduler.after(this.run.scheduler.millis(0, 300), () -> {
                    // A restore ends the connections.
                    if (this.timeline == this.run.timeline) {
                        store(attempt, content, attachments, sql);
                    }
                });
            }
            boolean acknowledged = fault > 1 && store(attempt, content, attachments, sql) && fault > 2;
            this.confirmed = acknowledged ? attempt : this.confirmed;
            return acknowledged;
        }

        boolean flush() {
            byte[] staged = this.journal.takeStaged();
            if (isAlive() && survives(staged == null || commit(staged, this.journal.takeAttachments(), List.of()))) {
                this.waiting.forEach(Runnable::run);
            }
            this.waiting.clear();
            return isAlive();
        }

        void request(int number) {
            UUID key = new UUID(0, number);
            Instant now = this.run.scheduler.now();
            Admission admission = this.journal.admit(
                    new StateJournal.KeyedCall(key, new Receipt(0, now.toEpochMilli(), null), true),
                    this.run.keys.get(key), now);
            String reply;
            if (admission instanceof Admission.Execute call) {
                reply = execute(new Trigger.Key(call), "r" + number);
                this.journal.release(call);
            }
            else {
                // A stored failure, like a key without a reply, is final.
                reply = (admission instanceof Admission.Replay replay)
                        ? text(replay.reply()).replace("failed", "partial") : "partial";
            }
            if (!reply.equals("failed")) {
                this.waiting.add(() -> {
                    // Until its member notices a restore, an instance can repeat a lost
                    // reply.
                    if (this.timeline == this.run.timeline) {
                        this.run.replies.put(number, reply);
                    }
                    audit();
                });
            }
        }

        void deliver(StoredMessage message) {
            if (begin(message)
                    && execute(new Trigger.Delivery(message.runningCopy()), message.call().args()).equals("refused")
                    && message.compensation() != null) {
                apply(DeliveryRules.bury(message, "refused", 0));
                audit();
            }
        }

        private void append(CallTransaction call, String entry) {
            call.setState(
                    bytes(text((call.state() != null) ? call.state().value() : this.journal.state()) + " " + entry));
        }

        void wake() {
            Instant due = flush() ? this.journal.alarm() : null;
            if (due != null) {
                execute(new Trigger.Alarm(due), "a" + due.toEpochMilli());
            }
        }

        private String execute(Trigger trigger, String entry) {
            CallTransaction call = new CallTransaction(KEY, null);
            call.triggeredBy(trigger);
            String outcome = List.of("done", "done", "done", "failed", "refused").get(any(5));
            boolean succeeds = outcome.equals("done");
            if (any(4) == 0) {
                undoToSavepoint(call);
            }
            if (!succeeds && any(4) == 0) {
                call.delete();
            }
            boolean postpones = trigger instanceof Trigger.Delivery && outcome.equals("failed") && any(2) == 0;
            // Only an alarm and a postponed message repeat their committed parts.
            String part = "p" + entry
                    + ((trigger instanceof Trigger.Alarm || postpones) ? "-" + this.run.sequence++ : "");
            boolean intact = switch (any(8)) {
                case 0, 1, 2 -> runTransactionally(call, entry, succeeds);
                case 3 -> {
                    work(call, entry, succeeds ? entry : "x");
                    call.begin();
                    yield commitScope(call, List.of(part));
                }
                case 4 -> {
                    call.begin();
                    append(call, part + "+");
                    yield commitScope(call, List.of(part + "+")) && work(call, entry, succeeds ? entry : "x");
                }
                case 5 -> suspend(call, part) && work(call, entry, succeeds ? entry : "x");
                default -> work(call, entry, succeeds ? entry : "x");
            };
            // A callback may also throw after the method's own transaction has committed.
            outcome = (intact && any(10) > 0) ? outcome : "failed";
            stage(outcome.equals("done") ? call.finish(bytes(outcome))
                    : postpones ? call.postpone() : call.fail(bytes(outcome), outcome.equals("refused"), outcome));
            return outcome;
        }

        private void stage(Changes changes) {
            if (!changes.isEmpty()) {
                this.journal.apply(changes);
            }
        }

        private boolean runTransactionally(CallTransaction call, String entry, boolean succeeds) {
            call.begin();
            work(call, entry, succeeds ? entry + "+" : "x");
            undoToSavepoint(call);
            call.setSuspended(true);
            attemptChange(call);
            call.begin();
            attemptChange(call);
            commitScope(call, List.of());
            call.setSuspended(false);
            if (!succeeds) {
                call.scopeRolledBack();
                return true;
            }
            call.returned(bytes("done"), true);
            return commitScope(call, List.of(entry + "+"));
        }

        /** Return an incomplete future, possibly from a transactional method. */
        private boolean suspend(CallTransaction call, String part) {
            int kind = any(3);
            if (kind == 0) {
                append(call, part + "+");
                call.begin();
                call.returned(null, false);
                if (!commitScope(call, List.of(part + "+"))) {
                    return false;
                }
            }
            stage(call.suspend());
            if (kind == 1) {
                CallTransaction otherThread = new CallTransaction(KEY, null);
                append(otherThread, part);
                stage(otherThread.finish(null));
                call.changedMeanwhile();
            }
            return flush();
        }

        private boolean work(CallTransaction call, String name, String entry) {
            append(call, entry);
            if (name.startsWith("r")) {
                call.add(new MessageChange.Send(message(name.substring(1))));
            }
            if ((this.journal.alarm() == null || name.startsWith("a")) && any(3) == 0) {
                call.setAlarm(Instant.ofEpochMilli(this.run.sequence++));
            }
            call.begin();
            if (any(2) == 0) {
                call.restrict("it is on another database");
                attemptChange(call);
                return commitScope(call, List.of());
            }
            attemptChange(call);
            call.scopeRolledBack();
            return true;
        }

        private void undoToSavepoint(CallTransaction call) {
            call.savepoint(this);
            append(call, "x");
            call.rollBackTo(this);
        }

        /** Make changes that must be rejected or rolled back. */
        private void attemptChange(CallTransaction call) {
            try {
                call.add(new MessageChange.Cancel("none"));
                append(call, "x");
            }
            catch (ChildStateException ex) {
                assertThat(ex).hasMessageContaining("cannot be part of");
            }
        }

        private static StoredMessage message(String number) {
            return new StoredMessage(number, number, KEY.value(),
                    new StoredMessage.Invocation(KEY.value(), "", "m" + number),
                    ValueJson.PLAIN.write(new StoredMessage.Invocation(KEY.value(), "", "c" + number), Object.class),
                    "{}", 0, 0, StoredMessage.Status.PENDING, 0, null);
        }

        /**
         * End an application transaction as {@code TransactionParticipant} does, and
         * return whether it has committed.
         */
        private boolean commitScope(CallTransaction call, List<String> sql) {
            Changes changes = call.prepare();
            boolean committed = flush();
            if (committed && !(changes.isEmpty() && sql.isEmpty())) {
                StateJournal.Write write = this.journal.preview(changes);
                committed = commit(write.bytes(), write.attachments(), sql);
                if (committed) {
                    this.journal.applyWritten(changes);
                }
                survives(any(10) > 0
                        && (committed || store(this.version, this.run.row.bytes(), Attachments.NONE, List.of())));
            }
            if (committed) {
                call.scopeCommitted(false);
            }
            else {
                call.scopeRolledBack();
            }
            return committed;
        }

    }

}
