package io.processhub.internal.execution.entity;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;

import io.processhub.support.JvmCluster;
import io.processhub.support.PostgresServer;

import org.springframework.jdbc.core.JdbcTemplate;

/** Three JVMs that run {@link BankMember}, and their PostgreSQL server. */
final class Bank extends JvmCluster {

    static final int SIZE = 3;

    final PostgresServer postgres;

    final JdbcTemplate jdbc;

    Bank(String name, List<String> options, String... properties) throws IOException {
        this(PostgresServer.startOrSkip(), name, options, properties);
    }

    private Bank(PostgresServer postgres, String name, List<String> options, String... properties) throws IOException {
        super(name, BankMember.class, SIZE, options,
                Stream.concat(Stream.of("spring.datasource.url=" + postgres.url()), Stream.of(properties)).toList());
        this.postgres = postgres;
        this.jdbc = postgres.jdbc();
    }

    @Override
    public void close() {
        super.close();
        this.postgres.close();
    }

}
