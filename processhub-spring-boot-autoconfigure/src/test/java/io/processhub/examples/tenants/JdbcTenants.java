package io.processhub.examples.tenants;

import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;

/** A child source that reads a table with JDBC. */
@Configuration
class JdbcTenants {

    record Tenant(String id, String plan) {
    }

    @Bean
    ChildSource tenants(JdbcClient database) {
        return () -> database.sql("select id, plan from tenant")
            .query(Tenant.class)
            .stream()
            .map((tenant) -> ChildSpec.of(tenant.id(), TenantFeed.class, new TenantFeed.Args(tenant.plan())));
    }

}
