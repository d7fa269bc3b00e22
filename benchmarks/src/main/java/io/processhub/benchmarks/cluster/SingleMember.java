package io.processhub.benchmarks.cluster;

import com.zaxxer.hikari.HikariDataSource;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.internal.spring.test.FreePorts;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.support.JdbcTransactionManager;

/** The only member of a hub, which runs in the benchmark's JVM with the preset. */
@ImportAutoConfiguration(ProcessHubAutoConfiguration.class)
class SingleMember {

    static ConfigurableApplicationContext start(Postgres database, Class<?> beans, String... properties) {
        return new SpringApplicationBuilder(beans, SingleMember.class).web(WebApplicationType.NONE)
            .properties(properties)
            .run("--spring.application.name=benchmark", "--benchmark.database=" + database.url(),
                    "--processhub.preset=database", "--processhub.durability.initialize-schema=always",
                    "--processhub.cluster.bind-address=127.0.0.1", "--processhub.cluster.port=" + FreePorts.first(20),
                    "--spring.main.banner-mode=off", "--logging.level.root=warn");
    }

    @Bean
    HikariDataSource database(@Value("${benchmark.database}") String url) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(url);
        return pool;
    }

    @Bean
    JdbcTransactionManager transactionManager(HikariDataSource database) {
        return new JdbcTransactionManager(database);
    }

}
