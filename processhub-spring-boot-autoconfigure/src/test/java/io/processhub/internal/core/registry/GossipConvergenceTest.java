package io.processhub.internal.core.registry;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.ToIntFunction;
import java.util.stream.LongStream;

import io.processhub.Member;
import io.processhub.SynchronizationStrategy;
import io.processhub.internal.core.registry.GossipModel.RunResult;
import io.processhub.support.LongRun;
import io.processhub.support.Seeds;
import io.processhub.synchronization.Gossip;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Verifies that gossip reaches all members in O(log n) rounds, and measures the costs
 * listed in {@code docs/contributing/benchmarks.md}.
 */
@Tag("cluster")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("scaled")
class GossipConvergenceTest {

    private static final Path DOCUMENT = Path.of("../docs/contributing/benchmarks.md");

    private static final int[] SIZES = Arrays.copyOf(new int[] { 10, 100, 1000 }, LongRun.size(2, 3));

    /**
     * The number of runs per sample. The seeds are fixed, because the documentation lists
     * the statistics of these runs.
     */
    private static final int RUNS = 200;

    private final List<Sample> samples = new ArrayList<>();

    /** The runs for one cluster size and message loss rate. */
    private record Sample(int members, double loss, List<RunResult> courses) {

        static Sample of(int members, double loss) {
            GossipModel epidemic = new GossipModel(members, new Gossip());
            return new Sample(members, loss,
                    LongStream.range(0, RUNS).mapToObj((seed) -> epidemic.play(seed, loss)).toList());
        }

        double mean(ToIntFunction<RunResult> number) {
            return this.courses.stream().mapToInt(number).average().orElseThrow();
        }

        int most(ToIntFunction<RunResult> number) {
            return this.courses.stream().mapToInt(number).max().orElseThrow();
        }

        /** Return the number of runs in which some member did not receive the record. */
        long incomplete() {
            return this.courses.stream().filter((course) -> course.reached() < this.members).count();
        }

        String line() {
            return String.format(Locale.ROOT, "| %,d | %.0f %% | %d | %.1f | %d | %d | %,.0f | %d | %d of %d |",
                    this.members, this.loss * 100, new Gossip().rounds(this.members), mean(RunResult::lastReached),
                    most(RunResult::lastReached), most(RunResult::silent), mean(RunResult::copies),
                    most(RunResult::mostCopies), incomplete(), RUNS);
        }

    }

    private List<Sample> samples() {
        if (this.samples.isEmpty()) {
            for (int members : SIZES) {
                this.samples.add(Sample.of(members, 0));
                this.samples.add(Sample.of(members, 0.2));
            }
        }
        return this.samples;
    }

    @Test
    void roundsGrowLogarithmicallyWithTheNumberOfMembers() {
        for (Sample sample : samples()) {
            double logarithm = Math.log(sample.members()) / Math.log(2);
            assertThat((double) sample.most(RunResult::lastReached)).as("rounds of %s members", sample.members())
                .isLessThanOrEqualTo(logarithm + ((sample.loss() == 0) ? 2 : 5));
        }
    }

    @Test
    void tenTimesAsManyMembersNeedOneToThreeRoundsMore() {
        List<Sample> lossless = samples().stream().filter((sample) -> sample.loss() == 0).toList();
        for (int i = 1; i < lossless.size(); i++) {
            assertThat(lossless.get(i).mean(RunResult::lastReached) - lossless.get(i - 1).mean(RunResult::lastReached))
                .isBetween(1.0, 3.0);
        }
    }

    @Test
    void noMemberSendsMoreCopiesThanRoundsTimesRecipients() {
        for (Sample sample : samples()) {
            assertThat(sample.most(RunResult::mostCopies))
                .isEqualTo(new Gossip().rounds(sample.members()) * Gossip.DEFAULT_RECIPIENTS);
        }
    }

    @Test
    void fewRunsMissAnyMemberAndFewMembersAreMissed() {
        for (Sample sample : samples()) {
            assertThat(sample.incomplete()).as("%s members", sample.members())
                .isLessThan((sample.loss() == 0) ? RUNS / 50 : RUNS / 5);
            assertThat(sample.mean(RunResult::reached)).isGreaterThan(0.998 * sample.members());
        }
    }

    /**
     * A control that shows that multiple rounds are needed and that these tests can fail.
     */
    @Test
    void singleRoundDoesNotReachAllMembers() {
        Seeds.run(10, (seed) -> {
            GossipModel epidemic = new GossipModel(1000, new OneRound(new Gossip()));
            assertThat(epidemic.play(seed, 0).reached()).isLessThan(1000);
        });
    }

    private record OneRound(Gossip gossip) implements SynchronizationStrategy {

        @Override
        public List<Member> recipients(List<Member> others, long seed) {
            return this.gossip.recipients(others, seed);
        }

        @Override
        public Duration syncInterval() {
            return this.gossip.syncInterval();
        }

        @Override
        public int rounds(int members) {
            return 1;
        }

    }

    @Test
    void documentedTableMatchesTheMeasurements() throws IOException {
        String table = String.join("\n", samples().stream().map(Sample::line).toList());
        assertThat(Files.readString(DOCUMENT)).contains(table);
    }

}
