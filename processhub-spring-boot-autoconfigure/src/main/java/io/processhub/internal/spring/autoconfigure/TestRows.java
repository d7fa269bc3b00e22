package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

import javax.sql.DataSource;

import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;

/**
 * Gives the hubs of a test their own rows in a database that a running application may
 * also use. The rows are deleted after the test. Internal to the test support, not for
 * use by applications.
 */
public final class TestRows implements DisposableBean {

    private static final String BEAN_NAME = "processHubTestRows";

    private static final Logger log = EscapingLogger.of(TestRows.class);

    private final String suffix;

    private final boolean includesChildren;

    private final BooleanSupplier clusterEnded;

    private final List<Runnable> cleanups = new CopyOnWriteArrayList<>();

    private TestRows(UUID cluster, boolean includesChildren, BooleanSupplier clusterEnded) {
        this.suffix = "@test-" + cluster;
        this.includesChildren = includesChildren;
        this.clusterEnded = clusterEnded;
    }

    /**
     * Give a test cluster its own rows. Call this for each member.
     * @param cluster the ID of the test cluster, which is the same for all its members
     * @param includesChildren whether that also applies to the rows of durable children,
     * which a second cluster then cannot restore
     * @param clusterEnded whether the rows may be deleted when this application context
     * closes
     */
    public static void isolate(ConfigurableListableBeanFactory beans, UUID cluster, boolean includesChildren,
            BooleanSupplier clusterEnded) {
        TestRows rows = new TestRows(cluster, includesChildren, clusterEnded);
        beans.registerSingleton(BEAN_NAME, rows);
        if (beans instanceof DefaultSingletonBeanRegistry singletons) {
            singletons.registerDisposableBean(BEAN_NAME, rows);
        }
    }

    /** Return whether the hubs are isolated from other users of their database. */
    static boolean isIsolated(ListableBeanFactory beans) {
        return beans.containsBean(BEAN_NAME);
    }

    /** Return the {@code hub_id} of the arbiter's row. */
    static String idForArbiter(String hubId, DataSource database, DurableTables tables, ListableBeanFactory beans) {
        TestRows test = beans.getBeanProvider(TestRows.class).getIfAvailable();
        if (test == null) {
            return hubId;
        }
        String id = hubId + test.suffix;
        test.cleanups.add(() -> tables.deleteArbiterRow(database, id));
        return id;
    }

    /**
     * Return the {@code hub_id} for the rows of durable children. An in-memory database
     * needs no isolation, because no other process can use it. The plain hub ID is used
     * there, so that the hub finds rows that the test inserts.
     */
    static String idForChildren(String hubId, DataSource database, DurableTables tables, ListableBeanFactory beans) {
        TestRows test = beans.getBeanProvider(TestRows.class).getIfAvailable();
        if (test == null || !test.includesChildren || DurableTables.isEmbedded(database)) {
            return hubId;
        }
        String id = hubId + test.suffix;
        test.cleanups.add(() -> tables.deleteChildren(database, id));
        return id;
    }

    /** Delete the entities of a hub after the test, if its rows are the test's own. */
    static void cleanUpEntities(DurableDatabase database, ListableBeanFactory beans) {
        TestRows test = beans.getBeanProvider(TestRows.class).getIfAvailable();
        if (test != null && database.hubId().endsWith(test.suffix)) {
            test.cleanups.add(() -> database.tables().deleteEntities(database.source(), database.hubId()));
        }
    }

    @Override
    public void destroy() {
        if (!this.clusterEnded.getAsBoolean()) {
            return;
        }
        try {
            this.cleanups.forEach(Runnable::run);
        }
        catch (RuntimeException ex) {
            log.warn(
                    "Failed to delete this test's rows from the ProcessHub tables. Other tests are not affected. To "
                            + "free the space, delete the rows whose hub_id ends with '{}'. Cause: {}",
                    this.suffix, ex.toString());
        }
    }

}
