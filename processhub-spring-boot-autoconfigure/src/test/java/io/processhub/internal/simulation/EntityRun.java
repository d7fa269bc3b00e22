package io.processhub.internal.simulation;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.MemberId;
import org.jspecify.annotations.Nullable;

/**
 * A run in which callers use entities while {@link RandomFaults} and faults of the
 * {@link SimEntityStore} overlap. {@link EntityAudit} checks safety throughout. After the
 * faults, every call must be answered, every alarm must fire, and the passivated entities
 * must vanish from the cluster's memory.
 */
final class EntityRun {

    /** Five entities in two ranges. */
    private static final List<ChildKey> KEYS = Stream
        .concat(RangeScenarios.neighbors(0, 3).stream(), RangeScenarios.neighbors(1, 2).stream())
        .toList();

    private static final int ACTIONS = 30;

    /** Much shorter than the retention of an ordinary child's tombstone and grant. */
    private static final int MAX_SECONDS_TO_FINISH = 120;

    private final Simulation simulation;

    private final Scheduler scheduler;

    private final Random random;

    private final RandomFaults faults;

    private final Set<Request> unanswered = new LinkedHashSet<>();

    private int requests;

    private int answeredDuringFaults;

    private boolean calling = true;

    EntityRun(Simulation simulation, RandomFaults faults) {
        this.simulation = simulation;
        this.scheduler = simulation.scheduler();
        this.random = this.scheduler.random();
        this.faults = faults;
    }

    /** Play the run, and return the number of calls answered during the faults. */
    int play() {
        this.simulation.formCluster(2 + this.random.nextInt(4));
        if (this.simulation.setup().isArbitrated()) {
            this.faults.injectArbiterFaults();
        }
        callRepeatedly();
        pollAlarms();
        // Permanent crashes soon cost a quorum, after which entities do little.
        boolean recovering = this.simulation.setup().isQuorate() && this.random.nextBoolean();
        for (int i = 0; i < ACTIONS; i++) {
            this.simulation.run(Duration.ofMillis(this.random.nextInt(recovering ? 4000 : 2000)));
            if (recovering) {
                this.faults.injectFault(this.faults.any(this.simulation.alive()));
            }
            else {
                this.faults.act();
            }
            if (this.random.nextInt(4) == 0) {
                this.simulation.entityStore().faultRate(List.of(0.0, 0.1, 0.4, 1.0).get(this.random.nextInt(4)));
            }
        }
        this.calling = false;
        this.simulation.entityStore().faultRate(0);
        this.simulation.settling().settle(true, this::awaitFinished);
        awaitFinished();
        return this.answeredDuringFaults;
    }

    private void callRepeatedly() {
        this.scheduler.after(this.scheduler.millis(0, 600), () -> {
            if (this.calling) {
                // Several members sometimes call at once, and then race to activate.
                ChildKey key = KEYS.get(this.random.nextInt(KEYS.size()));
                do {
                    new Request(key, newEntry(key)).send();
                }
                while (this.scheduler.chance(0.25));
                callRepeatedly();
            }
        });
    }

    private String newEntry(ChildKey key) {
        // One wallet is mostly read, so that its empty entry is created and removed.
        if (key.equals(KEYS.getFirst()) && this.scheduler.chance(0.9)) {
            return SimEntity.Call.READ;
        }
        return switch (this.random.nextInt(6)) {
            case 0 -> SimEntity.Call.READ;
            case 1 -> SimEntity.Call.VISIT;
            case 2 -> "r" + this.requests + "@"
                    + this.scheduler.now()
                        .plus(this.scheduler.millis(0, this.scheduler.chance(0.2) ? 60_000 : 10_000))
                        .toEpochMilli();
            default -> "d" + this.requests;
        };
    }

    /** Activate the entities whose alarm is due, like {@code Entities}. */
    private void pollAlarms() {
        this.scheduler.after(Duration.ofSeconds(1), () -> {
            this.simulation.alive().stream().filter((node) -> !node.isPaused()).forEach((node) -> {
                for (ChildKey key : this.simulation.entityStore().findDue(node.now())) {
                    if (node.ranges()
                        .holderOf(key)
                        .map(Claim::member)
                        .or(() -> node.ownerOf(key))
                        .filter(node.id()::equals)
                        .isPresent()) {
                        node.ranges().activate(key, () -> {
                        });
                    }
                }
            });
            pollAlarms();
        });
    }

    /** Wait until nothing is left to do, for longer than a message can be delayed. */
    private void awaitFinished() {
        Instant deadline = this.scheduler.now().plusSeconds(MAX_SECONDS_TO_FINISH);
        for (int quiet = 0; quiet < 3;) {
            this.simulation.settling().releaseQuarantined();
            this.simulation.run(Duration.ofSeconds(2));
            List<String> unfinished = unfinished();
            quiet = unfinished.isEmpty() ? quiet + 1 : 0;
            if (quiet == 0 && this.scheduler.now().isAfter(deadline)) {
                throw new AssertionError(String.join("\n ", unfinished));
            }
        }
    }

