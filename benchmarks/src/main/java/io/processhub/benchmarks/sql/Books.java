package io.processhub.benchmarks.sql;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

import javax.sql.DataSource;

import jakarta.persistence.Entity;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import jakarta.persistence.Id;
import jakarta.persistence.LockModeType;
import jakarta.persistence.Table;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;

/** The application's own tables, through JDBC or JPA. Used within a transaction. */
public interface Books {

    /** Insert rows, each with a statement of its own. */
    void addLedgerRows(int rows);

    /** Lock an account, and store it with one more cent. A new account gets the notes. */
    void deposit(String id, String notes);

    /** Add the beans for JPA if {@code benchmark.jpa} is set, and otherwise for JDBC. */
    @Import({ ThroughJdbc.class, ThroughJpa.class, JpaBeans.class })
    class Beans {

    }

    @ConditionalOnBooleanProperty(name = "benchmark.jpa", havingValue = false, matchIfMissing = true)
    class ThroughJdbc implements Books {

        private final JdbcTemplate jdbc;

        ThroughJdbc(DataSource database) {
            this.jdbc = new JdbcTemplate(database);
        }

        @Bean
        static JdbcTransactionManager transactionManager(DataSource database) {
            return new JdbcTransactionManager(database);
        }

        @Override
        public void addLedgerRows(int rows) {
            for (int i = 0; i < rows; i++) {
                this.jdbc.update("insert into ledger values (1)");
            }
        }

        @Override
        public void deposit(String id, String notes) {
            List<Map.Entry<Long, String>> found = this.jdbc.query(
                    "select cents, notes from account where id = ? for update",
                    (row, _) -> Map.entry(row.getLong(1), row.getString(2)), id);
            if (found.isEmpty()) {
                this.jdbc.update("insert into account (cents, notes, id) values (1, ?, ?)", notes, id);
            }
            else {
                this.jdbc.update("update account set cents = ?, notes = ? where id = ?", found.getFirst().getKey() + 1,
                        found.getFirst().getValue(), id);
            }
        }

    }

    @ConditionalOnBooleanProperty("benchmark.jpa")
    class ThroughJpa implements Books {

        private static final AtomicLong ids = new AtomicLong(ProcessHandle.current().pid() << 32);

        private final EntityManager entities;

        ThroughJpa(EntityManagerFactory factory) {
            this.entities = SharedEntityManagerCreator.createSharedEntityManager(factory);
        }

        @Override
        public void addLedgerRows(int rows) {
            for (int i = 0; i < rows; i++) {
                Posting posting = new Posting();
                posting.id = ids.incrementAndGet();
                this.entities.persist(posting);
            }
        }

        @Override
        public void deposit(String id, String notes) {
            Account account = this.entities.find(Account.class, id, LockModeType.PESSIMISTIC_WRITE);
            if (account == null) {
                account = new Account();
                account.id = id;
                account.notes = notes;
                account.cents = 1;
                this.entities.persist(account);
            }
            else {
                account.cents++;
            }
        }

    }

    @ConditionalOnBooleanProperty("benchmark.jpa")
    class JpaBeans {

        @Bean
        LocalContainerEntityManagerFactoryBean entityManagerFactory(DataSource database) {
            LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
            factory.setDataSource(database);
            factory.setManagedTypes(PersistenceManagedTypes.of(Account.class.getName(), Posting.class.getName()));
            factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
            return factory;
        }

        @Bean
        JpaTransactionManager transactionManager(EntityManagerFactory factory) {
            return new JpaTransactionManager(factory);
        }

    }

    @Entity
    @Table(name = "account")
    class Account {

        @Id
        String id = "";

        long cents;

        String notes = "";

    }

    @Entity
    @Table(name = "posting")
    class Posting {

        @Id
        long id;

    }

}
