package io.processhub.internal.autoconfigure.rehearsal;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.IntStream;

import com.hazelcast.config.Config;
import com.hazelcast.config.ServerSocketEndpointConfig;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.instance.EndpointQualifier;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.ProcessHubTemplate;
import io.processhub.Quorum;
import io.processhub.StartOptions;
import io.processhub.internal.hazelcast.HazelcastBackups;
import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.internal.hazelcast.MemberCustomizer;
import io.processhub.internal.hazelcast.bridge.MemberLauncher;
import io.processhub.internal.hazelcast.bridge.MemberNode;
import io.processhub.internal.logging.LogMuting;
import io.processhub.internal.time.Time;

import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.support.AbstractApplicationContext;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.core.env.AbstractEnvironment;
import org.springframework.core.env.MapPropertySource;

/**
 * The temporary members. Each has its own application context, without the application's
 * beans, system properties or environment variables. One thread calls all methods, and an
 * interrupt ends their waits.
 */
final class RehearsalCluster implements AutoCloseable {

    /** The JVM optimizes a method only after several thousand invocations. */
    private static final int CHILDREN = 12_000;

    private static final int BATCH = 500;

    private static final Duration REQUEST_TIMEOUT = Duration.ofMinutes(1);

    private static final String LOOPBACK = "127.0.0.1";

    private final Class<?> autoConfiguration;

    private final Map<String, Object> properties;

    /** The Hazelcast members that are running, oldest first. */
    private final List<HazelcastInstance> nodes = new ArrayList<>();

    /** The contexts of these members, in the same order. */
    private final List<ConfigurableApplicationContext> running = new ArrayList<>();

    private final List<ConfigurableApplicationContext> started = new ArrayList<>();

    RehearsalCluster(Class<?> autoConfiguration, Map<String, Object> properties) {
        this.autoConfiguration = autoConfiguration;
        this.properties = Map.copyOf(properties);
    }

    /** Add members together, because each must wait for a lease before it votes. */
    void join(int count) throws InterruptedException {
        for (int i = 0; i < count; i++) {
            if (Thread.interrupted()) {
                throw new InterruptedException();
            }
            startMember();
        }
        awaitStable();
    }

    private void startMember() {
        AnnotationConfigApplicationContext context = new TemporaryContext();
        context.setEnvironment(new EmptyEnvironment());
        context.getEnvironment().getPropertySources().addFirst(new MapPropertySource("rehearsal", this.properties));
        context.registerBean(AbstractApplicationContext.LIFECYCLE_PROCESSOR_BEAN_NAME, StartingProcessor.class,
                StartingProcessor::new);
        HazelcastMember.Starter starter = this::startNode;
        context.getBeanFactory().registerSingleton("starter", starter);
        context.register(RehearsalChild.class, this.autoConfiguration);
        // After a timeout, Spring's warning would look like a failure of the application.
        LogMuting.run(TemporaryContext.class.getName(), context::refresh);
        this.started.add(context);
        this.running.add(context);
    }

    private HazelcastInstance startNode(Config config) {
        // Override the system properties that are meant for the application's member.
        config.setProperty("hazelcast.local.localAddress", LOOPBACK)
            .setProperty("hazelcast.local.publicAddress", LOOPBACK)
            .setProperty("hazelcast.discovery.enabled", "false");
        // Closed connections reveal lost members, whose ports are then no longer ours.
        config.setProperty("hazelcast.max.no.heartbeat.seconds", "60")
            .setProperty("hazelcast.merge.first.run.delay.seconds", "3600")
            .setProperty("hazelcast.tcp.join.previously.joined.member.address.retention.seconds", "0");
        if (config.getAdvancedNetworkConfig()
            .getEndpointConfigs()
            .get(EndpointQualifier.MEMBER) instanceof ServerSocketEndpointConfig endpoint) {
            endpoint.setPort(0);
        }
        List<String> peers = this.nodes.stream()
            .map((peer) -> LOOPBACK + ":" + MemberNode.of(peer).address().getPort())
            .toList();
        config.getAdvancedNetworkConfig().getJoin().getTcpIpConfig().setEnabled(true).setMembers(peers);
        HazelcastInstance node = MemberLauncher.start(config, new MemberCustomizer(config), null);
        this.nodes.add(node);
        return node;
    }

    /** Start fewer children on a slow machine, which also shortens the later steps. */
    void startChildren(Duration budget) throws InterruptedException, ExecutionException {
        long end = Time.after(budget);
        int count = 0;
        do {
            List<ChildSpec> specs = IntStream.range(count, Math.clamp(2L * count, BATCH, CHILDREN))
                .mapToObj(RehearsalChild::spec)
                .toList();
            hubs().getFirst().startAll(specs, StartOptions.defaults().timeout(REQUEST_TIMEOUT)).get().orThrow();
            count += specs.size();
        }
        while (count < CHILDREN && !Time.hasPassed(end));
    }

    void callChildren(Duration budget) {
        long end = Time.after(budget);
        ProcessHubTemplate hub = hubs().getFirst();
        for (int i = 0; i < BATCH && !Time.hasPassed(end); i++) {
            hub.client(RehearsalChild.Api.class, "child-" + i, REQUEST_TIMEOUT).add(1);
        }
    }

    void killOldest() throws InterruptedException {
        this.running.removeFirst();
        this.nodes.removeFirst().getLifecycleService().terminate();
        awaitStable();
    }

    /** Stop the oldest member, which first hands over its children. */
    void stopOldest() {
        this.running.removeFirst().close();
        this.nodes.removeFirst();
    }

    private List<ProcessHubTemplate> hubs() {
        return this.running.stream().map((context) -> context.getBean(ProcessHubTemplate.class)).toList();
    }

    /** Poll rarely, so that the checks do not dominate the profiles. */
    private void awaitStable() throws InterruptedException {
        do {
            Thread.sleep(100);
        }
        while (!hubs().stream().allMatch(this::isStable)
                || (this.nodes.size() > 1 && !HazelcastBackups.areComplete(this.nodes.getFirst())));
    }

    private boolean isStable(ProcessHubTemplate hub) {
        List<MemberId> members = hub.members().stream().filter(Member::isUp).map(Member::id).toList();
        Quorum quorum = hub.quorum();
        boolean allVote = quorum.required() == 0 || quorum.visible() >= members.size();
        return members.size() == this.running.size() && quorum.held() && allVote && !hub.isLocked()
                && hub.children()
                    .stream()
                    .allMatch((child) -> child.active()
                        .filter((claim) -> claim.state() == Claim.State.RUNNING && members.contains(claim.member()))
                        .isPresent());
    }

    @Override
    public void close() {
        this.nodes.forEach((node) -> node.getLifecycleService().terminate());
        this.started.forEach(ConfigurableApplicationContext::close);
    }

    /** Has a logger of its own. */
    private static final class TemporaryContext extends AnnotationConfigApplicationContext {

    }

    private static final class EmptyEnvironment extends AbstractEnvironment {

    }

    /** Starts the beans. In a training run, the default processor halts the JVM. */
    static final class StartingProcessor extends DefaultLifecycleProcessor {

        @Override
        public void onRefresh() {
            start();
        }

    }

}
