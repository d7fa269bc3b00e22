package io.processhub.support;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;

import io.processhub.internal.spring.autoconfigure.DerivedDefaults;

/**
 * The settings of an isolated cluster, which has a unique name and its own port range.
 */
public final class TestCluster {

    /**
     * The lease of tests that do not concern leases: the longest that the default
     * heartbeat timeout allows.
     */
    public static final Duration LEASE = Duration.ofMillis(2500);

    public static final String LONG_LEASE = "processhub.lease-duration=" + LEASE.toMillis() + "ms";

    /**
     * Applies the defaults of {@code @SpringBootTest}, under which a hub without a
     * database needs no further settings.
     */
    public static final String TEST_DEFAULTS = DerivedDefaults.TEST + "=true";

    /** Overrides {@link #TEST_DEFAULTS}. */
    public static final String PRODUCT_DEFAULTS = DerivedDefaults.TEST + "=false";

    private final String name = "test-" + UUID.randomUUID();

    private final int port = FixedPlacement.ports();

    public int port() {
        return this.port;
    }

    public String name() {
        return this.name;
    }

    /**
     * Return the properties of a member of this cluster. The given ones take precedence.
     */
    public String[] properties(String... more) {
        return merge(
                List.of("spring.main.banner-mode=off", "logging.level.io.processhub=info",
                        "processhub.cluster.name=" + this.name, "processhub.cluster.port=" + this.port, TEST_DEFAULTS),
                more);
    }

    /** Combine properties, of which the last one with each name applies. */
    public static String[] merge(List<String> defaults, String... more) {
        Map<String, String> byName = new LinkedHashMap<>();
        Stream.concat(defaults.stream(), Stream.of(more))
            .forEach((property) -> byName.put(property.split("=", 2)[0], property));
        return byName.values().toArray(String[]::new);
    }

}
