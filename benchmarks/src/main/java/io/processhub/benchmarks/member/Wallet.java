package io.processhub.benchmarks.member;

/** The interface of the entity whose writes are measured. */
public interface Wallet {

    /** Add to the balance, and return the new balance once it is stored. */
    long deposit(long cents);

}
