package com.example.recipes;

import com.example.recipes.TenantReport.Times;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.jdbc.core.simple.JdbcClient;

@Configuration(proxyBeanMethods = false)
class ReportSource {

    @Bean
    ChildSource reportTimes(JdbcClient database) {
        return () -> database.sql("select id, cron, zone from tenant")
            .query((row, _) -> ChildSpec.of("report/" + row.getString("id"), "report",
                    new Times(row.getString("cron"), row.getString("zone"))))
            .list()
            .stream();
    }

}
