package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;

import javax.sql.DataSource;

import com.hazelcast.config.Config;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.internal.cluster.records.RegistryMapContract;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.storage.jdbc.DurableTables;
import io.processhub.internal.storage.jdbc.JdbcRegistryStore;
import io.processhub.support.H2Databases;
import io.processhub.support.HazelcastMembers;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

/** Runs the registry map contract against a map that is backed by a database. */
@Tag("database")
@NullUnmarked
@Tag("extended")
class DurableRegistryMapContractClusterTest extends RegistryMapContract {

    private static final int HUBS = 60;

    private static final AtomicInteger COUNT = new AtomicInteger();

    @AutoClose
    private static HazelcastMembers members;

    @BeforeAll
    static void start() {
        DataSource database = H2Databases.inMemory();
        new DurableTables(DurableTables.PREFIX).create(database);
        members = new HazelcastMembers(3, (config) -> store(config, database));
    }

    private static Config store(Config config, DataSource database) {
        for (int i = 0; i < HUBS; i++) {
            HazelcastConfigs.store(config, "hub-" + i, new JdbcRegistryStore(database,
                    new DurableTables(DurableTables.PREFIX), "hub-" + i, Set.of(), TIMEOUT));
        }
        return config;
    }

    @Override
    protected List<HazelcastRegistryMap> newMap() {
        String hubId = "hub-" + COUNT.getAndIncrement();
        return members.all()
            .stream()
            .map((member) -> new HazelcastRegistryMap(member, hubId, TIMEOUT, () -> Duration.ZERO))
            .toList();
    }

}
