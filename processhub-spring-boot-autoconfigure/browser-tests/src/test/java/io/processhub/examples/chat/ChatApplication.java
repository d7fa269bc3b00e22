package io.processhub.examples.chat;

import javax.sql.DataSource;

import org.h2.jdbcx.JdbcConnectionPool;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** The manual's chat, whose model writes its member's port and the time in each word. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Chat.class, ChatController.class })
public class ChatApplication {

    static void main(String[] arguments) {
        SpringApplication.run(ChatApplication.class, arguments);
    }

    @Bean
    DataSource dataSource(@Value("${test.database}") String url) {
        JdbcConnectionPool pool = JdbcConnectionPool.create(url, "sa", "");
        pool.setMaxConnections(50);
        return pool;
    }

    /** The question is the number of words. */
    @Bean
    LanguageModel model(@Value("${server.port}") int port) {
        return (question, pieces) -> {
            for (int i = 0; i < Integer.parseInt(question); i++) {
                pieces.accept(" " + port + ":" + System.currentTimeMillis());
                Thread.sleep(100);
            }
        };
    }

}
