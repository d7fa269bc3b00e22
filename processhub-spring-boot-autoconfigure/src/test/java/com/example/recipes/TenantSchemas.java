package com.example.recipes;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;

import javax.sql.DataSource;

import io.processhub.ChildContext;
import org.postgresql.PGConnection;

import org.springframework.jdbc.datasource.DelegatingDataSource;

class TenantSchemas extends DelegatingDataSource {

    TenantSchemas(DataSource pool) {
        super(pool);
    }

    public Connection getConnection() throws SQLException {
        Connection connection = super.getConnection();
        try (PreparedStatement set = connection
            .prepareStatement("select set_config('search_path', quote_ident(?), false) where pg_backend_pid() = ?")) {
            set.setString(1, ChildContext.current().map((child) -> child.metadata().get("schema")).orElse("public"));
            set.setInt(2, connection.unwrap(PGConnection.class).getBackendPID());
            if (!set.executeQuery().next()) {
                throw new SQLException("A schema per tenant needs a direct connection to PostgreSQL");
            }
            return connection;
        }
        catch (SQLException ex) {
            connection.close();
            throw ex;
        }
    }

}
