package io.processhub.internal.simulation;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;

import io.processhub.ChildKey;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.storage.state.Changes;
import io.processhub.internal.storage.state.StateJournal;
import io.processhub.internal.storage.state.StateJournal.Admission;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.internal.storage.store.StateEnvelope;
import io.processhub.restart.ExitReason;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * One incarnation of an entity. The real {@link StateJournal} decides what is written.
 * This class models the threaded classes around it, which its methods name.
 */
final class SimEntity {

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final SimNode node;

    private final SimChild child;

    private final StateClaim claim;

    private final Deque<Call> mailbox = new ArrayDeque<>();

    private SimStateWriter writer;

    private StateJournal journal = new StateJournal(null);

    private SimWallet wallet = new SimWallet(null);

    private Instant lastUsed;

    private boolean opened;

    /** Whether the state is being loaded, or a call or task is executing. */
    private boolean busy = true;

    private boolean closed;

    private boolean stopping;

    private boolean fenced;

    SimEntity(Simulation simulation, SimNode node, SimChild child) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler();
        this.node = node;
        this.child = child;
        this.claim = new StateClaim(child.key(), EntityKeys.START_ID, child.epoch());
        this.writer = new SimStateWriter(simulation.entityStore(), node, this.claim);
        this.lastUsed = node.now();
    }

    /**
     * One attempt of a call.
     *
     * @param entry the ledger entry to add, which is also the idempotency key; or
     * {@link #READ} or {@link #VISIT}
     * @param reply receives the ledger, or {@code null} if the outcome is unknown
     * @param returned runs if the call was not executed
     */
    record Call(String entry, Consumer<@Nullable String> reply, Runnable returned) {

        static final String READ = "read";

        static final String VISIT = "visit";

    }

    private ChildKey key() {
        return this.claim.key();
    }

    /** Load the state, like {@code ChildState.begin}. */
    void open() {
        this.simulation.entityStore().send(this.node, this.claim, new StateCommand.Open(this.claim), (stored) -> {
            if (this.stopping) {
                exit(new ExitReason.Stopped());
            }
            else if (stored == null && this.node.now().isBefore(this.lastUsed.plus(SimStateWriter.TIMEOUT))) {
                this.node.later(SimStateWriter.RETRY_DELAY, this::open);
            }
            else if (stored == null) {
                this.mailbox.forEach((call) -> call.reply().accept(null));
                this.mailbox.clear();
                exit(new ExitReason.Completed());
            }
            else if (stored.epoch() != this.claim.epoch()) {
                superseded(stored.epoch());
                exit(new ExitReason.Stopped());
            }
            else {
                begin(stored);
            }
        });
    }

    private void begin(StoredState stored) {
        SimStateWriter retained = this.node.children().retainedWriters().remove(key());
        if (retained != null && retained.claim().equals(this.claim)) {
            this.writer = retained;
        }
        this.journal = new StateJournal(this.writer.begin(stored, this::holdsClaim, this::superseded));
        this.wallet = new SimWallet(this.journal.state());
        this.opened = true;
        this.lastUsed = this.node.now();
        this.node.signal(new CoordinatorInput.ChildUp(key(), this.child.startEpoch(), this.child.incarnation()));
        tick();
        next();
    }

    /** Check the lease, like {@code ExecutionState.holdsClaim}. */
    private boolean holdsClaim() {
        if (!this.fenced && !this.node.hasLease(key())) {
            this.fenced = true;
            signal(new CoordinatorInput.ChildFenced(key(), this.child.startEpoch(), this.child.incarnation()));
        }
        return !this.fenced;
    }

    private void superseded(long by) {
        this.fenced = true;
        signal(new CoordinatorInput.ClaimSuperseded(key(), this.child.startEpoch(), this.child.incarnation(), by));
    }

    /** The signal is queued, so that the coordinator's effects do not re-enter. */
    private void signal(CoordinatorInput signal) {
        this.scheduler.after(Duration.ZERO, () -> this.node.signal(signal));
    }

    /** Queue a call, and return whether the mailbox is open. */
    boolean offer(Call call) {
        if (this.closed) {
            return false;
        }
        this.mailbox.add(call);
        if (!this.busy) {
            next();
        }
        return true;
    }

    private void next() {
        this.busy = false;
        if (this.stopping) {
            end();
        }
        else if (!this.mailbox.isEmpty() && !this.fenced && !this.node.hasLease(key())) {
            // The call waits until the member renews its lease or stops the entity.
            this.busy = true;
            this.node.later(Duration.ofMillis(50), this::next);
        }
        else if (!this.mailbox.isEmpty() && beginTask()) {
            execute(this.mailbox.remove());
        }
    }

    /** Begin a call or task if the incarnation is active, like {@code ChildMailbox}. */
    private boolean beginTask() {
        this.busy = holdsClaim();
        if (!this.busy) {
            close();
        }
        // A hot move without handover intentionally overlaps two instances.
        else if (this.simulation.setup().isQuorate() && !this.child.isRetiring()) {
            this.simulation.entityAudit().working(key(), this.node, this.claim.epoch());
        }
        return this.busy;
    }

    private void close() {
        this.closed = true;
        this.mailbox.forEach((call) -> call.returned().run());
        this.mailbox.clear();
    }

    /** Execute a call and hold its reply, like {@code ReplyGate}. */
    private void execute(Call call) {
        String reply = invoke(call.entry());
        confirm((safe) -> {
            this.lastUsed = this.node.now();
            if (safe) {
                this.simulation.entityAudit().replied(key(), reply, this.simulation.entityStore().wallet(key()));
            }
            call.reply().accept(safe ? reply : null);
            next();
        });
    }

    private String invoke(String entry) {
        if (entry.equals(Call.VISIT)) {
            this.wallet.visit();
        }
        if (entry.equals(Call.VISIT) || entry.equals(Call.READ)) {
            return String.join(" ", this.wallet.ledger());
        }
        UUID key = UUID.nameUUIDFromBytes(entry.getBytes(StandardCharsets.UTF_8));
        return switch (this.journal.admit(new StateJournal.KeyedCall(key,
                new StateEnvelope.Receipt(0, this.node.now().toEpochMilli(), null), true), null, this.node.now())) {
            case Admission.Replay replay -> new String(replay.reply(), StandardCharsets.UTF_8);
            case Admission.Execute execute -> {
                append(entry);
                String reply = String.join(" ", this.wallet.ledger());
                this.journal
                    .apply(new Changes(null, null, List.of(),
                            new Changes.KeyChange(execute.key(),
                                    execute.receipt().withReply(reply.getBytes(StandardCharsets.UTF_8)), false),
                            false));
                this.journal.release(execute);
                yield reply;
            }
            case Admission.InProgress _, Admission.Unknown _, Admission.Conflict _ ->
                throw new AssertionError("no reply for " + entry);
        };
    }

    private void append(String entry) {
        this.wallet.add(entry);
        this.journal.save(this.wallet.state());
        String reminder = this.wallet.nextReminder();
        if (reminder != null && !entry.startsWith("d")) {
            this.journal.setAlarm(SimWallet.timeOf(reminder));
        }
    }

    private boolean isPending() {
        return this.journal.hasStaged() || this.writer.hasUnconfirmed();
    }

    /** Wait until the staged changes are safe, like {@code ConfirmedWrites}. */
    private void confirm(Consumer<Boolean> then) {
        if (!isPending()) {
            this.node.later(this.scheduler.millis(0, 10), () -> then.accept(true));
            return;
        }
        this.writer.put(this.journal.takeStaged(), true);
        this.writer.await(() -> {
            boolean safe = !this.writer.hasUnconfirmed() && holdsClaim();
            if (!safe) {
                superseded(this.claim.epoch());
            }
            then.accept(safe);
        });
    }

    /** Poll for a due alarm and for idleness, like {@code ChildTimers}. */
    private void tick() {
        this.node.later(this.scheduler.millis(100, 200), () -> {
            if (this.closed) {
                return;
            }
            tick();
            boolean due = this.journal.isAlarmDue(this.node.now());
            boolean idle = !this.node.now().isBefore(this.lastUsed.plus(this.simulation.setup().idleTimeout()));
            if (!this.busy && (due || idle) && this.node.hasLease(key()) && beginTask()) {
                if (due) {
                    fireAlarm();
                }
                else {
                    passivate();
                }
            }
        });
    }

    /** Deliver the alarm, like {@code AlarmTimer}. */
    private void fireAlarm() {
        long before = this.journal.changes();
        String reminder = this.wallet.nextReminder();
        if (reminder == null || this.node.now().isBefore(SimWallet.timeOf(reminder))) {
            throw new AssertionError("the alarm of " + key() + " fired early: " + reminder);
        }
        append(SimWallet.fired(reminder));
        this.journal.alarmHandled(before);
        confirm((_) -> next());
    }

    /**
     * Write the state, and complete unless a call has arrived, like {@code Passivation}.
     */
    private void passivate() {
        export();
        this.writer.await(() -> {
            if (!this.writer.isClean() || this.writer.isRefused() || !this.mailbox.isEmpty() || this.stopping
                    || this.fenced) {
                next();
                return;
            }
            close();
            this.simulation.entityAudit().passivated(this.claim, this.wallet, this.simulation.entityStore());
            if (this.journal.isEmpty()) {
                this.simulation.entityStore()
                    .send(this.node, this.claim, new StateCommand.Forget(key(), this.claim.epoch()),
                            (_) -> exit(new ExitReason.Completed()));
            }
            else {
                exit(new ExitReason.Completed());
            }
        });
    }

    private void export() {
        if (holdsClaim()) {
            this.writer.put(this.journal.export(this.wallet.export()), false);
        }
    }

    /** Stop or move the entity once its current call has ended. */
    void stop() {
        boolean idle = !this.busy;
        this.stopping = true;
        this.busy = true;
        close();
        if (idle) {
            this.node.later(this.scheduler.millis(0, 20), this::end);
        }
    }

    /** Write the last state, like {@code MainThread.end} and {@code ChildState.end}. */
    private void end() {
        this.busy = true;
        export();
        this.writer.await(() -> {
            if (isPending()) {
                superseded(this.claim.epoch());
            }
            exit(new ExitReason.Stopped());
        });
    }

    private void exit(ExitReason reason) {
        close();
        this.writer.close();
        if (this.opened && !this.writer.isClean()) {
            this.node.children().retainedWriters().put(key(), this.writer);
        }
        this.node.later(this.scheduler.millis(1, 50), () -> this.node.children().exit(this.child, reason));
    }

}
