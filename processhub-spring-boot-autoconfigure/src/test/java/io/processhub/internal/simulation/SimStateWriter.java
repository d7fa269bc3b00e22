package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;

import io.processhub.internal.storage.store.StateClaim;
import io.processhub.internal.storage.store.StateCommand;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/**
 * Models {@code CheckpointWriter}: it writes the newest state under one claim, one write
 * at a time, and retries after a failure.
 */
final class SimStateWriter {

    static final Duration TIMEOUT = Duration.ofSeconds(5);

    static final Duration RETRY_DELAY = Duration.ofMillis(200);

    private final SimEntityStore store;

    private final SimNode node;

    private final StateClaim claim;

    private BooleanSupplier allowed = () -> false;

    private LongConsumer superseded = (_) -> {
    };

    private byte @Nullable [] newest;

    private byte @Nullable [] written;

    private long writtenVersion;

    private long version;

    private boolean writing;

    private boolean refused;

    private long sequence;

    private long required;

    private long confirmed;

    SimStateWriter(SimEntityStore store, SimNode node, StateClaim claim) {
        this.store = store;
        this.node = node;
        this.claim = claim;
    }

    /** Attach an incarnation, and return the bytes from which it starts. */
    byte @Nullable [] begin(StoredState opened, BooleanSupplier allowed, LongConsumer superseded) {
        this.allowed = allowed;
        this.superseded = superseded;
        this.version = Math.max(this.version, opened.version());
        start();
        return (this.newest != null) ? this.newest
                : (this.writtenVersion > opened.version()) ? this.written : opened.bytes();
    }

    /** Queue bytes, if there are any. */
    void put(byte @Nullable [] bytes, boolean confirm) {
        if (bytes != null) {
            this.newest = bytes;
            this.sequence++;
            this.required = confirm ? this.sequence : this.required;
            start();
        }
    }

    private void start() {
        if (!this.writing && !this.refused) {
            write();
        }
    }

    private void write() {
        byte[] bytes = this.newest;
        this.writing = bytes != null && this.allowed.getAsBoolean();
        if (bytes == null || !this.writing) {
            return;
        }
        long attempt = ++this.version;
        long confirms = this.sequence;
        StoredState state = new StoredState(this.claim.startId(), this.claim.epoch(), attempt, bytes);
        this.store.send(this.node, this.claim, new StateCommand.Save(this.claim.key(), state), (response) -> {
            if (response == null) {
                this.node.later(RETRY_DELAY, this::write);
                return;
            }
            if (response.epoch() == this.claim.epoch() && response.version() == attempt) {
                this.written = bytes;
                this.writtenVersion = attempt;
                this.confirmed = confirms;
                this.newest = (this.sequence == confirms) ? null : this.newest;
            }
            else if (response.epoch() == this.claim.epoch() && response.version() > attempt) {
                this.version = response.version();
            }
            else {
                this.refused = true;
                this.newest = null;
                this.superseded.accept(response.epoch());
            }
            write();
        });
    }

    /** Wait until the writer is idle, at most for the save timeout. */
    void await(Runnable then) {
        await(this.node.now().plus(TIMEOUT), then);
    }

    private void await(Instant deadline, Runnable then) {
        if (this.writing && this.node.now().isBefore(deadline)) {
            this.node.later(Duration.ofMillis(40), () -> await(deadline, then));
        }
        else {
            then.run();
        }
    }

    void close() {
        this.allowed = () -> false;
    }

    boolean hasUnconfirmed() {
        return this.confirmed < this.required;
    }

    boolean isClean() {
        return this.newest == null && !this.writing;
    }

    boolean isRefused() {
        return this.refused;
    }

    StateClaim claim() {
        return this.claim;
    }

}
