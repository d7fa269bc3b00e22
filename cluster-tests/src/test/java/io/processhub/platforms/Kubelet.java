package io.processhub.platforms;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.IntStream;

import io.processhub.sample.Net;
import io.processhub.support.TestJvm;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Stands in for the scheduler and the kubelet in one namespace. Each pod is a JVM on a
 * host of its own, and is probed and stopped as its manifest specifies. Where the kubelet
 * would restart or kill a container, this class records a problem instead.
 */
final class Kubelet implements AutoCloseable {

    private static final int PROXY_PORT = 8001;

    private final HttpClient http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();

    private final BlockingQueue<Integer> freeHosts = new LinkedBlockingQueue<>(
            IntStream.range(1, Hosts.SERVER).boxed().toList());

    /** All pods that have existed, by UID. */
    private final Map<String, Pod> pods = new ConcurrentHashMap<>();

    private final List<Throwable> problems = new CopyOnWriteArrayList<>();

    private final List<TestJvm> jvms = new CopyOnWriteArrayList<>();

    private final Hosts hosts;

    private final ControlPlane kubernetes;

    private final String namespace;

    private final Class<?> main;

    private final Function<String, List<String>> images;

    /**
     * Start running the pods of a namespace.
     * @param images returns the properties that are built into an image
     */
    Kubelet(Hosts hosts, ControlPlane kubernetes, String namespace, Class<?> main,
            Function<String, List<String>> images) {
        this.hosts = hosts;
        this.kubernetes = kubernetes;
        this.namespace = namespace;
        this.main = main;
        this.images = images;
        inBackground(this::watch);
    }

    /**
     * Register the node, and start a proxy, because polling with kubectl is expensive.
     */
    static void prepare(Hosts hosts, ControlPlane kubernetes) throws IOException {
        kubernetes.create("default", "apiVersion: v1\nkind: Node\nmetadata: {name: node}");
        hosts.serve("kubectl proxy --kubeconfig=%s --address=%2$s --accept-hosts=%2$s --port=%3$d"
            .formatted(kubernetes.kubeconfig(), hosts.server(), PROXY_PORT));
        await().untilAsserted(() -> hosts.get(hosts.server() + ":" + PROXY_PORT + "/version"));
    }

    /** Return all pods that have existed. */
    List<Pod> history() {
        return List.copyOf(this.pods.values());
    }

    /** Return the pods that have not ended. */
    List<Pod> pods() {
        return history().stream().filter((pod) -> !pod.ended).toList();
    }

    void assertNoProblems() {
        assertThat(this.problems).isEmpty();
    }

    private void inBackground(Callable<?> task) {
        this.threads.execute(() -> {
            try {
                task.call();
            }
            catch (Exception | AssertionError ex) {
                this.problems.add(ex);
            }
        });
    }

    private Void watch() throws IOException, InterruptedException {
        while (true) {
            for (JsonNode item : request("GET", "", "").path("items")) {
                String uid = item.at("/metadata/uid").asString();
                if (!this.pods.containsKey(uid)) {
                    Pod pod = new Pod((ObjectNode) item, this.freeHosts.take());
                    this.pods.put(uid, pod);
                    inBackground(pod::run);
                }
                if (item.path("metadata").has("deletionTimestamp")) {
                    this.pods.get(uid).deleted.countDown();
                }
            }
            Thread.sleep(500);
        }
    }

    private JsonNode request(String method, String path, String body) throws IOException, InterruptedException {
        URI uri = URI.create("http://%s:%d/api/v1/namespaces/%s/pods%s".formatted(this.hosts.server(), PROXY_PORT,
                this.namespace, path));
        HttpResponse<String> response = this.http.send(HttpRequest.newBuilder(uri)
            .header("Content-Type", method.equals("PATCH") ? "application/merge-patch+json" : "application/json")
            .method(method, BodyPublishers.ofString(body))
            .build(), BodyHandlers.ofString());
        assertThat(response.statusCode()).as("%s %s: %s", method, uri, response.body()).isBetween(200, 202);
        return JsonMapper.shared().readTree(response.body());
    }

    @Override
    public void close() {
        this.threads.shutdownNow();
        this.threads.close();
        this.http.shutdownNow();
        TestJvm.kill(this.jvms);
    }

    /** A pod with one container. */
    final class Pod {

        final int host;

        final AtomicInteger readinessProbes = new AtomicInteger();

        volatile boolean ready;

        volatile boolean wasEverReady;

        private final CountDownLatch deleted = new CountDownLatch(1);

        private final ObjectNode object;

        private final JsonNode container;

        private volatile boolean ended;

        private volatile @Nullable TestJvm process;

        private Pod(ObjectNode object, int host) {
            this.object = object;
            this.container = object.at("/spec/containers/0");
            this.host = host;
            object.withObject("status").put("podIP", Net.address(host));
        }

        String name() {
            return this.object.at("/metadata/name").asString();
        }

        String image() {
            return this.container.path("image").asString();
        }

