package com.example.tenants;

import java.net.URI;

import io.processhub.ChildSource;
import io.processhub.ChildSpec;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.core.simple.JdbcClient;

@SpringBootApplication
public class TenantsApplication {

    record Tenant(String id, URI url) {
    }

    public static void main(String[] args) {
        SpringApplication.run(TenantsApplication.class, args);
    }

    @Bean
    ChildSource tenants(JdbcClient database) {
        return () -> database.sql("select id, url from tenant")
            .query(Tenant.class)
            .stream()
            .map((tenant) -> ChildSpec.of(tenant.id(), TenantConnection.class,
                    new TenantConnection.Args(tenant.url())));
    }

}
