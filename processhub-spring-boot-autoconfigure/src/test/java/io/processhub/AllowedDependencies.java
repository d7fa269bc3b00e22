package io.processhub;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The packages that each package may use. This narrows the order of the layers in
 * {@link ArchitectureTest}. Names are separated by spaces, and every package except the
 * API's root may also use {@code support.time} and {@code support.size}.
 */
final class AllowedDependencies {

    /** The root package, which the table calls "". */
    private static final String API = "api";

    private static final String DECISIONS = "core.distribution core.redundancy core.migration core.synchronization"
            + " core.partition core.restart";

    private static final String PROTOCOL = "core.status core.metadata core.protocol core.loop core.key core.membership"
            + " core.placement";

    private static final String COORDINATOR = "core.settings core.local core.start core.move core.takeover"
            + " core.probation core.request core.coordination";

    private static final String UTILITIES = "support.logging support.text support.context support.thread support.health"
            + " support.background support.startup";

    private static final String INTERFACES = "cluster.runtime cluster.discovery cluster.arbiter cluster.transport"
            + " cluster.records storage.connection";

    private static final String RUNTIME = UTILITIES + " " + INTERFACES;

    private static final String MEMBER = "member.setup member.view member.loop member.request member.context"
            + " member.health member.routing member.maintenance member.hosting member.hub";

    private final Map<String, List<String>> table = new LinkedHashMap<>(Map.of("", List.of()));

    private AllowedDependencies() {
    }

    static Map<String, List<String>> table() {
        AllowedDependencies allowed = new AllowedDependencies();
        allowed.support();
        allowed.core();
        allowed.storage();
        allowed.execution();
        allowed.features();
        allowed.hazelcast();
        allowed.spring();
        return allowed.table;
    }

    private void support() {
        this.table.put("support.time", List.of());
        this.table.put("support.size", List.of());
        allow("support.json", API);
        allow(UTILITIES, API);
    }

    private void core() {
        names(DECISIONS).forEach((name) -> allow(name, API));
        allow(PROTOCOL, API, "core.distribution core.restart");
        allow("core.quorum", API, PROTOCOL);
        allow("core.registry", API, PROTOCOL, "core.distribution core.quorum");
        allow(COORDINATOR, API, PROTOCOL, DECISIONS, "core.quorum core.registry");
    }

    private void storage() {
        allow(INTERFACES, API, PROTOCOL, UTILITIES, "core.registry");
        allow("storage.store storage.state", API, PROTOCOL, RUNTIME, "support.json");
        allow("storage.jdbc.dialect", API, RUNTIME, "storage.store");
        allow("storage.jdbc.session", PROTOCOL, RUNTIME, "storage.jdbc.dialect");
        allow("storage.jdbc.reserve", RUNTIME, "storage.jdbc.dialect");
        allow("storage.jdbc", API, PROTOCOL, RUNTIME, "storage.store storage.jdbc.dialect storage.jdbc.session");
    }

    private void execution() {
        allow("execution.progress", API, PROTOCOL, "support.logging support.json");
        allow("execution.monitor", API, PROTOCOL, RUNTIME);
        allow("execution.chain", API, RUNTIME, "execution.monitor");
        allow("execution.type", API, PROTOCOL, RUNTIME, "support.json execution.chain");
        allow("execution.event", API, RUNTIME);
        allow("execution.transaction", API, PROTOCOL, RUNTIME,
                "support.json storage.store storage.state execution.type");
        allow("execution.handover", through("execution.transaction"));
        allow("execution.query", usesOf("execution.transaction"), "execution.progress execution.handover");
        allow("execution.mailbox", through("execution.transaction"),
                "execution.progress execution.monitor execution.chain");
        allow("execution.entity", through("execution.mailbox"), "core.registry execution.query");
        allow("execution.child", through("execution.mailbox"), "core.restart execution.handover execution.entity");
        allow("execution.call", API, PROTOCOL, RUNTIME, "support.json core.registry",
                "execution.type execution.transaction execution.mailbox");
    }

    private void features() {
        allow("feature.message.limit", API, PROTOCOL, RUNTIME, "storage.store storage.state execution.mailbox");
        allow("feature.message", through("execution.entity"), "feature.message.limit");
        allow("feature.range", through("execution.child"), "core.registry execution.event");
        allow("feature.source", API, PROTOCOL, RUNTIME, "execution.chain execution.type execution.event");
        allow("feature.erasure", API, PROTOCOL, RUNTIME, "support.json storage.store storage.state",
                "execution.type execution.mailbox execution.entity feature.message");
        allow(MEMBER, API, PROTOCOL, RUNTIME, DECISIONS, COORDINATOR,
                "support.json core.registry storage.store storage.state",
                "execution.type execution.event execution.monitor execution.transaction execution.mailbox",
                "execution.entity execution.query execution.child execution.call execution.progress",
                "feature.message feature.message.limit feature.range feature.source feature.erasure");
    }

    private void hazelcast() {
        allow("hazelcast.wire", API, PROTOCOL, RUNTIME, "storage.store");
        allow("hazelcast.tls", API, RUNTIME);
        allow("hazelcast.bridge", through("hazelcast.wire"), "hazelcast.tls");
        allow("hazelcast.map", through("hazelcast.wire"), "core.registry hazelcast.bridge");
        allow("hazelcast.recovery", PROTOCOL, RUNTIME, "hazelcast.bridge");
        allow("hazelcast.delivery", API, PROTOCOL, RUNTIME, "hazelcast.wire hazelcast.bridge hazelcast.recovery");
        allow("hazelcast", API, RUNTIME, "storage.store hazelcast.wire hazelcast.tls hazelcast.bridge",
                "hazelcast.map hazelcast.delivery hazelcast.recovery");
    }

    private void spring() {
        allow("spring.cloud", API, RUNTIME, MEMBER);
        allow("spring.schedule", API, PROTOCOL, RUNTIME, MEMBER,
                "storage.store execution.type execution.monitor execution.chain");
        String observed = "core.restart storage.store storage.state execution.monitor execution.mailbox"
                + " execution.entity feature.message feature.message.limit spring.schedule";
        allow("spring.metrics", API, PROTOCOL, RUNTIME, MEMBER, observed, "execution.type");
        allow("spring.actuate", API, PROTOCOL, RUNTIME, MEMBER, observed,
                "core.settings execution.event execution.query spring.metrics");
        allow("spring.autoconfigure.properties spring.autoconfigure spring.test", API,
                String.join(" ", this.table.keySet()));
    }

    /** Allow some packages the given uses. Each may also use those named before it. */
    private void allow(String packages, String... uses) {
        List<String> allowed = new ArrayList<>(List.of("support.time", "support.size"));
        Stream.of(uses).flatMap(AllowedDependencies::names).forEach(allowed::add);
        names(packages).forEach((name) -> {
            this.table.put(name, List.copyOf(allowed));
            allowed.add(name);
        });
    }

    /** Return a package together with all that it may use. */
    private String through(String name) {
        return name + " " + usesOf(name);
    }

    private String usesOf(String name) {
        return String.join(" ", this.table.get(name).stream().map((used) -> used.isEmpty() ? API : used).toList());
    }

    private static Stream<String> names(String text) {
        return Stream.of(text.strip().split(" +")).map((name) -> name.equals(API) ? "" : name);
    }

}