        /** Kill the JVM and delete the pod, as the loss of its node does. */
        void kill() throws IOException, InterruptedException {
            TestJvm.kill(List.of(Objects.requireNonNull(this.process)));
            request("DELETE", "/" + name(), "");
        }

        boolean isDeleted() {
            return this.deleted.getCount() == 0;
        }

        /** Request a path from a named port of the container. */
        HttpResponse<String> get(String port, String path, Duration timeout) throws IOException, InterruptedException {
            int number = this.container.path("ports")
                .valueStream()
                .filter((candidate) -> candidate.path("name").asString().equals(port))
                .findFirst()
                .orElseThrow()
                .path("containerPort")
                .asInt();
            URI uri = URI.create("http://" + Kubelet.this.hosts.net().controlAddress(this.host) + ":" + number + path);
            return Kubelet.this.http.send(HttpRequest.newBuilder(uri).timeout(timeout).build(),
                    BodyHandlers.ofString());
        }

        private Void run() throws IOException, InterruptedException {
            request("POST", "/" + name() + "/binding", """
                    {"metadata": {"name": "%s"}, "target": {"name": "node"}}""".formatted(name()));
            report(false);
            List<String> properties = new ArrayList<>(Kubelet.this.images.apply(image()));
            if (!this.container.has("envFrom")) {
                properties.add(Kubelet.this.kubernetes.addressProperty());
            }
            TestJvm jvm = Kubelet.this.hosts.start(this.host, Kubelet.this.main,
                    Kubelet.this.kubernetes.launcher(Kubelet.this.namespace, this.object), properties);
            Kubelet.this.jvms.add(jvm);
            this.process = jvm;
            awaitStartup(jvm);
            inBackground(this::probeLiveness);
            probeReadiness();
            stop(jvm);
            request("DELETE", "/" + name() + "?gracePeriodSeconds=0", "");
            this.ended = true;
            Kubelet.this.freeHosts.add(this.host);
            return null;
        }

        private void awaitStartup(TestJvm jvm) throws InterruptedException {
            Probe startup = new Probe("startupProbe");
            while (!startup.succeeds() && startup.awaitNext()) {
                assertThat(jvm.isAlive()).withFailMessage(jvm::ending).isTrue();
                assertThat(startup.hasFailed()).as("the startup probe of %s has failed", this).isFalse();
            }
        }

        private Void probeLiveness() throws InterruptedException {
            Probe liveness = new Probe("livenessProbe");
            while (liveness.awaitNext()) {
                assertThat(liveness.succeeds() || !liveness.hasFailed()).as("%s is live", this).isTrue();
            }
            return null;
        }

        private void probeReadiness() throws IOException, InterruptedException {
            Probe readiness = new Probe("readinessProbe");
            do {
                boolean now = readiness.succeeds() || (this.ready && !readiness.hasFailed());
                if (now != this.ready) {
                    report(now);
                }
                this.readinessProbes.incrementAndGet();
            }
            while (readiness.awaitNext());
        }

        private void stop(TestJvm jvm) throws IOException, InterruptedException {
            Duration grace = Duration.ofSeconds(this.object.at("/spec/terminationGracePeriodSeconds").asInt());
            Duration preStop = Duration.ofSeconds(this.container.at("/lifecycle/preStop/sleep/seconds").asInt());
            Thread.sleep(preStop);
            jvm.terminate();
            await().atMost(grace.minus(preStop)).until(() -> !jvm.isAlive());
            report(false);
        }

        private void report(boolean ready) throws IOException, InterruptedException {
            this.ready = ready;
            if (ready) {
                this.wasEverReady = true;
            }
            request("PATCH", "/" + name() + "/status", """
                    {"status": {"phase": "Running", "podIP": "%1$s", "podIPs": [{"ip": "%1$s"}],
                    "conditions": [{"type": "Ready", "status": "%2$s", "lastTransitionTime": "%3$s"}]}}"""
                .formatted(Net.address(this.host), ready ? "True" : "False", Instant.now()));
        }

        @Override
        public String toString() {
            return name() + " (" + image() + ") on host " + this.host;
        }

        /** An HTTP probe, whose missing settings the API server has filled in. */
        private final class Probe {

            private final JsonNode settings;

            private int failures;

            Probe(String name) {
                this.settings = Pod.this.container.required(name);
            }

            boolean succeeds() throws InterruptedException {
                try {
                    int status = get(this.settings.at("/httpGet/port").asString(),
                            this.settings.at("/httpGet/path").asString(),
                            Duration.ofSeconds(this.settings.path("timeoutSeconds").asInt()))
                        .statusCode();
                    this.failures = (status < 400) ? 0 : this.failures + 1;
                }
                catch (IOException ex) {
                    this.failures++;
                }
                return this.failures == 0;
            }

            boolean hasFailed() {
                return this.failures >= this.settings.path("failureThreshold").asInt();
            }

            /** Wait for one period, and return whether the pod still exists. */
            boolean awaitNext() throws InterruptedException {
                return !Pod.this.deleted.await(this.settings.path("periodSeconds").asInt(), TimeUnit.SECONDS);
            }

        }

    }

}
