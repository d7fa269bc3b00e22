package io.processhub.hazelcast;

import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.HexFormat;

import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;

import com.hazelcast.config.Config;
import com.hazelcast.config.ListenerConfig;
import com.hazelcast.core.LifecycleEvent.LifecycleState;
import com.hazelcast.core.LifecycleListener;

/**
 * Restricts a Hazelcast cluster to members that know a shared secret. Hazelcast Community
 * checks only the cluster name before it admits a member, so a digest of the secret is
 * appended to that name. To keep the digest out of the log, a starting member appends it
 * only after logging the cluster name, but before listening or connecting.
 * <p>
 * Anyone who can eavesdrop on the members' connections can copy the digest, but cannot
 * read the secret.
 */
public final class ClusterSecret {

    private static final String MARK = "+secret";

    /**
     * The number of hash iterations. They take about 0.1 s, which slows down attempts to
     * guess a short secret.
     */
    private static final int ITERATIONS = 200_000;

    private static final int BITS = 160;

    private ClusterSecret() {
    }

    /**
     * Admit only members that have the same secret. Start only one member from the
     * configuration, because a second member would log the digest, which is sufficient to
     * join. Has no effect if the configuration already has a secret.
     * @param config the configuration to modify
     * @param secret the shared secret
     * @return the same configuration
     * @throws IllegalArgumentException if the secret is blank
     */
    public static Config addTo(Config config, String secret) {
        if (secret.isBlank()) {
            throw new IllegalArgumentException("secret: blank (expected: a long random string)");
        }
        if (isIn(config)) {
            return config;
        }
        String name = config.getClusterName();
        String joined = name + MARK + ":" + digest(name, secret);
        LifecycleListener start = (event) -> {
            if (event.getState() == LifecycleState.STARTING) {
                config.setClusterName(joined);
            }
        };
        return config.setClusterName(name + MARK).addListenerConfig(new ListenerConfig(start));
    }

    /**
     * Return whether a configuration requires a secret.
     * @param config the configuration to check
     * @return {@code true} if a secret has been added
     */
    public static boolean isIn(Config config) {
        return config.getClusterName().contains(MARK);
    }

    /**
     * Return the cluster name without the digest, which is safe to display.
     * @param config the member's configuration
     * @return the plain cluster name
     */
    public static String plainName(Config config) {
        String name = config.getClusterName();
        return isIn(config) ? name.substring(0, name.indexOf(MARK)) : name;
    }

    private static String digest(String name, String secret) {
        PBEKeySpec key = new PBEKeySpec(secret.toCharArray(), name.getBytes(StandardCharsets.UTF_8), ITERATIONS, BITS);
        try {
            return HexFormat.of()
                .formatHex(SecretKeyFactory.getInstance("PBKDF2WithHmacSHA256").generateSecret(key).getEncoded());
        }
        catch (GeneralSecurityException ex) {
            throw new IllegalStateException("Failed to compute the digest of the cluster secret", ex);
        }
        finally {
            key.clearPassword();
        }
    }

}
