package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

import io.processhub.generated.Children.History;
import io.processhub.generated.Journal.Entry;
import io.processhub.generated.Journal.Kind;
import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;
import io.processhub.generated.Plan.Setting;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.dao.DataAccessException;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Compares the database and the journal with what the clients were promised. */
final class Audit {

    private final Plan plan;

    private final Database database;

    private final Journal journal;

    private final Set<Work> works = ConcurrentHashMap.newKeySet();

    private final Map<Work, Integer> expectedCommits = new ConcurrentHashMap<>();

    private final Set<Work> withoutState = ConcurrentHashMap.newKeySet();

    private Snapshot latest = new Snapshot(Instant.EPOCH, Map.of(), List.of());

    /** The states by child, and the application's rows, from one statement. */
    record Snapshot(Instant time, Map<String, List<String>> histories, List<String> rows) {

        List<String> history(Target target) {
            return this.histories.getOrDefault(target.key(), List.of());
        }

        int inStates(Work work) {
            return this.histories.values().stream().mapToInt((done) -> Collections.frequency(done, work.id())).sum();
        }

        boolean isInEntity(Work work) {
            return this.histories.entrySet()
                .stream()
                .anyMatch((child) -> child.getKey().startsWith("@entity/") && child.getValue().contains(work.id()));
        }

        int inRows(Work work, int statement) {
            return Collections.frequency(this.rows, work.id() + "/" + statement);
        }

        int commits(Work work) {
            return Math.max(inStates(work), inRows(work, 1));
        }

    }

    Audit(Plan plan, Database database, Journal journal) {
        this.plan = plan;
        this.database = database;
        this.journal = journal;
    }

    void add(Work work) {
        this.works.add(work);
    }

    /** Require an exact number of commits. Any other work may commit at most once. */
    void expectCommits(Work work, int commits) {
        this.expectedCommits.put(work, commits);
    }

    /** Declare that the work has no state, or one that is deleted. */
    void expectWithoutState(Work work) {
        this.withoutState.add(work);
    }

    /** Return what the database contained at the given time or later. */
    synchronized Snapshot read(Instant earliest) {
        if (this.latest.time().isBefore(earliest)) {
            this.latest = retry(this::query);
        }
        return this.latest;
    }

    /** Store the state of a new entity, as another release would have. */
    void store(Target target, String json) {
        retry(() -> this.database.jdbc()
            .update("insert into " + this.database.tablePrefix() + "ENTITY (hub_id, child_key, epoch, version, content)"
                    + " values ('default', ?, 1, 1, convert_to(?, 'UTF8')) on conflict do nothing", target.key(),
                    json));
    }

    /** Return the rows of entities and messages that contain a text. */
    List<String> findRowsWith(String text) {
        String prefix = this.database.tablePrefix();
        return retry(() -> this.database.jdbc()
            .queryForList("select line from (select child_key as line from " + prefix
                    + "ENTITY union all select m::text from " + prefix
                    + "MESSAGE m) lines where position(? in line) > 0", String.class, text));
    }

    String storedJson(Target target) {
        return retry(() -> this.database.jdbc()
            .queryForObject("select convert_from(content, 'UTF8') from " + this.database.tablePrefix()
                    + "ENTITY where child_key = ?", String.class, target.key()));
    }

    private static <T> T retry(Callable<T> statement) {
        return await().pollInSameThread()
            .pollInterval(Duration.ofMillis(100))
            .ignoreExceptionsInstanceOf(DataAccessException.class)
            .until(statement, (_) -> true);
    }

    private Snapshot query() {
        Instant time = Instant.now();
        Map<String, List<String>> histories = new HashMap<>();
        List<String> rows = new ArrayList<>();
        this.database.jdbc()
            .query("select child_key, convert_from(content, 'UTF8') from " + this.database.tablePrefix()
                    + "ENTITY where content is not null and child_key not like '%@schedule/%'"
                    + " union all select work, null from effects", (row) -> {
                        if (row.getString(2) == null) {
                            rows.add(row.getString(1));
                        }
                        else {
                            histories.put(row.getString(1),
                                    JsonMapper.shared().readValue(row.getString(2), History.class).done());
                        }
                    });
        return new Snapshot(time, histories, rows);
    }

    /** A watch receives only stored states, and never an older one. */
    void assertWatchedStoredStates(String watch, Target target) {
        List<String> received = this.journal.find(Kind.WATCHED, watch).stream().map(Entry::detail).toList();
        String stored = read(Instant.now()).history(target).toString();
        assertThat(received).as("the states of watch %s", watch)
            .isSortedAccordingTo(Comparator.comparingInt(String::length))
            .allSatisfy((state) -> assertThat(stored).startsWith(state.replace("]", "")));
    }

    /** Return the part of a period during which no slow method was waiting. */
    Duration timeWithoutSlowWork(Instant from, Instant to) {
        Map<String, Long> waits = this.works.stream().collect(Collectors.toMap(Work::id, Work::millis));
        Duration free = Duration.ZERO;
        Instant busyUntil = from;
        for (Entry began : this.journal.find(Kind.BEGAN)) {
            if (began.time().isAfter(busyUntil)) {
                free = free.plus(Duration.between(busyUntil, began.time()));
            }
            // A repeated attempt is no excuse.
            long millis = Objects.requireNonNullElse(waits.remove(began.subject()), 0L);
            busyUntil = Collections.max(List.of(busyUntil, began.time().plusMillis(millis)));
        }
        return busyUntil.isBefore(to) ? free.plus(Duration.between(busyUntil, to)) : free;
    }

