package io.processhub.internal.feature.source;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubOperations;
import io.processhub.StartOptions;
import io.processhub.internal.Hub;
import io.processhub.internal.core.loop.CoordinatorInput;
import io.processhub.internal.core.metadata.Ending;
import io.processhub.internal.core.status.SourceStatus;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.support.context.Requester;
import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.FailureText;
import io.processhub.internal.support.size.Size;
import io.processhub.internal.support.thread.Threads;
import io.processhub.internal.support.time.Time;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Polls one source while this member is elected to do so, and applies the differences.
 * Each source has its own virtual thread, so a blocked source does not delay the others.
 */
final class SourceLoop {

    private static final Logger log = EscapingLogger.of(SourceLoop.class);

    /** The maximum number of children in one request. */
    private static final Size BATCH = Size.of("SourceLoop.BATCH", 1000);

    /**
     * The maximum number of refresh requests that wait for a blocked source. Further
     * requests are dropped, and their senders retry.
     */
    private static final int MAX_REQUESTS = 10_000;

    /**
     * How long a changed child is listed in refresh responses. Within this time, the
     * change may not have reached the member that requested the refresh.
     */
    private static final Duration RECENT = Duration.ofSeconds(30);

    /**
     * The maximum number of changed children in a refresh response. The oldest changes
     * are omitted, because they were published first.
     */
    private static final int MAX_REPORTED = 1000;

    private static final int MAX_TIMEOUT_FACTOR = 16;

    private static final Duration RETRY_DELAY = Duration.ofSeconds(1);

    /** How often an unproven member checks whether it has to try the source. */
    private static final Duration TRIAL_CHECK = Duration.ofSeconds(1);

    /** How long it waits before it tries a source again that has kept it unready. */
    private static final Duration TRIAL_DELAY = Duration.ofSeconds(10);

    private final String name;

    private final ChildSource source;

    /** Runs before each poll on every member, and returns false to be repeated soon. */
    private final BooleanSupplier preparation;

    private final PollPermission permission;

    private final Hub hub;

    private final ProcessHubOperations operations;

    private final ChildTypes types;

    private final SourceSettings settings;

    private final ChildSources.Coordinator coordinator;

    private final SourceReport report;

    /** Holds a permit for each request to poll before the interval has elapsed. */
    private final Semaphore wakeUps = new Semaphore(1);

    private final Thread thread;

    /**
     * Children that were stopped because their type changed. Only this loop will start
     * them again.
     */
    private final Set<ChildKey> retyped = new HashSet<>();

    private final MissingChildren missing;

    /** Refresh requests that wait for the next poll, by request number. */
    private final Map<Long, ChildSources.PollListener> requests = new ConcurrentHashMap<>();

    /** When children were last started, changed or stopped, oldest first. */
    private final SequencedMap<ChildKey, Long> changedAt = new LinkedHashMap<>();

    /** When this member may next try the source without applying its result. */
    private long nextTrial = Time.nanos();

    /** Extends the timeout after abandoned polls, in case the source is merely slow. */
    private int timeoutFactor = 1;

    SourceLoop(String name, ChildSource source, BooleanSupplier preparation, PollPermission permission, Hub hub,
            ProcessHubOperations operations, ChildTypes types, SourceSettings settings,
            Consumer<ProcessHubEvent> events, ChildSources.Coordinator coordinator) {
        this.name = name;
        this.source = source;
        this.preparation = preparation;
        this.permission = permission;
        this.hub = hub;
        this.operations = operations;
        this.types = types;
        this.settings = settings;
        this.coordinator = coordinator;
        this.report = new SourceReport(name, events, coordinator::post, this::registered);
        this.missing = new MissingChildren(settings);
        this.thread = Threads.virtual("processhub-source-" + name).start(this::run);
    }

    /**
     * The result of a poll.
     *
     * @param finished false if a refresh has to wait for another poll
     * @param failure why the result was not applied
     */
    private record Outcome(boolean finished, @Nullable String failure) {

        static final Outcome APPLIED = new Outcome(true, null);

        static final Outcome UNFINISHED = new Outcome(false, null);

    }

