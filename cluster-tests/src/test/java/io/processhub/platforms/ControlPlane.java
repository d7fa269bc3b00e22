package io.processhub.platforms;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

import io.processhub.sample.Shell;
import tools.jackson.databind.JsonNode;

import static org.awaitility.Awaitility.await;

/** A real Kubernetes API server, and optionally its controllers, on the server host. */
final class ControlPlane {

    private final Hosts hosts;

    private final Path directory;

    private final String url;

    ControlPlane(Hosts hosts, Path directory) throws IOException {
        this.hosts = hosts;
        this.directory = directory;
        this.url = "https://" + hosts.server() + ":6443";
        String token = UUID.randomUUID().toString();
        Files.writeString(directory.resolve("tokens"), token + ",admin,admin,system:masters\n");
        Files.writeString(kubeconfig(), """
                current-context: test
                contexts: [{name: test, context: {cluster: test, user: test}}]
                clusters: [{name: test, cluster: {server: "%s", certificate-authority: apiserver.crt}}]
                users: [{name: test, user: {token: "%s"}}]
                """.formatted(this.url, token));
        run("openssl genrsa -out accounts.key 2048");
        String security = Files.readString(Hosts.DEPLOY.resolve("../production/security.md"));
        run(security.substring(security.indexOf("mkdir tls")).split("```")[0]);
        hosts.serve("etcd --data-dir=" + directory.resolve("etcd"));
        hosts.serve("""
                kube-apiserver --etcd-servers=http://127.0.0.1:2379 --bind-address=%2$s --advertise-address=%2$s
                --cert-dir=%1$s --token-auth-file=%1$s/tokens --authorization-mode=RBAC
                --service-cluster-ip-range=10.96.0.0/24 --service-account-issuer=%3$s
                --service-account-key-file=%1$s/accounts.key --service-account-signing-key-file=%1$s/accounts.key
                """.formatted(directory, hosts.server(), this.url));
        await().ignoreExceptions().untilAsserted(() -> kubectl("default", "get --raw /readyz"));
    }

    /** Start the controllers that create and replace pods, and list their addresses. */
    void startControllers() throws IOException {
        this.hosts.serve("""
                kube-controller-manager --kubeconfig=%s --leader-elect=false --secure-port=0
                --controllers=deployment,replicaset,statefulset,endpointslice,serviceaccount
                """.formatted(kubeconfig()));
    }

    Path kubeconfig() {
        return this.directory.resolve("kubeconfig");
    }

    /** Return the property that replaces the API server's name in the cluster's DNS. */
    String addressProperty() {
        return "processhub.cluster.join.kubernetes.kubernetes-master=" + this.url;
    }

    void apply(String namespace, Path manifest) throws IOException {
        kubectl(namespace, "create namespace " + namespace);
        kubectl(namespace, "apply --validate=strict --warnings-as-errors -f " + manifest);
    }

    void create(String namespace, String object) throws IOException {
        kubectl(namespace,
                "create -f " + Files.writeString(Files.createTempFile(this.directory, "object", ".yaml"), object));
    }

    /**
     * Return a command that executes the rest of its line with the files and the
     * environment of a pod.
     */
    List<String> launcher(String namespace, JsonNode pod) throws IOException {
        // The mount is private to the pod, which finds its files at their usual paths.
        List<String> launcher = new ArrayList<>(List.of("unshare", "--mount", "sh", "-c",
                "mount -n --bind $0 /var/run && exec env \"$@\"", volumes(namespace, pod).toString()));
        for (JsonNode source : pod.at("/spec/containers/0/envFrom")) {
            launcher.addAll(kubectl(namespace, "get secret " + source.at("/secretRef/name").asString()
                    + " -o go-template='{{range $name, $value := .data}}{{$name}}={{base64decode $value | println}}{{end}}'")
                .lines()
                .toList());
        }
        for (JsonNode variable : pod.at("/spec/containers/0/env")) {
            JsonNode value = variable.has("value") ? variable.path("value")
                    : pod.at("/" + variable.at("/valueFrom/fieldRef/fieldPath").asString().replace('.', '/'));
            launcher.add(variable.path("name").asString() + "=" + value.asString());
        }
        launcher.add("SPRING_CONFIG_ADDITIONAL_LOCATION=file:/var/run/");
        return launcher;
    }

    private Path volumes(String namespace, JsonNode pod) throws IOException {
        Path volumes = Files.createTempDirectory(this.directory, "pod");
        Path account = Files.createDirectories(volumes.resolve("secrets/kubernetes.io/serviceaccount"));
        Files.writeString(account.resolve("namespace"), namespace);
        Files.writeString(account.resolve("token"),
                kubectl(namespace, "create token " + pod.at("/spec/serviceAccountName").asString()).strip());
        Files.copy(this.directory.resolve("apiserver.crt"), account.resolve("ca.crt"));
        Files.writeString(volumes.resolve("application.yml"),
                kubectl(namespace, "get configmap feeds -o jsonpath='{.data.*}'"));
        run("cp -r tls " + volumes);
        return volumes;
    }

    String kubectl(String namespace, String command) throws IOException {
        return run("kubectl --kubeconfig=kubeconfig --cache-dir=cache --server=" + this.url + " -n " + namespace + " "
                + command);
    }

    private String run(String script) throws IOException {
        return Shell.run(List.of("cd " + this.directory, script));
    }

}
