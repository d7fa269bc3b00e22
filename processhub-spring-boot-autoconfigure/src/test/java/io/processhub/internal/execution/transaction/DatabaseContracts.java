package io.processhub.internal.execution.transaction;

import java.util.ArrayDeque;
import java.util.Deque;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.TestInstance;

/** Runs the contracts of transactions and messages on one cluster and database. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class DatabaseContracts {

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    AccountCluster cluster;

    /** Start the database, and return its URL. */
    abstract String database();

    <T extends AutoCloseable> T closedAtEnd(T resource) {
        this.resources.push(resource);
        return resource;
    }

    @BeforeAll
    void start() {
        this.cluster = closedAtEnd(new AccountCluster(database()));
    }

    @AfterAll
    void stop() throws Exception {
        for (AutoCloseable resource : this.resources) {
            resource.close();
        }
    }

    @Nested
    class Transactions extends TransactionContract {

        Transactions() {
            super(DatabaseContracts.this.cluster);
        }

    }

    @Nested
    class Messages extends MessageContract {

        Messages() {
            super(DatabaseContracts.this.cluster);
        }

    }

    @Nested
    class Queries extends QueryContract {

        Queries() {
            super(DatabaseContracts.this.cluster);
        }

    }

}
