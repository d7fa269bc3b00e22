package com.example.recipes;

import java.sql.Connection;
import java.sql.SQLException;

import javax.sql.DataSource;

import io.processhub.ChildContext;

import org.springframework.jdbc.datasource.DelegatingDataSource;

class TenantSchemas extends DelegatingDataSource {

    TenantSchemas(DataSource pool) {
        super(pool);
    }

    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        connection.setSchema(ChildContext.current().map((child) -> child.metadata().get("schema")).orElse("public"));
        return connection;
    }

}
