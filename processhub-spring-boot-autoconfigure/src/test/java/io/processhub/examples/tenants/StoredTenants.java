package io.processhub.examples.tenants;

import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.annotation.Id;
import org.springframework.data.relational.core.mapping.Table;
import org.springframework.data.repository.ListCrudRepository;

/** A child source that reads a table with Spring Data. */
@Configuration
class StoredTenants {

    @Table("tenant")
    record Tenant(@Id String id, String plan) {
    }

    interface Tenants extends ListCrudRepository<Tenant, String> {

    }

    @Bean
    ChildSource tenants(Tenants repository) {
        return () -> repository.findAll()
            .stream()
            .map((tenant) -> ChildSpec.of(tenant.id(), TenantFeed.class, new TenantFeed.Args(tenant.plan())));
    }

}