    /** Request a poll before the interval has elapsed, without waiting for it. */
    void wake() {
        this.wakeUps.release();
    }

    void end() {
        this.thread.interrupt();
    }

    String name() {
        return this.name;
    }

    /** Report the result of a poll that begins after this call. */
    void poll(long request, ChildSources.PollListener listener) {
        if (this.requests.size() < MAX_REQUESTS && this.requests.putIfAbsent(request, listener) == null) {
            wake();
        }
    }

    private void run() {
        try {
            boolean prepared = true;
            while (true) {
                awaitNextPoll(prepared ? Long.MAX_VALUE : RETRY_DELAY.toNanos());
                prepared = this.preparation.getAsBoolean();
                Map<Long, ChildSources.PollListener> waiting = Map.copyOf(this.requests);
                if (isDue()) {
                    respond(waiting, pollSafely());
                }
                else {
                    // Drop the refresh requests. Their senders repeat them to the member
                    // that polls the source.
                    this.requests.keySet().removeAll(waiting.keySet());
                    this.missing.reset();
                    this.report.clear();
                }
            }
        }
        catch (InterruptedException ex) {
            log.debug("Stopped polling source {}", this.name);
        }
    }

    private void awaitNextPoll(long maxNanos) throws InterruptedException {
        long due = Time.nanos() + Math.min(maxNanos, this.missing.nanosUntilNextPoll(Time.nanos()));
        while (!Time.hasPassed(due)) {
            if (this.coordinator.doubtedSources().contains(this.name) && Time.hasPassed(this.nextTrial)) {
                tryWithoutApplying();
            }
            long left = due - Time.nanos();
            if (this.wakeUps.tryAcquire(this.coordinator.isProven() ? left : Math.min(left, TRIAL_CHECK.toNanos()),
                    TimeUnit.NANOSECONDS)) {
                break;
            }
        }
        this.wakeUps.drainPermits();
    }

    private void tryWithoutApplying() throws InterruptedException {
        Set<ChildKey> returned = Set.of();
        String failure = null;
        try {
            returned = readSource().named();
        }
        catch (InterruptedException ex) {
            throw ex;
        }
        catch (Exception ex) {
            failure = FailureText.withRoot(ex);
            log.warn("Failed to poll source {} on this new member, which stays unready if the source works elsewhere.",
                    this.name, ex);
        }
        this.coordinator
            .post(new CoordinatorInput.SourceTried(this.name, returned, failure, this.settings.maxStoppedShare()));
        this.nextTrial = Time.after(TRIAL_DELAY);
    }

    private void respond(Map<Long, ChildSources.PollListener> waiting, Outcome outcome) {
        long now = Time.nanos();
        this.changedAt.values().removeIf((at) -> now - at > RECENT.toNanos());
        this.requests.keySet().removeAll(waiting.keySet());
        if (outcome.finished() && !waiting.isEmpty()) {
            List<ChildKey> changed = this.changedAt.reversed().keySet().stream().limit(MAX_REPORTED).toList();
            waiting.values().forEach((listener) -> listener.polled(changed, outcome.failure()));
        }
    }

    private boolean isDue() {
        return this.hub.isAlive() && this.hub.quorum().held() && this.permission.isHeld()
                && !this.coordinator.doubtedSources().contains(this.name);
    }

    private Outcome pollSafely() throws InterruptedException {
        try {
            return pollOnce();
        }
        catch (ProcessHubException ex) {
            log.debug("Failed to apply the result of source {}; will retry", this.name, ex);
            return Outcome.UNFINISHED;
        }
        catch (RuntimeException | Error ex) {
            log.error("Failed to process source {}. Its children keep running until a later poll succeeds.", this.name,
                    ex);
            this.report.failed("Processing the source failed: " + ex);
            return new Outcome(true, ex.toString());
        }
    }

