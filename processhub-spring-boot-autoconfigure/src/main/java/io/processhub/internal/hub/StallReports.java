package io.processhub.internal.hub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

import io.processhub.MemberId;
import io.processhub.internal.protocol.Message;

/**
 * Shares blocked calls and stalled starts between members, so that any dashboard shows
 * them all. A member sends reports only while it has something to report, and a report
 * expires unless it is repeated. Thread-safe.
 */
final class StallReports implements Runnable {

    static final int MAX_BLOCKED = 10;

    private static final long INTERVAL = Duration.ofSeconds(2).toNanos();

    private final Supplier<Message.Stalls> local;

    private final Consumer<Message.Stalls> broadcast;

    private final Map<MemberId, Report> received = new ConcurrentHashMap<>();

    private volatile long nextReport = System.nanoTime();

    private record Report(Message.Stalls stalls, long expiry) {
    }

    StallReports(Supplier<Message.Stalls> local, Consumer<Message.Stalls> broadcast) {
        this.local = local;
        this.broadcast = broadcast;
    }

    void receive(Message.Stalls stalls) {
        this.received.put(stalls.member(), new Report(stalls, System.nanoTime() + 3 * INTERVAL));
    }

    /** Return this member's report, followed by those of the others. */
    List<Message.Stalls> all() {
        return Stream.concat(Stream.of(this.local.get()), this.received.values().stream().map(Report::stalls)).toList();
    }

    @Override
    public void run() {
        long now = System.nanoTime();
        this.received.values().removeIf((report) -> now - report.expiry() > 0);
        if (now - this.nextReport >= 0) {
            this.nextReport = now + INTERVAL;
            Message.Stalls stalls = this.local.get();
            if (!stalls.stalled().isEmpty() || !stalls.blocked().isEmpty()) {
                this.broadcast.accept(stalls);
            }
        }
    }

}