    /** A discarded message keeps its status, but is in no inbox. */
    boolean hasPendingMessages(String receivers) {
        try {
            return !this.database.jdbc()
                .queryForList(
                        "select 1 from " + this.database.tablePrefix()
                                + "MESSAGE where status = 'PENDING' and inbox is not null and receiver like ?",
                        receivers)
                .isEmpty();
        }
        catch (DataAccessException ex) {
            // The database is restarting.
            return true;
        }
    }

    /** Return whether no message is pending, and no method runs unless it was killed. */
    boolean isSettled() {
        return !hasPendingMessages("%") && (this.plan.isDisruptive()
                || this.journal.find(Kind.BEGAN).size() == this.journal.find(Kind.THREW, Kind.RETURNED).size());
    }

    void assertSafe() {
        Snapshot stored = read(Instant.now());
        for (Work work : this.works) {
            int commits = stored.commits(work);
            boolean stateless = this.withoutState.contains(work);
            assertThat(commits).as("commits of %s", work).isLessThan(2);
            if (stateless) {
                assertThat(stored.isInEntity(work)).as("%s is in a deleted entity", work).isFalse();
            }
            else {
                assertThat(stored.inStates(work)).as("%s in states", work).isEqualTo(commits);
            }
            if (work.access() != Access.NO_TRANSACTION) {
                assertThat(List.of(stored.inRows(work, 1), stored.inRows(work, 2))).as("rows of %s", work)
                    .containsOnly(commits);
            }
            if (this.expectedCommits.containsKey(work) && !(stateless && work.access() == Access.NO_TRANSACTION)) {
                assertThat(commits).as("commits of %s", work).isEqualTo(this.expectedCommits.get(work));
            }
        }
        if (this.plan.has(Setting.PRESET) || !this.plan.isDisruptive()) {
            assertThat(this.journal.find(Kind.SCHEDULED)).as("scheduled times")
                .map(Entry::subject)
                .doesNotHaveDuplicates();
        }
        assertThat(this.database.jdbc()
            .queryForList("select * from " + this.database.tablePrefix() + "MESSAGE where status = 'DEAD'"))
            .as("dead letters")
            .isEmpty();
    }

    void assertUndisturbed() {
        assertThat(this.journal.find(Kind.DISTURBED)).as("warnings and failure events")
            .filteredOn((entry) -> !isExpected(entry.detail()))
            .isEmpty();
    }

    /** Check what the manual promises in the absence of faults. */
    void assertQuiet() {
        assertUndisturbed();
        Snapshot stored = read(Instant.now());
        for (Work work : this.works) {
            assertThat(this.journal.find(Kind.THREW, work.id())).as("failures of %s", work)
                .allMatch((entry) -> entry.detail().contains(Work.FAILURE));
            List<Entry> returns = this.journal.find(Kind.RETURNED, work.id());
            assertThat(returns).as("runs of %s", work).hasSizeLessThan(2);
            if (!this.withoutState.contains(work) && !this.expectedCommits.containsKey(work)) {
                assertThat(stored.commits(work)).as("commits of the finished %s", work).isEqualTo(returns.size());
            }
        }
        this.journal.find(Kind.BEGAN)
            .stream()
            .filter((entry) -> entry.detail().startsWith("@"))
            .map((entry) -> entry.detail().split(" ")[0])
            .collect(Collectors.toSet())
            .forEach((child) -> assertConcurrency(1, child, (context) -> context[0].equals(child)));
        if (this.plan.has(Feature.LIMITED_MESSAGES)) {
            assertConcurrency(Feature.MESSAGE_LIMIT, "messages",
                    (context) -> context.length > 1 && context[1].equals("message"));
        }
    }

    /** The hub reports the application's own exceptions, and the restarts they cause. */
    private boolean isExpected(String report) {
        boolean compensated = this.plan.has(Feature.COMPENSATED_MESSAGES) && report.contains("RefusedException")
                && (report.contains("has sent its onFailure message") || report.contains("have been compensated"));
        // The feature itself counts the restarts.
        boolean silent = report.contains(Feature.HEARTBEATS + "-")
                && (report.startsWith("ChildRestarted") || report.contains("has sent no heartbeat"));
        return compensated || silent || report.contains(Work.FAILURE)
                || report.startsWith("ChildRestarted")
                        && (report.contains(Feature.RUN_METHODS + "-" + Behavior.THROWING)
                                || report.contains(Feature.CALLBACKS + "-" + Behavior.THROWING));
    }

    private void assertConcurrency(int limit, String what, Predicate<String[]> context) {
        int running = 0;
        for (Entry entry : this.journal.find(Kind.BEGAN, Kind.THREW, Kind.RETURNED)) {
            if (context.test(entry.detail().split(" "))) {
                running += (entry.kind() == Kind.BEGAN) ? 1 : -1;
            }
            assertThat(running).as("concurrent runs of %s at %s", what, entry).isLessThanOrEqualTo(limit);
        }
    }

}
