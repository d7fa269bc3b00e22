package io.processhub.generated;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.AlarmListener;
import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.State;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.generated.Style.Step;
import io.processhub.generated.Worker.Effect;

import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.annotation.Import;
import org.springframework.data.jpa.repository.config.EnableJpaRepositories;
import org.springframework.data.repository.CrudRepository;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose entities execute the steps of a {@link Style}. */
@AutoConfigurationPackage
@ImportAutoConfiguration({ ProcessHubAutoConfiguration.class, DataSourceAutoConfiguration.class,
        JdbcTemplateAutoConfiguration.class, TransactionAutoConfiguration.class, HibernateJpaAutoConfiguration.class })
@EnableJpaRepositories(considerNestedRepositories = true)
@Import({ StyledApplication.Plain.class, StyledApplication.Annotated.class, StyledApplication.Beans.class,
        StyledApplication.ReadingService.class })
class StyledApplication {

    /** The steps of each entity. */
    static final Map<String, List<Step>> steps = new ConcurrentHashMap<>();

    /** The ID of the entity for each invocation that has ended with an exception. */
    static final Queue<String> rejections = new ConcurrentLinkedQueue<>();

    /** The same for each invocation that has returned. */
    static final Queue<String> returns = new ConcurrentLinkedQueue<>();

    interface Api {

        void work();

        void wakeUp();

        /** Let another thread invoke {@link #work} through the entity's own proxy. */
        void callBack();

        long changes();

    }

    interface Effects extends CrudRepository<Effect, String> {

    }

    @Transactional
    static class ReadingService {

        private final Effects effects;

        ReadingService(Effects effects) {
            this.effects = effects;
        }

        public boolean exists(String work) {
            return this.effects.existsById(work);
        }

    }

    record Beans(Effects effects, ReadingService service, TransactionTemplate transactions, JdbcTemplate jdbc) {
    }

    @HubEntity("plain-style")
    static class Plain implements Api, AlarmListener {

        private final State<Long> changes;

        private final ChildContext<Void> child;

        private final Beans beans;

        Plain(State<Long> changes, ChildContext<Void> child, Beans beans) {
            this.changes = changes;
            this.child = child;
            this.beans = beans;
        }

        @Override
        public void work() {
            try {
                steps.get(this.child.entityId()).forEach(this::execute);
                returns.add(this.child.entityId());
            }
            catch (RuntimeException ex) {
                rejections.add(this.child.entityId());
                throw ex;
            }
        }

        private void execute(Step step) {
            Effect row = new Effect();
            row.work = this.child.entityId() + "/" + UUID.randomUUID();
            switch (step) {
                case STATE -> this.changes.set(changes() + 1);
                case REPOSITORY -> this.beans.effects().save(row);
                case TRANSACTION_TEMPLATE -> this.beans.transactions().executeWithoutResult((_) -> insert(row));
                case JDBC_TEMPLATE -> insert(row);
                case READING_SERVICE -> this.beans.service().exists(row.work);
            }
        }

        private void insert(Effect row) {
            this.beans.jdbc().update("insert into effects values (?)", row.work);
        }

        @Override
        public void wakeUp() {
            this.child.setAlarm(Instant.EPOCH);
        }

        @Override
        public void onAlarm() {
            work();
        }

        @Override
        public void callBack() {
            var _ = CompletableFuture.runAsync(this.child.self(Api.class)::work, Thread::startVirtualThread);
        }

        @Override
        public long changes() {
            return this.changes.orElse(0L);
        }

    }

    @HubEntity("annotated-style")
    static class Annotated extends Plain {

        Annotated(State<Long> changes, ChildContext<Void> child, Beans beans) {
            super(changes, child, beans);
        }

        @Override
        @Transactional
        public void work() {
            super.work();
        }

        @Override
        @Transactional
        public void onAlarm() {
            super.work();
        }

    }

}
