package io.processhub.sample.api;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

import io.processhub.CallOptions;
import io.processhub.ChildRecord;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubTemplate;
import io.processhub.sample.History;
import io.processhub.sample.MonitorApi;
import io.processhub.sample.SampleProperties;

import org.springframework.stereotype.Component;

/** Collects the results of monitors by calling them, wherever they run. */
@Component
final class MonitorResults {

    private final ProcessHubTemplate hub;

    private final CallOptions options;

    MonitorResults(ProcessHubTemplate hub, SampleProperties properties) {
        this.hub = hub;
        this.options = CallOptions.defaults().withTimeout(properties.memberTimeout());
    }

    /**
     * Return the histories of the given monitors by ID, omitting those that do not
     * respond in time.
     */
    Map<String, History> of(Collection<ChildRecord> monitors) {
        Map<String, History> found = new ConcurrentHashMap<>();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            monitors.stream()
                .filter((row) -> row.active().isPresent())
                .map((row) -> row.key().value())
                .forEach((id) -> threads.execute(() -> fetch(id).ifPresent((history) -> found.put(id, history))));
        }
        return found;
    }

    private Optional<History> fetch(String id) {
        try {
            return Optional.of(this.hub.client(MonitorApi.class, id, this.options).history());
        }
        catch (ProcessHubException ex) {
            return Optional.empty();
        }
    }

}