    private List<String> unfinished() {
        List<String> found = new ArrayList<>();
        this.unanswered.forEach((request) -> found.add("no reply from " + request.key + " to " + request.entry));
        for (ChildKey key : KEYS) {
            String reminder = this.simulation.entityStore().wallet(key).nextReminder();
            if (reminder != null) {
                found.add("the alarm of " + key + " has not fired: " + reminder);
            }
            this.simulation.alive()
                .stream()
                .filter((node) -> node.children().find(key) != null)
                .forEach((node) -> found.add(node.name() + " still runs " + key));
        }
        if (!found.isEmpty()) {
            // Skip the search of the members' memory, which is slow.
            return found;
        }
        for (SimNode node : this.simulation.alive()) {
            // The quarantine needs the crash history, which has only recent takeovers.
            node.retaining(KEYS)
                .stream()
                .filter((field) -> !field.startsWith("CrashHistory."))
                .forEach((field) -> found.add(node.name() + " retains an entity in " + field));
        }
        return found;
    }

    /** A call that the application repeats, on any member, until it has a reply. */
    private final class Request {

        private final ChildKey key;

        private final String entry;

        private @Nullable Attempt current;

        Request(ChildKey key, String entry) {
            this.key = key;
            this.entry = entry;
            EntityRun.this.requests++;
            EntityRun.this.unanswered.add(this);
        }

        void send() {
            Attempt attempt = new Attempt(this, EntityRun.this.faults.any(EntityRun.this.simulation.alive()));
            this.current = attempt;
            attempt.routeAfter(0);
            EntityRun.this.scheduler.after(EntityRun.this.scheduler.millis(2000, 8000), () -> {
                if (this.current != null) {
                    send();
                }
            });
        }

        void replied(String reply) {
            boolean keyed = !this.entry.equals(SimEntity.Call.READ) && !this.entry.equals(SimEntity.Call.VISIT);
            if (keyed) {
                EntityRun.this.simulation.entityAudit().acknowledged(this.entry, reply);
            }
            if (EntityRun.this.calling && this.current != null) {
                EntityRun.this.answeredDuringFaults++;
            }
            this.current = null;
            if (EntityRun.this.unanswered.remove(this) && keyed && EntityRun.this.scheduler.chance(0.2)) {
                Request repetition = new Request(this.key, this.entry);
                EntityRun.this.scheduler.after(EntityRun.this.scheduler.millis(0, 10_000), repetition::send);
            }
        }

    }

    /** Routes and retries a call, like {@code CallLanes} and {@code CallRetries}. */
    private final class Attempt {

        private final Simulation simulation = EntityRun.this.simulation;

        private final Request request;

        private final SimNode caller;

        private @Nullable Claim hint;

        private int bounces;

        private boolean redirected;

        Attempt(Request request, SimNode caller) {
            this.request = request;
            this.caller = caller;
        }

        void routeAfter(int millis) {
            this.caller.later(Duration.ofMillis(millis), () -> {
                if (this.request.current == this) {
                    route();
                }
            });
        }

        private void route() {
            ChildRecord row = this.caller.ranges().recordOf(this.request.key);
            if (this.hint != null && (row == null || this.hint.epoch() > row.epoch())) {
                sendTo(this.hint.member());
            }
            else if (row == null || row.isRemoved()) {
                this.caller.ownerOf(this.request.key)
                    .filter((_) -> !this.redirected && this.caller.quorum().held())
                    .ifPresentOrElse(this::sendTo, this::activate);
            }
            else {
                row.active().ifPresentOrElse((claim) -> sendTo(claim.member()), () -> routeAfter(200));
            }
        }

        private void activate() {
            this.simulation.client().activate(this.caller, this.request.key, (result) -> {
                ChildError error = result.errors().isEmpty() ? null : result.errors().getFirst();
                this.hint = (error instanceof ChildError.AlreadyExists exists)
                        ? exists.holders().stream().findFirst().orElse(null) : null;
                routeAfter((error == null || this.hint != null) ? 1 : 500);
            });
        }

        private void sendTo(MemberId holder) {
            if (this.caller.members().stream().noneMatch((member) -> member.id().equals(holder))) {
                this.hint = null;
                routeAfter(200);
                return;
            }
            this.simulation.alive()
                .stream()
                .filter((node) -> node.id().equals(holder))
                .forEach((node) -> this.simulation.network().transmit(this.caller, node, () -> arrive(node)));
        }

        private void arrive(SimNode node) {
            node.ranges().activate(this.request.key, () -> deliver(node));
        }

        private void deliver(SimNode node) {
            SimEntity.Call call = new SimEntity.Call(this.request.entry,
                    (reply) -> this.simulation.network().transmit(node, this.caller, () -> completed(reply)),
                    () -> redirect(node));
            SimChild child = node.children().find(this.request.key);
            SimEntity entity = (child != null) ? child.entity() : null;
            if (entity == null || !entity.offer(call)) {
                redirect(node);
            }
        }

        private void completed(@Nullable String reply) {
            if (reply == null) {
                routeAfter(100);
            }
            else {
                this.request.replied(reply);
            }
        }

        private void redirect(SimNode node) {
            Claim holder = node.ranges()
                .holderOf(this.request.key)
                .filter((claim) -> !claim.member().equals(node.id()))
                .orElse(null);
            this.simulation.network().transmit(node, this.caller, () -> {
                this.hint = holder;
                this.redirected = true;
                if (holder == null && ++this.bounces % 5 == 0) {
                    activate();
                }
                else {
                    routeAfter(100);
                }
            });
        }

    }

}
