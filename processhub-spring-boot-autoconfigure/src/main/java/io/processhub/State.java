package io.processhub;

import java.util.function.UnaryOperator;

/**
 * The state of a child, which the hub stores. Declare it as a constructor parameter of a
 * {@link HubEntity} or {@link HubProcess} class, and keep nothing that must survive in
 * other fields:
 *
 * <pre>
 * public long deposit(long cents) {
 *     Balance next = new Balance(state.orElse(Balance.ZERO).cents() + cents);
 *     state.set(next);
 *     return next.cents();
 * }
 * </pre>
 * <p>
 * A call, message, alarm, event listener or scheduled method commits its changes when it
 * returns, including those that it makes to the value in place. If it throws, only the
 * Spring transactions that it has already committed remain. Do not keep the value in a
 * field, because each call may receive a new copy.
 * <p>
 * Within a JDBC or JPA transaction, the state is committed and rolled back together with
 * the application's SQL. Outside both a call and a transaction, for example in
 * {@link ChildProcess#run run}, each method commits its change before it returns. Use
 * {@link #update} there, because other calls can change the state in the meantime.
 * <p>
 * All methods may be used from any thread. They throw {@link ChildStateException} while
 * the bean is being created, and if this instance is not the only active replica.
 * <p>
 * See {@code docs/reference/state.md} for inner and reactive transactions, retries and
 * other threads.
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
