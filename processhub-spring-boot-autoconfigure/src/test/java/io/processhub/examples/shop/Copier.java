package io.processhub.examples.shop;

import java.time.Duration;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.State;

import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionOperations;

@HubProcess("copier")
record Copier(State<Long> total, TransactionOperations transactions, JdbcTemplate jdbc) implements ChildProcess<Void> {

    public void run(ChildContext<Void> child) throws InterruptedException {
        while (child.isActive()) {
            transactions.executeWithoutResult((status) -> {
                for (long id : jdbc.queryForList("select id from source where not copied limit 100", Long.class)) {
                    jdbc.update("insert into target values (?)", id);
                    jdbc.update("update source set copied = true where id = ?", id);
                    total.set(total.orElse(0L) + 1);
                }
            });
            child.sleep(Duration.ofMillis(100));
        }
    }

}
