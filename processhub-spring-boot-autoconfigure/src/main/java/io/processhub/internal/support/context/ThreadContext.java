package io.processhub.internal.support.context;

import java.util.Objects;

import io.processhub.ChildKey;
import org.jspecify.annotations.Nullable;

/**
 * What the hub attaches to a thread that runs application code. No thread inherits it. A
 * part that belongs to a higher package is declared here as an interface, which that
 * package implements once.
 * <p>
 * A thread whose parts are all absent holds no context, so the application's pooled
 * threads do not retain the library's class loader.
 *
 * @param identity the child and the call whose code the thread runs
 * @param owner the instance with whose claim the thread's transactions end
 * @param transactions the thread's unit of work and its open Spring transactions
 * @param background limits the connections that the thread may hold
 * @param requester on whose behalf the thread makes requests to a hub
 * @param timeout interrupts the code if it takes too long
 */
public record ThreadContext(@Nullable Identity identity, @Nullable Owner owner, @Nullable Transactions transactions,
        @Nullable BackgroundScope background, @Nullable Requester requester, @Nullable CodeTimeout timeout) {

    private static final ThreadContext EMPTY = new ThreadContext(null, null, null, null, null, null);

    private static final ThreadLocal<@Nullable ThreadContext> CURRENT = new ThreadLocal<>();

    public static ThreadContext current() {
        return Objects.requireNonNullElse(CURRENT.get(), EMPTY);
    }

    /** Make this the context of the current thread. */
    public void bind() {
        boolean empty = this.identity == null && this.owner == null && this.transactions == null
                && this.background == null && this.requester == null && this.timeout == null;
        CURRENT.set(empty ? null : this);
    }

    /**
     * Wrap a task for a helper thread, so that it has the identity and the transaction
     * owner of the current thread. It receives no other part of the context, because it
     * may outlast the current unit.
     */
    public static Runnable delegate(Runnable task) {
        ThreadContext waiting = current();
        return () -> {
            current().withIdentity(waiting.identity()).withOwner(waiting.owner()).bind();
            task.run();
        };
    }

    public ThreadContext withIdentity(@Nullable Identity next) {
        return new ThreadContext(next, this.owner, this.transactions, this.background, this.requester, this.timeout);
    }

    public ThreadContext withOwner(@Nullable Owner next) {
        return new ThreadContext(this.identity, next, this.transactions, this.background, this.requester, this.timeout);
    }

    public ThreadContext withTransactions(@Nullable Transactions next) {
        return new ThreadContext(this.identity, this.owner, next, this.background, this.requester, this.timeout);
    }

    ThreadContext withBackground(@Nullable BackgroundScope next) {
        return new ThreadContext(this.identity, this.owner, this.transactions, next, this.requester, this.timeout);
    }

    ThreadContext withRequester(@Nullable Requester next) {
        return new ThreadContext(this.identity, this.owner, this.transactions, this.background, next, this.timeout);
    }

    public ThreadContext withTimeout(@Nullable CodeTimeout next) {
        return new ThreadContext(this.identity, this.owner, this.transactions, this.background, this.requester, next);
    }

    /** Implemented by {@code mailbox.ChildIdentity}. */
    public interface Identity {

        ChildKey key();

    }

    /** Implemented by {@code TransactionOwner} and {@code TransactionWatcher}. */
    public interface Owner {

    }

    /** Implemented by {@code transaction.TransactionBindings}. */
    public interface Transactions {

        /**
         * Return whether the thread is obtaining the connection of a child's transaction
         * whose idle time the hub limits.
         */
        boolean isConnectingWithIdleLimit();

    }

}