    private Outcome pollOnce() throws InterruptedException {
        Map<ChildKey, ChildRecord> before = new HashMap<>();
        this.hub.registry().withMetadata(ChildSource.METADATA, this.name).forEach((row) -> before.put(row.key(), row));
        long begun = Time.nanos();
        SourceSnapshot answer;
        try {
            answer = readSource();
        }
        catch (InterruptedException ex) {
            throw ex;
        }
        catch (Exception ex) {
            if (!isDue()) {
                return Outcome.UNFINISHED;
            }
            this.report.pollFailed(before.size(), ex);
            return new Outcome(true, ex.toString());
        }
        Duration taken = Time.since(begun);
        return isDue() ? apply(before, answer, taken) : Outcome.UNFINISHED;
    }

    /**
     * Read the source on another thread, which is abandoned after the timeout.
     * Interrupting a virtual thread also closes the socket on which it is blocked.
     */
    private SourceSnapshot readSource() throws Exception {
        FutureTask<SourceSnapshot> poll = new FutureTask<>(() -> {
            try (Execution _ = new Execution(Kind.SOURCE, null, this.name).begin()) {
                return SourceSnapshot.of(this.name, this.source, this.types);
            }
        });
        long begin = Time.nanos();
        Thread reader = Threads.virtual("processhub-source-" + this.name + "-poll").start(poll);
        Duration timeout = this.settings.timeout().multipliedBy(this.timeoutFactor);
        try {
            if (blockedAfter().compareTo(timeout) < 0 && !reader.join(blockedAfter())) {
                if (isDue()) {
                    this.report.blocked("The source has not returned for more than " + blockedAfter().toSeconds()
                            + " s, at " + Arrays.toString(reader.getStackTrace()));
                }
                log.warn(
                        "Source {} has not returned for {} s. Its children stay as they are, and the poll is abandoned after {} s"
                                + " (processhub.sources.timeout).",
                        this.name, blockedAfter().toSeconds(), timeout.toSeconds(),
                        withStackOf(reader, new Throwable("Stack of thread " + reader.getName())));
            }
            if (!reader.join(timeout.minusNanos(Time.nanos() - begin))) {
                this.timeoutFactor = Math.min(2 * this.timeoutFactor, MAX_TIMEOUT_FACTOR);
                throw withStackOf(reader, new TimeoutException(
                        "The source did not return within " + timeout.toMillis() + " ms (processhub.sources.timeout)"));
            }
            if (Time.nanos() - begin < this.settings.timeout().toNanos()) {
                this.timeoutFactor = 1;
            }
            return poll.get();
        }
        catch (ExecutionException ex) {
            // An InterruptedException of the source must not end this loop.
            throw (ex.getCause() instanceof Exception cause && !(cause instanceof InterruptedException)) ? cause : ex;
        }
        finally {
            poll.cancel(true);

        }
    }

    private static <T extends Throwable> T withStackOf(Thread thread, T throwable) {
        throwable.setStackTrace(thread.getStackTrace());
        return throwable;
    }

    private Duration blockedAfter() {
        return Duration.ofSeconds(Math.clamp(this.settings.interval().toSeconds(), 1, 30));
    }

