package io.processhub.internal.spring.actuate;

import java.time.Instant;
import java.util.Map;

import io.processhub.internal.Hub;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.time.Time;

import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.Status;

/** Adds the state of TLS between members to a hub's health. */
public final class TlsHealth {

    private TlsHealth() {
    }

    /**
     * Add the details. An expired certificate changes the status only once it has cut the
     * member off, because open connections keep working, and the certificates of all
     * members often expire together.
     */
    public static Health addTo(Health health, TlsStatus tls, Hub hub) {
        Health.Builder result = new Health.Builder(health.getStatus(), health.getDetails());
        Instant expiry = tls.certificateExpiry();
        Map<String, String> mismatches = tls.mismatches();
        if (expiry != null) {
            result.withDetail("certificateExpiresAt", expiry.toString());
        }
        if (!mismatches.isEmpty()) {
            result.withDetail("tlsMismatches", mismatches);
        }
        String blockedBy = tls.startBlockedBy();
        if (blockedBy != null) {
            result.withDetail("reason", "this member does not start the hub because " + blockedBy);
        }
        else if (health.getStatus().equals(Status.UP) && expiry != null && expiry.isBefore(Time.now())
                && !mismatches.isEmpty() && hub.members().size() == 1) {
            result.outOfService()
                .withDetail("reason", "this member cannot rejoin its peers because its certificate has expired");
        }
        return result.build();
    }

}
