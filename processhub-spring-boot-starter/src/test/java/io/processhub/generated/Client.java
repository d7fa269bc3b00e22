package io.processhub.generated;

import java.io.Serializable;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;

import io.processhub.ProcessHubTemplate;
import io.processhub.generated.Application.Request;
import io.processhub.generated.Journal.Kind;
import io.processhub.generated.Plan.Behavior;

import static org.assertj.core.api.Assertions.assertThat;

/** Uses one feature on one entity, and checks that its work progresses. */
final class Client {

    /** The maximum for all other waits of a slow method, unless the plan delays calls. */
    private static final int SHORT_WAIT = 700;

    /**
     * Between the timeout of the hub's statements and a transaction's idle timeout.
     */
    private static final int LONG_WAIT = 15_000;

    private final Run run;

    private final String name;

    private final Target target;

    private final Random random;

    private boolean waitsLong;

    private int count;

    private volatile int rounds;

    interface Action extends Serializable {

        void execute(ProcessHubTemplate hub);

    }

    /** Ends a round after a failure that an event explains. Its work may still commit. */
    private static final class Abandoned extends RuntimeException {

    }

    Client(Run run, String name, Target target, boolean waitsLong) {
        this.run = run;
        this.name = name;
        this.target = target;
        this.waitsLong = waitsLong;
        this.random = new Random(run.plan().seed() * 31 + name.hashCode());
    }

    static Request run(Action action) {
        return (hub, _) -> {
            action.execute(hub);
            return "";
        };
    }

    /** Repeat a script until one round has succeeded. */
    void completeRound(Feature.Script script) {
        if (!attempt(script)) {
            await(this.name + " completes a round", () -> attempt(script));
        }
        this.rounds = rounds() + 1;
    }

    private boolean attempt(Feature.Script script) {
        try {
            script.run(this, this.target);
            return true;
        }
        catch (Abandoned ex) {
            return false;
        }
        catch (InterruptedException ex) {
            throw new IllegalStateException(ex);
        }
    }

    int rounds() {
        return this.rounds;
    }

    Work work() {
        boolean slow = this.target.behavior().name().startsWith("SLOW");
        // The hub's first transactions take another path, because its caches are empty.
        boolean longWait = this.waitsLong && this.rounds > 0;
        this.waitsLong &= !longWait;
        long millis = !slow ? 0
                : longWait ? LONG_WAIT : Math.max(random(SHORT_WAIT), plan().delay(Delay.Of.CALLS).toMillis());
        Work work = new Work(this.name + "#" + ++this.count + ".", this.target.access(), this.target.behavior(),
                millis);
        audit().add(work);
        return work;
    }

    long random(int bound) {
        return this.random.nextInt(bound);
    }

    Plan plan() {
        return this.run.plan();
    }

    Journal journal() {
        return this.run.journal();
    }

    Audit audit() {
        return this.run.audit();
    }

    private String send(Request request) {
        return send(request, this.run.bound());
    }

    private String send(Request request, Duration bound) {
        Instant begin = Instant.now();
        String reply = this.run.members().execute(this.run.caller(this.random), request);
        this.run.assertInTime("a reply to " + this.name + ": " + reply, begin, bound);
        if (reply.startsWith("error") && !plan().isDisruptive()) {
            assertThat(reply).as("a request of %s without a fault", this.name).contains(Work.FAILURE);
        }
        return reply;
    }

    /** Send a request that must not be repeated. */
    void request(Request request) {
        if (send(request).startsWith("error")) {
            throw new Abandoned();
        }
    }

    void callOnce(Work work, Request call) {
        String reply = send(call);
        if (reply.contains(Work.FAILURE)) {
            audit().expectCommits(work, 0);
        }
        else if (reply.startsWith("error")) {
            throw new Abandoned();
        }
        else {
            assertThat(work.behavior()).as("the behavior of the successful %s", work).isNotEqualTo(Behavior.THROWING);
            assertCommitted(work);
        }
    }

    /** Repeat an idempotent request until it succeeds. */
    String retry(Request request) {
        return retry(request, this.run.bound());
    }

    /**
     * Repeat an erasure until it succeeds, and check that no row has a name. It takes up
     * to three passes, a wait and a final search, each of which counts as a step.
     */
    void erase(Action erasure, String name) {
        Duration bound = this.run.bound().multipliedBy(5);
        this.run.await(name + " is erased", bound, () -> {
            String reply = send(run(erasure), bound);
            List<String> rows = audit().findRowsWith(name);
            if (!reply.startsWith("error")) {
                assertThat(rows).as("the rows of the erased %s", name).isEmpty();
                return true;
            }
            // Without a quorum, a killed member cannot be told from one that may return.
            return !plan().has(Plan.Setting.PRESET) && plan().isDisruptive() && reply.contains("A member is missing")
                    && rows.isEmpty();
        });
    }

    private String retry(Request request, Duration bound) {
        AtomicReference<String> reply = new AtomicReference<>();
        try {
            this.run.await("a request of " + this.name + " succeeds", bound, () -> {
                reply.set(send(request, bound));
                return !reply.get().startsWith("error");
            });
        }
        catch (AssertionError ex) {
            throw new AssertionError(ex.getMessage() + "; last reply: " + reply, ex);
        }
        return reply.get();
    }

    /** Send a request to a member that no event removes. */
    void onLastingMember(Request request) {
        assertThat(this.run.members().execute(this.run.lastingMember(), request)).doesNotStartWith("error");
    }

    void assertCommitted(Work work) {
        assertThat(audit().read(Instant.now()).commits(work)).as("commits of the acknowledged %s", work).isOne();
        audit().expectCommits(work, 1);
    }

    void awaitCommit(Work work, Instant due) {
        await(work + " commits", () -> !journal().find(Kind.RETURNED, work.id()).isEmpty()
                && audit().read(Instant.now().minusMillis(100)).commits(work) > 0);
        audit().expectCommits(work, 1);
        assertThat(journal().find(Kind.BEGAN, work.id()).getFirst().time()).as("the start of %s", work)
            .isAfterOrEqualTo(Instant.ofEpochMilli(due.toEpochMilli()));
    }

    /** Wait for work of a crowd, of which each tenth must progress like a single step. */
    void awaitCommitsSteadily(List<Work> works, Instant due) {
        for (int tenths = 1; tenths <= 10; tenths++) {
            int wanted = works.size() * tenths / 10;
            this.run.await(wanted + " messages of " + this.name + " are delivered", this.run.bound(1),
                    () -> works.stream()
                        .filter((work) -> !journal().find(Kind.RETURNED, work.id()).isEmpty())
                        .count() >= wanted);
        }
        works.forEach((work) -> awaitCommit(work, due));
    }

    void awaitCommitsInOrder(List<Work> works, Target receiver) {
        works.forEach((work) -> awaitCommit(work, Instant.EPOCH));
        assertThat(audit().read(Instant.now()).history(receiver)).as("the order of messages")
            .containsSubsequence(works.stream().map(Work::id).toList());
    }

    void await(String description, BooleanSupplier condition) {
        this.run.await(description, this.run.bound(), condition);
    }

}
