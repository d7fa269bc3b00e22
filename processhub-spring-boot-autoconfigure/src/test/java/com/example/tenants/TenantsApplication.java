package com.example.tenants;

import java.net.URI;

import com.example.tenants.EventClient.Account;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.simple.JdbcClient;

@SpringBootApplication
public class TenantsApplication {

    record Tenant(String id, URI url, boolean paused, int replicas) {
    }

    public static void main(String[] args) {
        SpringApplication.run(TenantsApplication.class, args);
    }

    @Bean
    ChildSource tenants(JdbcClient database) {
        return () -> database.sql("select id, url, paused, replicas from tenant")
            .query(Tenant.class)
            .stream()
            .map((tenant) -> ChildSpec.of(tenant.id(), TenantConnection.class, new Account(tenant.url(), null))
                .paused(tenant.paused())
                .replicas(tenant.replicas()));
    }

    @Bean
    ChildSpecCustomizer passwords(JdbcClient database) {
        return ChildSpecCustomizer.forArgs(Account.class, (spec, args) -> {
            var query = database.sql("select password from tenant where id = ?").param(spec.key().value());
            return new Account(args.url(), query.query(String.class).single());
        });
    }

    @Bean
    EventStore events(JdbcClient database) {
        return (tenant, event) -> database.sql("insert into event values (?, ?)").params(tenant, event).update();
    }

}
