package io.processhub.generated;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.Serializable;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

import javax.sql.DataSource;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.HookRegistry;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateLostEvent;
import io.processhub.StateWatch;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.durability.ProcessHubDataSource;
import io.processhub.generated.Journal.Kind;
import io.processhub.internal.feature.message.MessageDelivery;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.support.CommandServer;
import io.processhub.support.NetworkDelay;
import io.processhub.support.SmallSizes;
import org.slf4j.LoggerFactory;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.context.PropertyPlaceholderAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.hibernate.autoconfigure.HibernateJpaAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.DataSourceTransactionManagerAutoConfiguration;
import org.springframework.boot.jdbc.autoconfigure.JdbcTemplateAutoConfiguration;
import org.springframework.boot.transaction.autoconfigure.TransactionAutoConfiguration;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.SimpleCommandLinePropertySource;
import org.springframework.transaction.support.TransactionCallback;
import org.springframework.transaction.support.TransactionTemplate;

/** One member, which executes the test's requests in place of a controller. */
@AutoConfigurationPackage
@ImportAutoConfiguration({ ProcessHubAutoConfiguration.class, PropertyPlaceholderAutoConfiguration.class,
        DataSourceAutoConfiguration.class, DataSourceTransactionManagerAutoConfiguration.class,
        JdbcTemplateAutoConfiguration.class, TransactionAutoConfiguration.class, HibernateJpaAutoConfiguration.class })
@Import({ Worker.class, Children.PlainAccount.class, Children.TransactionalAccount.class,
        Children.PipelinedPlainAccount.class, Children.PipelinedTransactionalAccount.class, Children.Job.class,
        Children.Listener.class, Children.Replicated.class, Children.Connection.class, Children.Hanging.class,
        Children.OutlastingReceiver.class, Children.Streaming.class, Children.CrowdReceiver.class,
        Children.GroupedReceiver.class })
class Application {

    /** Code that runs on a member. It is serialized if that is another JVM. */
    interface Request extends Serializable {

        Object execute(ProcessHubTemplate hub, Application member) throws Exception;

    }

    final Journal journal;

    final Map<String, StateWatch> watches = new ConcurrentHashMap<>();

    /** Used only if the member has its own JVM. */
    final NetworkDelay network = new NetworkDelay();

    private final ObjectProvider<TransactionTemplate> transactions;

    private final ApplicationContext context;

    Application(@Value("${test.journal}") String file, ObjectProvider<TransactionTemplate> transactions,
            ApplicationContext context) {
        this.context = context;
        this.transactions = transactions;
        this.journal = new Journal(Path.of(file));
        UnsynchronizedAppenderBase<ILoggingEvent> warnings = new UnsynchronizedAppenderBase<>() {

            @Override
            protected void append(ILoggingEvent event) {
                if (event.getLevel().isGreaterOrEqual(Level.WARN)) {
                    Application.this.journal.add(Kind.DISTURBED, event.getLoggerName(),
                            event.getFormattedMessage() + " " + ThrowableProxyUtil.asString(event.getThrowableProxy()));
                }
            }

        };
        warnings.setName("journal");
        warnings.start();
        // The members in one JVM share the logger.
        Logger logger = (Logger) LoggerFactory.getLogger("io.processhub");
        logger.detachAppender("journal");
        logger.addAppender(warnings);
    }

    /** Stands in for the health indicator, because this module has no Actuator. */
    @Bean
    static SmartInitializingSingleton readiness(ObjectProvider<HubParts> hubs,
            @Value("${test.readiness}") boolean enabled) {
        return () -> hubs.stream().filter((_) -> enabled).forEach((parts) -> parts.hub().requireProof());
    }

    static void main(String[] arguments) throws IOException {
        String sizes = new SimpleCommandLinePropertySource(arguments).getProperty("test.small-sizes");
        if (sizes != null) {
            SmallSizes.inJvm(Long.parseLong(sizes));
        }
        CommandServer.run(new SpringApplicationBuilder(Application.class), arguments, (words, context) -> {
            try (var in = new ObjectInputStream(new ByteArrayInputStream(Base64.getDecoder().decode(words[0])))) {
                return execute((Request) in.readObject(), context);
            }
            catch (IOException | ClassNotFoundException ex) {
                throw new IllegalStateException(ex);
            }
        });
    }

    /** Return the result as text, which begins with "error" after an exception. */
    static String execute(Request request, ApplicationContext context) {
        try {
            return request.execute(context.getBean(ProcessHubTemplate.class), context.getBean(Application.class))
                .toString();
        }
        catch (Exception ex) {
            return ("error " + ex + ": " + NestedExceptionUtils.getMostSpecificCause(ex)).replace('\n', ' ');
        }
    }

    /** Discard the pending messages of a group, as the endpoint does. */
    Object discard(String group) {
        MessageDelivery delivery = messages();
        MessageStore store = delivery.requireDatabase().messages();
        return store
            .discardUnlocked(
                    store
                        .list(StoredMessage.Status.PENDING, null, 10,
                                (message) -> group.equals(MessageEncoder.groupOf(message)))
                        .messages(),
                    delivery.now())
            .size();
    }

    MessageDelivery messages() {
        return this.context.getBean(LocalHub.class).messages();
    }

    HookRegistry hooks() {
        return this.context.getBean(HookRegistry.class);
    }

    Object inTransaction(TransactionCallback<Object> action) {
        return this.transactions.getObject().execute(action);
    }

    @Bean
    WaitAudit.Incidents incidents() {
        return new WaitAudit.Incidents(this.journal);
    }

    @Bean
    Journal journal() {
        return this.journal;
    }

    @Bean
    @ConditionalOnBooleanProperty("test.schedules")
    Children.Schedules schedules(Worker worker) {
        return new Children.Schedules(worker);
    }

    @Bean(defaultCandidate = false)
    @ProcessHubDataSource
    @ConditionalOnBooleanProperty("test.own-data-source")
    DataSource hubDataSource(@Value("${spring.datasource.url}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        pool.setMinimumIdle(0);
        return pool;
    }

    @EventListener({ ProcessHubEvent.ChildRestarted.class, ProcessHubEvent.ChildParked.class,
            ProcessHubEvent.ChildStuck.class, ProcessHubEvent.DuplicateResolved.class,
            ProcessHubEvent.ChildTakenOver.class, StateLostEvent.class })
    void onFailure(Object event) {
        this.journal.add(Kind.DISTURBED, "event", event);
    }

}
