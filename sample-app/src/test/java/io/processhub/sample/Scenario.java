package io.processhub.sample;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import static io.processhub.sample.AwaitDefaults.await;
import static org.assertj.core.api.Assertions.assertThat;

/** Applies changes to a cluster and measures their effect on the monitors' calls. */
final class Scenario implements AutoCloseable {

    private static final Duration INTERVAL = Duration.ofSeconds(1);

    final Target target;

    final SampleCluster cluster;

    final Figures figures;

    private int monitors;

    private Map<String, String> seen = Map.of();

    Scenario(String name, String title, String... options) throws IOException {
        this.target = new Target();
        this.cluster = new SampleCluster(name, options);
        this.figures = new Figures(title);
    }

    /** A change to the cluster. */
    interface Action {

        void perform() throws Exception;

    }

    /** Import monitors that call this scenario's target, all at the same interval. */
    void importMonitors(int count) {
        String file = IntStream.range(0, count)
            .mapToObj((i) -> String.format("site-%04d,%s,%dms%n", i, this.target.url("/" + i), INTERVAL.toMillis()))
            .collect(Collectors.joining("", "id,url,interval\n", ""));
        long begin = System.nanoTime();
        assertThat(this.cluster.nodes().getFirst().api().postCsv(file).status()).isEqualTo(201);
        this.figures.add("import of " + count + ", response time ms", millisSince(begin));
        expectMonitors(count);
    }

    void expectMonitors(int count) {
        this.monitors = count;
    }

    /**
     * Wait until every monitor runs on a live member and all members agree on the owners.
     */
    Map<String, String> settled() {
        await().pollInterval(Duration.ofSeconds(1)).until(() -> {
            Map<String, String> before = this.seen;
            this.seen = this.target.calls().after(System.nanoTime() - 2 * INTERVAL.toNanos()).callers();
            return this.seen.size() == this.monitors && this.seen.equals(before) && this.cluster.agreesWith(this.seen)
                    && ids().containsAll(this.seen.values());
        });
        return this.seen;
    }

    private Set<String> ids() {
        return this.cluster.nodes().stream().map(SampleCluster.Node::id).collect(Collectors.toSet());
    }

    /** Apply an action to a settled cluster and wait until it has settled again. */
    Change change(String what, Action action) throws Exception {
        Map<String, String> before = settled();
        long begin = System.nanoTime();
        action.perform();
        long done = System.nanoTime();
        Map<String, String> after = settled();
        Calls calls = this.target.calls();
        Change change = new Change(before, after, calls.gaps(begin), calls.waits(begin));
        this.figures.add(what + ": took ms", TimeUnit.NANOSECONDS.toMillis(done - begin));
        this.figures.add(what + ": monitors that moved", change.moved().size());
        this.figures.add(what + ": gap minus interval, median / max ms", change.gap(0.5) + " / " + change.gap(1));
        this.figures.add(what + ": called again after, median / max ms", change.waited(0.5) + " / " + change.waited(1));
        return change;
    }

    /**
     * The effect of an action.
     *
     * @param before each monitor's member before the action
     * @param after each monitor's member after the action
     * @param gaps the sorted milliseconds between the old member's last call and the new
     * member's first call
     * @param waits the sorted milliseconds from the action to the new member's first call
     */
    record Change(Map<String, String> before, Map<String, String> after, List<Long> gaps, List<Long> waits) {

        /** Return the monitors that moved to another member. */
        Set<String> moved() {
            return this.before.keySet()
                .stream()
                .filter((id) -> !Objects.equals(this.before.get(id), this.after.get(id)))
                .collect(Collectors.toSet());
        }

        /** Return the monitors that ran on the given members before the action. */
        Set<String> were(Set<String> members) {
            return of(this.before, members);
        }

        /** Return the monitors that run on the given members after the action. */
        Set<String> are(Set<String> members) {
            return of(this.after, members);
        }

        private static Set<String> of(Map<String, String> callers, Set<String> members) {
            return callers.keySet()
                .stream()
                .filter((id) -> members.contains(callers.get(id)))
                .collect(Collectors.toSet());
        }

        /** Return a quantile of how late the new member's first call was. */
        long gap(double quantile) {
            return this.gaps.isEmpty() ? 0 : at(quantile, this.gaps) - INTERVAL.toMillis();
        }

        /**
         * Return a quantile of the time from the start of the action to the new member's
         * first call.
         */
        long waited(double quantile) {
            return this.waits.isEmpty() ? 0 : at(quantile, this.waits);
        }

        private static long at(double quantile, List<Long> sorted) {
            return sorted.get((int) Math.round((sorted.size() - 1) * quantile));
        }

    }

    /**
     * Assert that no monitor ran on two members at once, or with an older epoch after a
     * newer one.
     */
    void assertNeverTwoAtOnce() {
        assertThat(this.target.calls().overlaps()).isEmpty();
        this.figures.add("total calls, none overlapping",
                this.target.calls().byChild().values().stream().mapToInt(List::size).sum());
    }

    static long millisSince(long begin) {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    }

    @Override
    public void close() {
        this.figures.print();
        this.cluster.close();
        this.target.close();
    }

}
