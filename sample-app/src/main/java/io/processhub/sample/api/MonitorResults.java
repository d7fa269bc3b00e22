package io.processhub.sample.api;

import java.net.http.HttpClient;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;

import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.sample.History;
import io.processhub.sample.RunningMonitors;
import io.processhub.sample.SampleProperties;

import org.springframework.core.ParameterizedTypeReference;
import org.springframework.http.MediaType;
import org.springframework.http.client.JdkClientHttpRequestFactory;
import org.springframework.stereotype.Component;
import org.springframework.web.client.RestClient;
import org.springframework.web.client.RestClientException;

/** Collects the results of monitors, either locally or from the members that run them. */
@Component
public final class MonitorResults {

    /** The member label that holds the base URL of the member's HTTP server. */
    public static final String HTTP = "http";

    private static final Executor THREADS = (task) -> Thread.ofVirtual().name("results").start(task);

    private final ProcessHubTemplate hub;

    private final RunningMonitors running;

    private final RestClient client;

    MonitorResults(ProcessHubTemplate hub, RunningMonitors running, HttpClient client, SampleProperties properties) {
        this.hub = hub;
        this.running = running;
        JdkClientHttpRequestFactory requests = new JdkClientHttpRequestFactory(client);
        requests.setReadTimeout(properties.memberTimeout());
        this.client = RestClient.builder().requestFactory(requests).build();
    }

    /**
     * Return the histories of the given monitors by ID. A monitor is omitted if it is
     * moving or if its member does not respond in time.
     */
    Map<String, History> of(Collection<ChildRecord> monitors) {
        Map<MemberId, List<String>> byMember = monitors.stream()
            .filter((row) -> row.active().isPresent())
            .collect(Collectors.groupingBy((row) -> row.active().map(Claim::member).orElseThrow(),
                    Collectors.mapping((row) -> row.key().value(), Collectors.toList())));
        List<CompletableFuture<Map<String, History>>> answers = byMember.entrySet()
            .stream()
            .map((entry) -> CompletableFuture.supplyAsync(() -> fetch(entry.getKey(), entry.getValue()), THREADS))
            .toList();
        Map<String, History> all = new HashMap<>();
        answers.forEach((answer) -> all.putAll(answer.join()));
        return all;
    }

    private Map<String, History> fetch(MemberId member, List<String> monitors) {
        if (member.equals(this.hub.localMember().id())) {
            return this.running.histories(monitors);
        }
        return this.hub.members()
            .stream()
            .filter((candidate) -> candidate.id().equals(member) && candidate.labels().containsKey(HTTP))
            .findFirst()
            .map((owner) -> fetch(owner, monitors))
            .orElse(Map.of());
    }

    private Map<String, History> fetch(Member owner, List<String> monitors) {
        try {
            Map<String, History> found = this.client.post()
                .uri(owner.labels().get(HTTP) + InternalController.RESULTS)
                .contentType(MediaType.APPLICATION_JSON)
                .body(monitors)
                .retrieve()
                .body(new ParameterizedTypeReference<>() {
                });
            return (found != null) ? found : Map.of();
        }
        catch (RestClientException ex) {
            return Map.of();
        }
    }

}
