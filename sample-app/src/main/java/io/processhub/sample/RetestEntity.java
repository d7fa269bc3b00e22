package io.processhub.sample;

import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CancellationException;

import io.processhub.ChildContext;
import io.processhub.ChildWork;
import io.processhub.HubEntity;
import io.processhub.State;
import io.processhub.sample.incident.ConditionalOnIncidents;
import io.processhub.sample.incident.RetestApi;

/**
 * Slow work that a user follows and can cancel. It is an entity of its own, so that the
 * incident can be acknowledged meanwhile. Progress is not stored, so the state holds the
 * result for a page that was not watching.
 */
@HubEntity(value = "retest", idleTimeout = "1m", retention = "1d")
@ConditionalOnIncidents
record RetestEntity(State<RetestApi.Tally> result, ChildContext<Void> child, Probe probe) implements RetestApi {

    private static final int CHECKS = 20;

    private static final Duration PAUSE = Duration.ofSeconds(1);

    @Override
    public void retest(String url) throws InterruptedException {
        ChildWork work = this.child.currentWork();
        Instant startedAt = Instant.now();
        work.publishProgress(new RetestApi.Tally(startedAt, 0, 0, CHECKS));
        int failed = 0;
        for (int done = 1; done <= CHECKS; done++) {
            // The Cancel button interrupts this method, but a replacement does not.
            if (work.isCanceled()) {
                // A method that returns is reported as completed.
                throw new CancellationException("The retest was canceled");
            }
            failed += this.probe.callNow(this.child, url).isUp() ? 0 : 1;
            work.publishProgress(new RetestApi.Tally(startedAt, done, failed, CHECKS));
            Thread.sleep(PAUSE);
        }
        this.result.set(new RetestApi.Tally(startedAt, CHECKS, failed, CHECKS));
    }

}
