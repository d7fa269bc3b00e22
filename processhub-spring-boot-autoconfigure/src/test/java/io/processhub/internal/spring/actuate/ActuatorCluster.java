package io.processhub.internal.spring.actuate;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.StartOptions;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import io.processhub.support.WebMember.Response;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/**
 * Runs three members with many children for the duration of a test class. Each member
 * exposes the endpoint.
 */
final class ActuatorCluster implements BeforeAllCallback, AfterAllCallback {

    static final String HUB = "/processhub/default";

    private final List<WebMember> members = new ArrayList<>();

    private final int children;

    ActuatorCluster(int children) {
        this.children = children;
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        TestApplications cluster = new TestApplications();
        this.members.add(WebMember.start(cluster, "processhub.cluster.labels.parks=here"));
        this.members.add(WebMember.start(cluster, "management.endpoint.processhub.show-values=always"));
        this.members.add(WebMember.start(cluster, "management.endpoint.processhub.access=unrestricted"));
        await().until(() -> this.members.stream()
            .allMatch((member) -> member.hub().members().stream().filter(Member::isUp).count() == 3));
        List<ChildSpec> specs = new ArrayList<>(IntStream.range(0, this.children - 2)
            .mapToObj((i) -> ChildSpec.of("c%05d".formatted(i), "idle", new WebMember.Idle.Args("s3cret", 1)))
            .map((spec) -> spec.key().value().endsWith("42") ? spec.tag("fx").metadata("tenant", "acme") : spec)
            .toList());
        specs.add(ChildSpec.of("EUR/USD #1", "idle", new WebMember.Idle.Args("s3cret", 1)));
        // Pin the child to one member: a weight change could move it, which resets its
        // restart count.
        specs.add(ChildSpec.of("parked", "doomed", null).requireLabel("parks", "here"));
        readOnly().hub().startAll(specs, StartOptions.defaults().timeout(Duration.ofSeconds(60))).join().orThrow();
        this.members.forEach((member) -> await().until(() -> !member.hub().isLocked()
                && member.hub().children().size() == this.children && stateOf(member, "parked") == Claim.State.FAILED));
    }

    @Override
    public void afterAll(ExtensionContext context) {
        this.members.parallelStream().forEach(WebMember::close);
    }

    List<WebMember> members() {
        return this.members;
    }

    WebMember readOnly() {
        return this.members.get(0);
    }

    WebMember writable() {
        return this.members.get(2);
    }

    static Claim.State stateOf(WebMember member, String id) {
        return member.hub().find(id).orElseThrow().claims().getFirst().state();
    }

    static Stream<String> ids(Response answer) {
        assertThat(answer.status()).as(answer.text()).isEqualTo(200);
        return answer.list("children").map((child) -> child.path("id").asString());
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

}