    private Outcome apply(Map<ChildKey, ChildRecord> before, SourceSnapshot answer, Duration taken)
            throws InterruptedException {
        answer.adoptEquivalentArgs(this.hub.registry()::find, this.types);
        Difference difference = Difference.between(this.name, before, answer, this.hub.registry()::find,
                this.permission);
        List<ChildError> errors = new ArrayList<>(answer.errors());
        errors.addAll(difference.rejected());
        this.retyped.removeIf((key) -> this.hub.registry().find(key).isPresent());
        this.retyped.addAll(difference.retyped());
        List<ChildKey> gone = remove(difference.removed(), before, answer.named(), taken, errors);
        int stopped = stop(gone, errors) + stop(difference.retyped(), errors);
        int changed = update(difference.changed(), errors);
        List<ChildSpec> missing = new ArrayList<>();
        for (ChildSpec spec : difference.missing()) {
            if (this.permission.starts() || awaitsNewType(spec.key())) {
                missing.add(spec);
            }
        }
        StartOptions options = StartOptions.defaults().checkExisting(false).logFailures(false);
        int started = inBatches(missing, (specs) -> this.operations.startAll(specs, options), (result) -> {
            errors.addAll(result.errors());
            // The type change is complete. Stop tracking these children, so that this
            // loop does not restart one that is stopped afterward.
            this.retyped.removeAll(result.started().keySet());
            result.errors()
                .stream()
                .filter(ChildError.AlreadyExists.class::isInstance)
                .map(ChildError::key)
                .forEach(this.retyped::remove);
            return result.started().size();
        });
        if (started + changed + stopped > 0) {
            log.info("Source {} returned {} children: {} started, {} changed, {} stopped", this.name,
                    answer.specs().size(), started, changed, stopped);
        }
        reportApplied(answer, errors);
        Long now = Time.nanos();
        gone.forEach((key) -> this.changedAt.putLast(key, now));
        difference.changed().forEach((spec) -> this.changedAt.putLast(spec.key(), now));
        missing.forEach((spec) -> this.changedAt.putLast(spec.key(), now));
        if (!difference.retyped().isEmpty()) {
            wake();
            return Outcome.UNFINISHED;
        }
        // Consider only transient errors. A child with invalid arguments must not make
        // every refresh of its source fail.
        return errors.stream()
            .filter(SourceLoop::isTransient)
            .findFirst()
            .map((error) -> (error instanceof ChildError.NotStored) ? new Outcome(true, error.message())
                    : Outcome.UNFINISHED)
            .orElse(Outcome.APPLIED);
    }

    /**
     * Return whether this loop has stopped a child to change its type. Another stop may
     * have preceded that one, or followed a start whose outcome was unknown.
     */
    private boolean awaitsNewType(ChildKey key) throws InterruptedException {
        if (this.retyped.contains(key) && result(this.hub.ended(key))
            .filter((ending) -> !(Ending.SOURCE_PREFIX + this.name).equals(ending.by()))
            .isPresent()) {
            this.retyped.remove(key);
        }
        return this.retyped.contains(key);
    }

    /**
     * Return whether the outcome for a child is still open, so that a retry may succeed.
     */
    static boolean isTransient(ChildError error) {
        return error instanceof ChildError.TimedOut || error instanceof ChildError.NoQuorum
                || error instanceof ChildError.NotStored;
    }

    /** Pause the children whose removal is confirmed, and return those to stop now. */
    private List<ChildKey> remove(List<ChildKey> omitted, Map<ChildKey, ChildRecord> before, Set<ChildKey> returned,
            Duration taken, List<ChildError> errors) throws InterruptedException {
        List<ChildKey> gone = (!omitted.isEmpty() && this.permission.stops()) ? omitted : List.of();
        // The children that earlier polls have paused count neither as missing nor as
        // present.
        Map<Boolean, List<ChildKey>> byPause = gone.stream()
            .collect(Collectors.partitioningBy((key) -> Objects.requireNonNull(before.get(key))
                .spec()
                .metadata()
                .containsKey(MissingChildren.SINCE)));
        List<ChildKey> removed = new ArrayList<>(Objects.requireNonNull(byPause.get(true)));
        removed.addAll(confirm(Objects.requireNonNull(byPause.get(false)), before.size() - removed.size(), taken));
        List<ChildKey> expired = this.settings.keepRemoved().isZero() ? removed
                : keep(removed, returned, taken, errors);
        if (removed.size() < gone.size()) {
            return expired;
        }
        if (this.missing.areTooMany(removed.size() - expired.size(), before.size())) {
            this.report.kept(before.size(), removed.size() - expired.size(), describeKept());
        }
        else {
            this.report.resolved();
        }
        return expired;
    }

