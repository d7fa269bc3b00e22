package io.processhub.generated;

import java.time.Duration;

import io.processhub.generated.Journal.Kind;
import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;
import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.support.TransactionTemplate;

/** The application's method, which every feature invokes in its own way. */
record Worker(Journal journal, JdbcTemplate jdbc, ObjectProvider<EntityManagerFactory> jpa,
        TransactionTemplate transactions) {

    /** The table has no key, so that nothing but the hub prevents a duplicate. */
    @Entity(name = "effects")
    static class Effect {

        @Id
        String work = "";

    }

    /**
     * Insert two rows, and change the state between them.
     * @param context the child and the kind of invocation, for the journal
     */
    void perform(Work work, String context, Runnable changeState) {
        boolean first = this.journal.find(Kind.BEGAN, work.id()).isEmpty();
        this.journal.add(Kind.BEGAN, work.id(), context);
        try {
            Duration wait = Duration.ofMillis(first ? work.millis() : work.millisOfRetry());
            waitIf(work.behavior() == Behavior.SLOW_BEFORE, wait);
            insert(work, "/1");
            waitIf(work.behavior() == Behavior.SLOW_BETWEEN, wait);
            changeState.run();
            insert(work, "/2");
            waitIf(work.behavior() == Behavior.SLOW_AFTER, wait);
            if (work.behavior() == Behavior.THROWING && first) {
                throw new IllegalStateException(Work.FAILURE);
            }
        }
        catch (RuntimeException ex) {
            this.journal.add(Kind.THREW, work.id(), context + " " + ex);
            throw ex;
        }
        this.journal.add(Kind.RETURNED, work.id(), context);
    }

    /** Perform work where {@code @Transactional} does not apply. */
    void performInOwnTransaction(Work work, String context, Runnable changeState) {
        if (work.access() == Access.NO_TRANSACTION) {
            // Each change commits at once, so it must be the last step.
            perform(work, context, () -> {
            });
            changeState.run();
        }
        else {
            this.transactions.executeWithoutResult((_) -> perform(work, context, changeState));
        }
    }

    private void insert(Work work, String suffix) {
        if (work.access() == Access.JDBC) {
            this.jdbc.update("insert into effects values (?)", work.id() + suffix);
        }
        else if (work.access() == Access.JPA) {
            Effect effect = new Effect();
            effect.work = work.id() + suffix;
            EntityManager entities = SharedEntityManagerCreator.createSharedEntityManager(this.jpa.getObject());
            entities.persist(effect);
            // The commit flushes the second row.
            if (suffix.equals("/1")) {
                entities.flush();
            }
        }
    }

    static void waitIf(boolean condition, Duration duration) {
        try {
            if (condition) {
                Thread.sleep(duration);
            }
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(ex);
        }
    }

}
