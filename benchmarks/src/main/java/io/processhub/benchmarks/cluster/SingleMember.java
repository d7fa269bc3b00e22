package io.processhub.benchmarks.cluster;

import com.zaxxer.hikari.HikariDataSource;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.env.Environment;

import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.benchmarks.sql.Books;
import io.processhub.internal.spring.test.FreePorts;

/** The only member of a hub, which runs in the benchmark's JVM with the preset. */
@ImportAutoConfiguration(ProcessHubAutoConfiguration.class)
@Import(Books.Beans.class)
class SingleMember {

    static ConfigurableApplicationContext start(String url, Class<?> beans, String... properties) {
        return new SpringApplicationBuilder(beans, SingleMember.class).web(WebApplicationType.NONE)
            .properties(properties)
            .run("--spring.application.name=benchmark", "--benchmark.database=" + url, "--processhub.preset=database",
                    "--processhub.durability.initialize-schema=always", "--processhub.cluster.bind-address=127.0.0.1",
                    "--processhub.cluster.port=" + FreePorts.first(20), "--spring.main.banner-mode=off",
                    "--logging.level.root=warn");
    }

    @Bean
    HikariDataSource database(Environment environment) {
        HikariDataSource pool = new HikariDataSource();
        pool.setJdbcUrl(environment.getRequiredProperty("benchmark.database"));
        return pool;
    }

}
