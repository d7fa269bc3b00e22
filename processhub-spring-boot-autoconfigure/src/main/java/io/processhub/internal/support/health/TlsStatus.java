package io.processhub.internal.support.health;

import java.time.Instant;
import java.util.Map;

import org.jspecify.annotations.Nullable;

/** The state of TLS between members, for health details and meters. */
public interface TlsStatus {

    /**
     * Return when this member's certificate expires, or {@code null} if it has no SSL
     * bundle.
     */
    @Nullable Instant certificateExpiry();

    /** Return the peers whose TLS settings do not match: the cause by address. */
    Map<String, String> mismatches();

    /** Return why this member is waiting at startup, or {@code null} if it is not. */
    @Nullable String startBlockedBy();

}
