package io.processhub.benchmarks.member;

import java.io.IOException;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import com.zaxxer.hikari.HikariDataSource;
import io.processhub.CallOptions;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubOperations;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.event.EventListener;

/** A ProcessHub member that is controlled through a {@link Console}. */
@SpringBootApplication(proxyBeanMethods = false)
public class MemberApplication {

    @Bean
    Journal journal() {
        return new Journal();
    }

    /** The database of the arbiter or of the durable entities. */
    @Bean
    @ConditionalOnProperty("benchmark.database")
    DataSource database(@Value("${benchmark.database}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    @Bean
    Listener listener(Journal journal) {
        return new Listener(journal);
    }

    public static void main(String[] args) throws IOException {
        Console console = new Console();
        ConfigurableApplicationContext context = SpringApplication.run(MemberApplication.class, args);
        ProcessHubOperations hub = context.getBean(ProcessHubOperations.class);
        new MemberCommands(hub, context.getBean(HazelcastInstance.class)).offer(console);
        new Deposits((type, id) -> hub.entity(Wallet.class, id, CallOptions.defaults().withEntityType(type)))
            .offer(console);
        new Traffic(context.getBean(HazelcastInstance.class),
                (id, options) -> hub.entity(Wallet.class, id, options.withEntityType(Deposits.ACTIVE)).deposit(1),
                (id) -> hub.entity(Echo.class, id, CallOptions.defaults().withEntityType(Deposits.ACTIVE)).echo("ping"),
                (_) -> {
                    throw new IllegalArgumentException("Only a child with a State shares a transaction");
                })
            .offer(console);
        console.on("leave", (_) -> Journal.now() + " " + closed(context))
            .serve(context.getBean(Journal.class), (child) -> hub.ask(child, "ping", String.class).join());
    }

    private static long closed(ConfigurableApplicationContext context) {
        context.close();
        return Journal.now();
    }

    /** Records when members join and leave. */
    record Listener(Journal journal) {

        @EventListener
        void on(ProcessHubEvent.MemberJoined event) {
            this.journal.membersChanged();
        }

        @EventListener
        void on(ProcessHubEvent.MemberLeft event) {
            this.journal.membersChanged();
        }

    }

}
