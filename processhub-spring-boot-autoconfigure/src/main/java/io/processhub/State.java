package io.processhub;

import java.util.function.UnaryOperator;

/**
 * The state of a child, which the hub stores. Declare it as a constructor parameter of a
 * {@link HubProcess} class, and keep nothing that must survive in other fields.
 * <p>
 * A call, message, alarm, event listener or scheduled method commits its changes when it
 * returns, including those that it makes to the value in place. An attempt that throws
 * leaves nothing, apart from Spring transactions that it has committed. Do not keep the
 * value in a field, because each call may receive a new copy.
 * <p>
 * Within a Spring transaction, the state is committed and rolled back together with the
 * application's SQL. Outside both a call and a transaction, for example in
 * {@link ChildProcess#run run}, each method commits its change before it returns.
 * <p>
 * All methods may be used from any thread. They throw {@link ChildStateException} while
 * the bean is being created, and if this instance is not the only active replica.
 *
 * <h2>Failed methods</h2>
 * <p>
 * A method without {@code @Transactional} must not change the state before its first
 * writing transaction, because that would commit without the change. That transaction is
 * rolled back. {@code @Transactional(propagation = REQUIRES_NEW)} declares that a
 * transaction is meant to be separate; Spring does not report the propagation of a
 * template. Once a transaction has committed, the hub rejects neither, and logs one
 * warning for the method.
 * <p>
 * Such a method can also fail after one of its transactions has committed. Unless that
 * transaction was read-only or, on PostgreSQL, has neither written nor locked a row, the
 * hub does not repeat the method:
 * <ul>
 * <li>A message becomes a dead letter, unless it is postponed.</li>
 * <li>A call that repeats the idempotency key gets the same failure, or {@code TIMED_OUT}
 * after a crash.</li>
 * <li>Only an alarm is still repeated.</li>
 * </ul>
 *
 * <h2>Retries, aspects and rollbacks</h2>
 * <ul>
 * <li>Each invocation by {@code @Retryable} is an attempt of its own, so the changes of a
 * failed one are discarded. An exception that the method itself catches or retries undoes
 * nothing.</li>
 * <li>A message or alarm also counts as failed if an aspect catches its exception, or
 * after {@code setRollbackOnly}, unless a fallback then makes a change.</li>
 * <li>After a rollback, including one to a savepoint, read the state again. Changing the
 * value that you read earlier fails.</li>
 * </ul>
 *
 * <h2>Work outside the call's transaction</h2>
 * <p>
 * Some work commits independently of the call, so a retry of the call repeats it:
 * <ul>
 * <li>A {@code REQUIRES_NEW} transaction within another transaction.</li>
 * <li>A transaction of an aspect, or one on another database.</li>
 * <li>SQL outside any transaction. Such SQL is not fenced either.</li>
 * </ul>
 * <p>
 * A change throws {@code ChildStateException} if the current transaction cannot include
 * it. That is the case if the transaction is read-only, suspended or on another database,
 * or if the state is kept in memory or in a custom store.
 *
 * <h2>Other threads</h2>
 * <p>
 * Give a client {@link ChildContext#self}, and use {@link #update} in {@code run} and in
 * a future. {@code set} fails if the state has changed since this thread read it. The hub
 * cannot tell which call a thread continues, so {@code set} also fails if the state has
 * changed since any call with an incomplete result may have read it. On those threads, a
 * change in place is not stored. It fails the incomplete call or, if there is none, the
 * thread's next read or the {@code run} method when it returns.
 * <p>
 * A failed call keeps its idempotency key if the state changed while its result was
 * incomplete, or if the thread that completed the result has committed a transaction or
 * message meanwhile. A retry repeats any other work on other threads, such as a task that
 * the method waits for.
 * <p>
 * The hub cannot trace a value that your code carries from a completed call to another
 * thread, or from one call into another. On a thread that the hub has not started,
 * {@code set} therefore fails unless that thread or an incomplete call may have read the
 * state.
 * <p>
 * The threads of one child take turns at the state. A call or transaction holds it from
 * its first access to its end, even if the child is {@code @Concurrent} and so runs
 * several calls at once. Other threads wait for up to {@code processhub.save-timeout}
 * (9.5 s by default); after that, they can only read.
 *
 * <h2>Inner transactions</h2>
 * <p>
 * An independent inner transaction, such as one with {@code REQUIRES_NEW}, is repeated
 * when the call is retried. It may send messages if the outer one has no changes yet.
 * Under the same condition it may change the state, except in a keyed call, a message or
 * an alarm.
 * <p>
 * A failure that has left a commit is a {@code ChildCallException} whose message contains
 * "the call failed after a commit". A business exception keeps its type if that commit
 * was independent, contained only SQL, or preceded an asynchronous result. It then has
 * the {@code ChildCallException} as a suppressed exception.
 *
 * <h2>Kotlin coroutines</h2>
 * <p>
 * A change on another dispatcher is rejected. Within your own {@code runBlocking},
 * however, the hub rejects it only if the function that contains the {@code runBlocking}
 * has switched the dispatcher. If a function that it calls switches, the change counts as
 * one on another thread. The hub logs a warning if that function is part of the child's
 * class. A {@code suspend} function of the child has no such limit.
 * <p>
 * A {@code suspend} function has the same order, commit, rollback and validation as a
 * blocking one. It can also use a reactive transaction manager, and any exception rolls
 * that transaction back.
 *
 * <h2>Locks and the idle timeout</h2>
 * <p>
 * If another session locks a child's row, the writes of that child fail after {@code
 * processhub.durability.time-limit}. They hold their other locks until then.
 * <p>
 * The database ends a child's transaction that is idle for {@code
 * processhub.durability.transaction-idle-timeout}, with these exceptions:
 * <ul>
 * <li>Just before the commit, PostgreSQL allows only a third more than {@code
 * time-limit}, which makes 12 seconds by default.</li>
 * <li>For a schedule, and for a child that has no {@code State} and is not executing a
 * message, idle time counts only while the member is unresponsive.</li>
 * <li>In {@code readyToMove}, {@code exportState} and a promotion's {@code importState},
 * plain JDBC on a wrapped lazy connection may start the timeout only with {@code
 * DataSourceUtils.applyTransactionTimeout}.</li>
 * <li>H2 has no such limit.</li>
 * </ul>
 *
 * <h2>Lazy connections</h2>
 * <p>
 * The hub fetches a lazy connection only at your first statement or the commit, so a
 * child can choose the target of a routing data source within its transaction. To detect
 * that statement, the hub wraps the connection or observes Spring's {@code
 * ConnectionHolder}. This has two limits:
 * <ul>
 * <li>The hub cannot observe a subclass of {@code ConnectionHolder}. If your transaction
 * manager binds one, {@code DataSourceUtils.applyTransactionTimeout} neither starts the
 * idle timeout nor makes a statement cancelable.</li>
 * <li>A writing transaction fails if a connection from a {@code
 * TransactionAwareDataSourceProxy} is open during the wrapping. Make the transaction
 * manager a bean, so that the hub wraps before your method runs, and leave no such
 * connection open in a transaction listener.</li>
 * </ul>
 *
 * @param <T> the type of the value, preferably a record
 * @see StateVersion
 */
public interface State<T> {

    /**
     * Return whether the child has a value.
     * @return {@code false} if none has been set, or it has been cleared
     */
    boolean isPresent();

    /**
     * Return the value.
     * @return the value
     * @throws java.util.NoSuchElementException if there is none
     */
    T get();

    /**
     * Return the value, or a copy of the initial value if there is none. That copy is
     * stored only if the current call modifies it.
     * @param initial the value of a new child
     * @return the value
     */
    T orElse(T initial);

    /**
     * Replace the value.
     * @param value the new value
     * @throws ChildStateException if the value cannot be stored, if it cannot be part of
     * the current Spring transaction, or if another thread has changed the state since
     * this thread, or a call with an incomplete result, read it
     */
    void set(T value);

    /**
     * Read and replace the value in one step, which no other thread can interrupt.
     * @param initial the value of a new child
     * @param change computes the new value
     * @return the new value
     * @throws ChildStateException for the same reasons as {@link #set}
     */
    T update(T initial, UnaryOperator<T> change);

    /**
     * Remove the value. The alarm and the idempotency keys are retained.
     * @throws ChildStateException for the same reasons as {@link #set}
     */
    void clear();

}
