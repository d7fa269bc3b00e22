package io.processhub.internal.hazelcast.tls;

import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.internal.support.thread.Scheduler;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;

/**
 * Supplies the TLS settings for new connections, and follows updates of the SSL bundle.
 * An update that would lock this member out is ignored, because the files of a bundle are
 * often replaced one at a time.
 */
public final class ReloadableTlsContext implements Supplier<TlsContext> {

    private static final Logger log = EscapingLogger.of(ReloadableTlsContext.class);

    private final String name;

    private final List<String> allowedNames;

    private volatile TlsContext current;

    private @Nullable SslBundle latest;

    private ReloadableTlsContext(String name, List<String> allowedNames, TlsContext first) {
        this.name = name;
        this.allowedNames = allowedNames;
        this.current = first;
    }

    /**
     * Load a bundle and subscribe to its updates.
     * @throws HubStartException if the bundle is unknown, unreadable or incomplete
     */
    public static ReloadableTlsContext of(SslBundles bundles, String name, List<String> allowedNames) {
        if (!bundles.getBundleNames().contains(name)) {
            throw new HubStartException(
                    "processhub.cluster.ssl.bundle names the SSL bundle '" + name
                            + "', which does not exist. Defined bundles: " + bundles.getBundleNames() + ".",
                    "Define the bundle under spring.ssl.bundle.pem or spring.ssl.bundle.jks, or correct the name.");
        }
        ReloadableTlsContext context;
        try {
            context = new ReloadableTlsContext(name, allowedNames,
                    new TlsContext(bundles.getBundle(name), allowedNames));
        }
        catch (GeneralSecurityException | RuntimeException ex) {
            throw new HubStartException(
                    "The SSL bundle '" + name + "' (processhub.cluster.ssl.bundle) cannot be used: " + causes(ex) + ".",
                    "Give the bundle a keystore with this member's certificate and private key, and a truststore with"
                            + " the CA that signs the members' certificates.",
                    ex);
        }
        log.info("Member connections use mutual TLS with the SSL bundle '{}'. The certificate '{}' expires at {}.",
                name, context.get().subject(), context.get().expiry());
        bundles.addBundleUpdateHandler(name, context::update);
        return context;
    }

    @Override
    public TlsContext get() {
        return this.current;
    }

    private synchronized void update(SslBundle bundle) {
        this.latest = bundle;
        String problem;
        try {
            TlsContext next = new TlsContext(bundle, this.allowedNames);
            problem = next.selfTest();
            if (problem == null) {
                this.current = next;
                log.info("Reloaded the SSL bundle '{}'. New member connections use the certificate '{}', which expires"
                        + " at {}.", this.name, next.subject(), next.expiry());
                return;
            }
            retryOnceValid(bundle, next.validFrom());
        }
        catch (GeneralSecurityException | RuntimeException ex) {
            problem = causes(ex);
        }
        log.warn("Ignoring an update of the SSL bundle '{}': {}. Member connections keep using the previous"
                + " certificate, which expires at {}.", this.name, problem, this.current.expiry());
    }

    /** Retry later if the issuer's clock is ahead of this member's. */
    private void retryOnceValid(SslBundle bundle, Instant validFrom) {
        // The conversion saturates, because a certificate can name any year.
        long nanos = TimeUnit.NANOSECONDS.convert(Duration.between(Time.now(), validFrom.plusSeconds(1)));
        if (nanos > 0 && nanos < Long.MAX_VALUE) {
            Scheduler.SHARED.delaying(Duration.ofNanos(nanos), Threads.virtual("processhub-tls"))
                .execute(() -> retry(bundle));
        }
    }

    private synchronized void retry(SslBundle bundle) {
        if (bundle.equals(this.latest)) {
            update(bundle);
        }
    }

    private static String causes(Throwable failure) {
        String message = String.valueOf(failure.getMessage());
        String cause = (failure.getCause() != null) ? causes(failure.getCause()) : "";
        return message.contains(cause) ? message : message + ": " + cause;
    }

}
