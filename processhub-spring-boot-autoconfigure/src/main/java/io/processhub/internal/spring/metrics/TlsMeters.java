package io.processhub.internal.spring.metrics;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.TimeGauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.processhub.internal.support.health.TlsStatus;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;

/** Binds the meter for TLS between members, which all hubs of a member share. */
public final class TlsMeters implements MeterBinder {

    private final @Nullable TlsStatus tls;

    public TlsMeters(@Nullable TlsStatus tls) {
        this.tls = tls;
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (this.tls == null) {
            return;
        }
        TimeGauge.builder("processhub.tls.certificate.expiry", this.tls, TimeUnit.SECONDS, TlsMeters::secondsLeft)
            .description("Time until this member's certificate expires")
            .register(registry);
    }

    private static double secondsLeft(TlsStatus tls) {
        Instant expiry = tls.certificateExpiry();
        return (expiry != null) ? (double) Duration.between(Time.now(), expiry).toSeconds() : Double.NaN;
    }

}
