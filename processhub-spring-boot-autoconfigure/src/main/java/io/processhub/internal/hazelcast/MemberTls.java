package io.processhub.internal.hazelcast;

import java.time.Instant;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

import com.hazelcast.config.Config;
import io.processhub.internal.hazelcast.tls.GeneratedKeys;
import io.processhub.internal.hazelcast.tls.TlsContext;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The TLS settings of this member, and the peers whose settings differ. It also exists if
 * TLS is off, because the peers may have it on. Thread-safe.
 */
public final class MemberTls implements TlsStatus {

    private static final Logger log = EscapingLogger.of(MemberTls.class);

    private static final String KEY = "processhub.tls";

    private final @Nullable Supplier<TlsContext> contexts;

    /** The cause that was last logged for each peer. */
    private final Map<String, String> logged = new ConcurrentHashMap<>();

    private volatile Map<String, String> mismatches = Map.of();

    private volatile @Nullable String startBlockedBy;

    private volatile boolean hidden;

    /**
     * Create an instance.
     * @param contexts supplies the current settings, or {@code null} if TLS is off
     */
    public MemberTls(@Nullable Supplier<TlsContext> contexts) {
        this.contexts = contexts;
    }

    /** Apply these settings to the member that {@link HazelcastMember} starts. */
    public Config addTo(Config config) {
        config.getUserContext().put(KEY, this);
        return config;
    }

    /** Return whether these settings were added to a configuration. */
    public boolean isIn(Config config) {
        return equals(config.getUserContext().get(KEY));
    }

    static MemberTls of(Config config) {
        return (config.getUserContext().get(KEY) instanceof MemberTls tls) ? tls : new MemberTls(null);
    }

    public boolean isEnabled() {
        return this.contexts != null;
    }

    @Nullable Supplier<TlsContext> contexts() {
        return this.contexts;
    }

    @Nullable TlsContext context() {
        return (this.contexts != null) ? this.contexts.get() : null;
    }

    /** Record the result of probing all peers outside this member's cluster. */
    void setMismatches(Map<String, String> causes) {
        this.mismatches = Map.copyOf(causes);
        causes.forEach((peer, cause) -> {
            if (!cause.equals(this.logged.put(peer, cause))) {
                log.warn("Cannot connect to the member at {} because the TLS settings do not match: {}. Check"
                        + " processhub.cluster.ssl and the SSL bundle on both members.", peer, cause);
            }
        });
    }

    /** Record that a peer's settings match, so that a later mismatch is logged again. */
    void matches(String peer) {
        this.logged.remove(peer);
    }

    /**
     * Return whether this member closes new incoming connections, see {@link TlsBarrier}.
     */
    boolean isHidden() {
        return this.hidden;
    }

    void setHidden(boolean hidden) {
        this.hidden = hidden;
    }

    void setStartBlockedBy(@Nullable String reason) {
        this.startBlockedBy = reason;
    }

    @Override
    public @Nullable String startBlockedBy() {
        return this.startBlockedBy;
    }

    @Override
    public @Nullable Instant certificateExpiry() {
        TlsContext context = context();
        return (context != null && !(this.contexts instanceof GeneratedKeys)) ? context.expiry() : null;
    }

    @Override
    public Map<String, String> mismatches() {
        return new TreeMap<>(this.mismatches);
    }

}
