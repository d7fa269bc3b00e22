package io.processhub.internal.execution.transaction;

import java.time.Duration;

import org.springframework.util.ClassUtils;

/**
 * Queries the current thread's Spring transaction. Unlike {@link ThreadTransactions},
 * this class can be loaded in an application without {@code spring-tx}.
 */
public final class SpringTransactions {

    static final boolean AVAILABLE = ClassUtils.isPresent("org.springframework.transaction.TransactionExecution",
            SpringTransactions.class.getClassLoader());

    private SpringTransactions() {
    }

    /** Return whether the current thread is in a Spring transaction. */
    public static boolean isActive() {
        return AVAILABLE && ThreadTransactions.resources() != null;
    }

    /**
     * Shorten the timeout of a wait to what is left of the current Spring transaction's
     * timeout.
     */
    public static Duration limitToTransaction(Duration timeout) {
        return AVAILABLE ? ThreadTransactions.limit(timeout) : timeout;
    }

}
