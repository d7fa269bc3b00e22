package io.processhub.internal.hazelcast;

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

import com.hazelcast.config.Config;
import com.hazelcast.config.DiscoveryStrategyConfig;
import com.hazelcast.config.JoinConfig;
import com.hazelcast.config.KubernetesConfig;
import com.hazelcast.config.properties.PropertyDefinition;
import com.hazelcast.kubernetes.HazelcastKubernetesDiscoveryStrategyFactory;
import io.processhub.hazelcast.HazelcastSettings;
import io.processhub.internal.cluster.discovery.MemberDirectory;

/**
 * Adds member discovery to a configuration that was created for
 * {@link HazelcastSettings.Join#DIRECTORY} or {@link HazelcastSettings.Join#KUBERNETES}.
 */
public final class HazelcastDiscovery {

    static final String SERVICE_PORT = "service-port";

    private HazelcastDiscovery() {
    }

    /**
     * Discover members through a directory, such as a service registry.
     * @param directory the source of member addresses
     * @param config the configuration to modify
     * @return the same configuration
     */
    public static Config by(MemberDirectory directory, Config config) {
        join(config).getDiscoveryConfig()
            .addDiscoveryStrategyConfig(new DiscoveryStrategyConfig(new DirectoryDiscoveryStrategy.Factory(directory)));
        // The second property also limits how long a starting member waits if it finds no
        // other members. Members that start after that wait are added by a cluster merge.
        return config.setProperty("hazelcast.discovery.enabled", "true")
            .setProperty("hazelcast.wait.seconds.before.join", "1");
    }

    /**
     * Return the properties that Hazelcast's Kubernetes discovery supports, including two
     * that it reads but does not declare.
     * @return the property names
     */
    public static List<String> kubernetesProperties() {
        return Stream
            .concat(Stream.of("enabled", "use-public-ip"),
                    new HazelcastKubernetesDiscoveryStrategyFactory().getConfigurationProperties()
                        .stream()
                        .map(PropertyDefinition::key))
            .toList();
    }

    /**
     * Discover members with Hazelcast's Kubernetes discovery.
     * @param properties the discovery properties, such as {@code service-dns}
     * @param port the port on which all members listen, unless the properties specify
     * another one
     * @param config the configuration to modify
     * @return the same configuration
     */
    public static Config inKubernetes(Map<String, String> properties, int port, Config config) {
        KubernetesConfig kubernetes = join(config).getKubernetesConfig().setEnabled(true);
        kubernetes.setProperty(SERVICE_PORT, String.valueOf(port));
        properties.forEach(kubernetes::setProperty);
        return config;
    }

    private static JoinConfig join(Config config) {
        return config.getAdvancedNetworkConfig().getJoin();
    }

}