    /** Return the missing children whose removal is confirmed, and report the others. */
    private List<ChildKey> confirm(List<ChildKey> gone, int all, Duration taken) {
        boolean late = taken.compareTo(this.settings.interval()) > 0;
        List<ChildKey> confirmed = this.missing.stoppable(gone, all, late, Time.nanos());
        if (confirmed.size() < gone.size()) {
            String reason = late
                    ? "the poll took " + taken.toSeconds()
                            + " s, longer than processhub.sources.interval, so its result may be out of date"
                    : "the source returned " + (all - gone.size()) + " of its " + all
                            + " children, so more are missing than processhub.sources.max-stopped-share allows";
            boolean stops = this.settings.keepRemoved().isZero();
            String next = (stops && this.settings.maxStoppedShare() == 0) ? "; stop the missing children manually"
                    : "; a child is " + (stops ? "stopped" : "paused") + " when it is missing from "
                            + MissingChildren.CONFIRMATIONS + " polls in a row";
            this.report.unconfirmed(all, gone.size() - confirmed.size(), reason + next);
        }
        return confirmed;
    }

    /** Pause the missing children, and return those that have been kept long enough. */
    private List<ChildKey> keep(List<ChildKey> gone, Set<ChildKey> returned, Duration taken, List<ChildError> errors)
            throws InterruptedException {
        // Another source may have adopted a child during the poll.
        MissingChildren.Kept kept = this.missing.keep(gone.stream()
            .flatMap((key) -> this.hub.registry().find(key).stream())
            .map(ChildRecord::spec)
            .filter((spec) -> this.name.equals(spec.metadata().get(ChildSource.METADATA)))
            .toList(), returned, this.settings.clock().instant().minus(taken));
        int paused = update(kept.paused(), errors);
        kept.paused().forEach((spec) -> this.changedAt.putLast(spec.key(), Time.nanos()));
        if (paused > 0) {
            log.info("Source {} omitted {} of its children, including {}; {}", this.name, paused,
                    kept.paused().getFirst().key(), describeKept());
        }
        return kept.expired();
    }

    private String describeKept() {
        return "they are paused, and keep their states for " + this.settings.keepRemoved().toSeconds()
                + " s (processhub.sources.keep-removed)";
    }

    private int update(List<ChildSpec> specs, List<ChildError> errors) throws InterruptedException {
        return inBatches(specs, this.operations::updateAll, (result) -> {
            errors.addAll(result.errors());
            return result.updated().size();
        });
    }

    private int stop(List<ChildKey> keys, List<ChildError> errors) throws InterruptedException {
        return inBatches(keys.stream().map(ChildKey::value).toList(),
                (ids) -> new Requester(Ending.SOURCE_PREFIX + this.name, null).run(() -> this.operations.stopAll(ids)),
                (result) -> {
                    result.errors()
                        .stream()
                        .filter((error) -> !(error instanceof ChildError.NotFound))
                        .forEach(errors::add);
                    return result.stopped().size();
                });
    }

    private static <T, R> int inBatches(List<T> all, Function<Collection<T>, Future<R>> call,
            Function<R, Integer> count) throws InterruptedException {
        int done = 0;
        for (int from = 0; from < all.size(); from += BATCH.get()) {
            done += count.apply(result(call.apply(all.subList(from, Math.min(all.size(), from + BATCH.get())))));
        }
        return done;
    }

    private static <R> R result(Future<R> answer) throws InterruptedException {
        try {
            return answer.get();
        }
        catch (ExecutionException ex) {
            throw (ex.getCause() instanceof ProcessHubException reason) ? reason : new IllegalStateException(ex);
        }
    }

    private SourceStatus registered() {
        List<ChildRecord> rows = this.hub.registry().withMetadata(ChildSource.METADATA, this.name);
        int kept = countKept(rows);
        return new SourceStatus(null, 0, rows.size() - kept, 0, kept, this.settings.keepRemoved(), 0, List.of());
    }

    private static int countKept(List<ChildRecord> rows) {
        return (int) rows.stream().filter((row) -> row.spec().metadata().containsKey(MissingChildren.SINCE)).count();
    }

    private void reportApplied(SourceSnapshot answer, List<ChildError> errors) {
        List<ChildRecord> omitted = this.hub.registry()
            .withMetadata(ChildSource.METADATA, this.name)
            .stream()
            .filter((row) -> !answer.named().contains(row.key()))
            .toList();
        this.report.applied(answer.named().size(), (int) omitted.stream().filter((row) -> !row.isPaused()).count(),
                countKept(omitted), this.settings.keepRemoved(), errors);
    }

}
