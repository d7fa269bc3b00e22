package io.processhub.internal.spring.autoconfigure;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

import com.hazelcast.map.IMap;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.hazelcast.map.HazelcastStateStore;
import io.processhub.internal.member.hub.HubParts;
import io.processhub.internal.support.thread.Threads;

import org.springframework.context.ApplicationContext;
import org.springframework.util.Assert;

/** Empties the hubs of an application between tests. */
public final class HubReset {

    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private HubReset() {
    }

    /** Stop the hubs, delete their data, start them again, and return them. */
    public static List<HubParts> reset(ApplicationContext context) {
        List<HubParts> hubs = List.copyOf(context.getBeansOfType(HubParts.class).values());
        for (HubParts parts : hubs) {
            Assert.state(!parts.hub().isAlive() || parts.hub().members().size() == 1,
                    () -> "Hub '" + parts.configSummary().hubId() + "' cannot be reset, because it has other members");
        }
        hubs.forEach((parts) -> parts.lifecycle().stop());
        try {
            // Another thread is outside the test's transaction.
            CompletableFuture.runAsync(() -> deleteData(context, hubs), Threads.virtual("processhub-reset")::start)
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        }
        catch (CompletionException ex) {
            throw new IllegalStateException(
                    "Failed to delete the hubs' data. Check that no open transaction has locked their tables.",
                    ex.getCause());
        }
        finally {
            hubs.forEach((parts) -> parts.lifecycle().start());
        }
        return hubs;
    }

    private static void deleteData(ApplicationContext context, List<HubParts> hubs) {
        List<IMap<Object, Object>> maps = context.getBeansOfType(HubNode.class)
            .values()
            .stream()
            .map(HubNode::hazelcast)
            .distinct()
            .flatMap((hazelcast) -> hubs.stream().flatMap(HubReset::mapNames).map(hazelcast::<Object, Object>getMap))
            .toList();
        // Buffered checkpoints must not be written after the deletion.
        maps.forEach(IMap::flush);
        for (DurableDatabase database : context.getBeansOfType(DurableDatabase.class).values()) {
            database.tables().deleteChildren(database.connections(), database.hubId());
            database.tables().deleteEntities(database.connections(), database.hubId());
        }
        maps.forEach(IMap::evictAll);
    }

    private static Stream<String> mapNames(HubParts parts) {
        String id = parts.configSummary().hubId();
        return Stream.of(HazelcastRegistryMap.name(id), HazelcastStateStore.name(id),
                HazelcastStateStore.name(HazelcastStateStore.nonDurableId(id)));
    }

}
