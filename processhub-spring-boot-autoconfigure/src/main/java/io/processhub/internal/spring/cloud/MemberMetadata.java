package io.processhub.internal.spring.cloud;

import java.net.InetSocketAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

import org.jspecify.annotations.Nullable;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.serviceregistry.Registration;

/** Reads and writes a member's address in the metadata of a service instance. */
final class MemberMetadata {

    /** The metadata key for the port on which the member listens for other members. */
    static final String PORT = "processhub.hazelcast.port";

    /**
     * The metadata key for the member's host. If it is absent, the host of the service
     * instance is used.
     */
    static final String HOST = "processhub.hazelcast.host";

    private static final String CONSUL = "org.springframework.cloud.consul.";

    private MemberMetadata() {
    }

    /**
     * Return the member's unresolved address, or an empty result if the metadata is
     * missing or invalid.
     */
    static Optional<InetSocketAddress> addressIn(ServiceInstance instance) {
        Map<String, String> metadata = instance.getMetadata();
        String port = read(metadata, PORT);
        if (port == null) {
            return Optional.empty();
        }
        String host = read(metadata, HOST);
        try {
            return Optional.of(InetSocketAddress.createUnresolved((host != null) ? host : instance.getHost(),
                    Integer.parseInt(port.strip())));
        }
        catch (IllegalArgumentException ex) {
            return Optional.empty();
        }
    }

    private static @Nullable String read(@Nullable Map<String, String> metadata, String key) {
        if (metadata == null) {
            return null;
        }
        String value = metadata.get(key);
        return (value != null) ? value : metadata.get(withoutDots(key));
    }

    /**
     * Return the metadata for a member.
     * @param address the member's address as {@code host:port}
     */
    static Map<String, String> of(String address) {
        int colon = address.lastIndexOf(':');
        Map<String, String> metadata = new LinkedHashMap<>();
        metadata.put(PORT, address.substring(colon + 1));
        metadata.put(HOST, address.substring(0, colon).replaceAll("[\\[\\]]", ""));
        return metadata;
    }

    /**
     * Return the metadata for a member, with keys that the given registration accepts.
     */
    static Map<String, String> of(String address, Registration registration) {
        Map<String, String> metadata = of(address);
        if (!isConsulRegistration(registration.getClass())) {
            return metadata;
        }
        Map<String, String> consuls = new LinkedHashMap<>();
        metadata.forEach((key, value) -> consuls.put(withoutDots(key), value));
        return consuls;
    }

    /**
     * Return whether the type is a Consul registration. Consul rejects metadata keys that
     * contain dots.
     */
    private static boolean isConsulRegistration(@Nullable Class<?> type) {
        return type != null && (type.getName().startsWith(CONSUL) || isConsulRegistration(type.getSuperclass()));
    }

    private static String withoutDots(String key) {
        return key.replace('.', '-');
    }

}
