package io.processhub.internal.hazelcast;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.hazelcast.cluster.Address;
import com.hazelcast.config.properties.PropertyDefinition;
import com.hazelcast.logging.ILogger;
import com.hazelcast.spi.discovery.AbstractDiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryNode;
import com.hazelcast.spi.discovery.DiscoveryStrategy;
import com.hazelcast.spi.discovery.DiscoveryStrategyFactory;
import com.hazelcast.spi.discovery.SimpleDiscoveryNode;
import io.processhub.internal.cluster.discovery.MemberDirectory;
import io.processhub.internal.support.logging.EscapingLogger;
import org.slf4j.Logger;

/**
 * A discovery strategy that reads member addresses from a {@link MemberDirectory}.
 * Hazelcast uses it at startup, and then periodically to find the other side of a network
 * partition.
 */
public final class DirectoryDiscoveryStrategy extends AbstractDiscoveryStrategy {

    private static final Logger log = EscapingLogger.of(DirectoryDiscoveryStrategy.class);

    private final MemberDirectory directory;

    private final Address self;

    private DirectoryDiscoveryStrategy(MemberDirectory directory, Address self, ILogger logger) {
        super(logger, Map.of());
        this.directory = directory;
        this.self = self;
    }

    @Override
    public void start() {
        this.directory.register(InetSocketAddress.createUnresolved(this.self.getHost(), this.self.getPort()));
    }

    @Override
    public Iterable<DiscoveryNode> discoverNodes() {
        return this.directory.members().stream().flatMap(DirectoryDiscoveryStrategy::node).toList();
    }

    /**
     * Resolve the host name, because Hazelcast recognizes itself and its connections by
     * IP address.
     */
    private static Stream<DiscoveryNode> node(InetSocketAddress member) {
        try {
            InetAddress host = InetAddress.getByName(member.getHostString());
            return Stream.of(new SimpleDiscoveryNode(new Address(host, member.getPort())));
        }
        catch (UnknownHostException ex) {
            log.debug("Skipping the member at {}: its host name cannot be resolved.", member, ex);
            return Stream.empty();
        }
    }

    public static final class Factory implements DiscoveryStrategyFactory {

        private final MemberDirectory directory;

        public Factory(MemberDirectory directory) {
            this.directory = directory;
        }

        @Override
        public Class<? extends DiscoveryStrategy> getDiscoveryStrategyType() {
            return DirectoryDiscoveryStrategy.class;
        }

        @Override
        @SuppressWarnings("rawtypes") // as Hazelcast has it
        public DiscoveryStrategy newDiscoveryStrategy(DiscoveryNode self, ILogger logger,
                Map<String, Comparable> properties) {
            return new DirectoryDiscoveryStrategy(this.directory, self.getPrivateAddress(), logger);
        }

        @Override
        public Collection<PropertyDefinition> getConfigurationProperties() {
            return List.of();
        }

    }

}
