package io.processhub.internal.storage.jdbc.reserve;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.concurrent.Callable;
import java.util.stream.Stream;

import com.zaxxer.hikari.HikariDataSource;
import org.aopalliance.intercept.MethodInterceptor;
import org.apache.commons.logging.Log;
import org.h2.jdbcx.JdbcDataSource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;

import org.springframework.beans.BeanUtils;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.TransactionException;
import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThatNoException;

/** A servlet container can provide the pool, from a class loader that lacks Spring. */
@Tag("database")
@Tag("variation")
class HikariBorrowersTest {

    @Test
    void poolThatCannotBeObservedStillGetsAReserve() throws IOException, ClassNotFoundException {
        try (URLClassLoader container = loader(ClassLoader.getPlatformClassLoader(), HikariDataSource.class,
                Logger.class, JdbcDataSource.class);
                URLClassLoader application = loader(container, CreateReserve.class, HikariReserve.class,
                        MethodInterceptor.class, BeanUtils.class, ClassUtils.class, JdbcTemplate.class,
                        TransactionException.class, Log.class)) {
            Callable<?> create = (Callable<?>) BeanUtils
                .instantiateClass(application.loadClass(CreateReserve.class.getName()));
            assertThatNoException().isThrownBy(create::call);
        }
    }

    private static URLClassLoader loader(ClassLoader parent, Class<?>... libraries) {
        return new URLClassLoader(Stream.of(libraries)
            .map((type) -> type.getProtectionDomain().getCodeSource().getLocation())
            .toArray(URL[]::new), parent);
    }

    static class CreateReserve implements Callable<Object> {

        @Override
        public Object call() throws Exception {
            JdbcDataSource database = new JdbcDataSource();
            database.setURL("jdbc:h2:mem:");
            try (HikariDataSource pool = new HikariDataSource()) {
                pool.setDataSource(database);
                pool.getConnection().close();
                try (HikariReserve reserve = new HikariReserve(pool, 1)) {
                    return reserve.budget();
                }
            }
        }

    }

}
