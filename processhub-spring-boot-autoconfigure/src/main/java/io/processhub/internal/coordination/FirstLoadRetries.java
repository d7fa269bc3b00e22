package io.processhub.internal.coordination;

import java.time.Duration;
import java.time.Instant;

import io.processhub.internal.protocol.CoordinatorInput;
import io.processhub.internal.protocol.Effect;
import io.processhub.internal.protocol.LocalMember;

/**
 * Repeats a failed scan of the registry map until one has loaded all stored children,
 * because they do not run before that. The delay doubles, so that a lasting outage is
 * left to the periodic synchronization.
 */
final class FirstLoadRetries {

    private final LocalMember member;

    private Duration delay;

    private boolean scheduled;

    private boolean loaded;

    FirstLoadRetries(LocalMember member, Duration delay) {
        this.member = member;
        this.delay = delay;
    }

    void scanned(CoordinatorInput.Scanned result) {
        this.loaded |= result.complete();
    }

    void failed(Effect.ScanMap scan) {
        if (this.loaded || this.scheduled) {
            return;
        }
        this.scheduled = true;
        this.member.later(this.delay, () -> {
            this.scheduled = false;
            if (!this.loaded) {
                // The old limit for tombstones may no longer apply, so none expires.
                this.member.outbox().add(new Effect.ScanMap(Instant.EPOCH, scan.others()));
            }
        });
        this.delay = this.delay.multipliedBy(2);
    }

}
