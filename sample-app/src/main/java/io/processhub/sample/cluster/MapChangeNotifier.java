package io.processhub.sample.cluster;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

import io.processhub.ProcessHubEvent;

import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.EventListener;
import org.springframework.stereotype.Component;

/**
 * Wakes the dashboard's event streams whenever the hub publishes an event. The kind of
 * event does not matter, because each stream sends a complete snapshot.
 */
@Component
final class MapChangeNotifier implements SmartLifecycle {

    /**
     * The lifecycle phase. This bean stops after the hub, so that the dashboard shows the
     * member leaving. It stops before the web server, whose graceful shutdown would
     * otherwise wait for the open streams.
     */
    private static final int PHASE = SmartLifecycle.DEFAULT_PHASE - 768;

    private static final long HEARTBEAT_SECONDS = 5;

    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = this.lock.newCondition();

    private long count;

    private boolean running;

    /** Handle every kind of hub event, which covers all changes to the registry. */
    @EventListener
    void onEvent(ProcessHubEvent event) {
        change(this.running);
    }

    private void change(boolean running) {
        this.lock.lock();
        try {
            this.running = running;
            this.count++;
            this.changed.signalAll();
        }
        finally {
            this.lock.unlock();
        }
    }

    /**
     * Wait for the next event, for at most 5 seconds. The timeout covers changes that
     * publish no event and serves as a heartbeat for clients.
     * @param seen the value that the previous call returned
     * @return the current change count
     */
    long await(long seen) throws InterruptedException {
        this.lock.lock();
        try {
            long left = TimeUnit.SECONDS.toNanos(HEARTBEAT_SECONDS);
            while (this.running && this.count == seen && left > 0) {
                left = this.changed.awaitNanos(left);
            }
            return this.count;
        }
        finally {
            this.lock.unlock();
        }
    }

    @Override
    public void start() {
        change(true);
    }

    @Override
    public void stop() {
        change(false);
    }

    @Override
    public boolean isRunning() {
        this.lock.lock();
        try {
            return this.running;
        }
        finally {
            this.lock.unlock();
        }
    }

    @Override
    public int getPhase() {
        return PHASE;
    }

}
