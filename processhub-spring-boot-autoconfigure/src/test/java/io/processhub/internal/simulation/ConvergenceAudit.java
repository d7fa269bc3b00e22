package io.processhub.internal.simulation;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.DistributionContext;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.distribution.ReplicaNumbers;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks a cluster after it has settled: the running children, the registry map, the
 * members' views and the results returned to the client must all agree.
 */
final class ConvergenceAudit {

    private final Simulation simulation;

    private final SimSettings setup;

    ConvergenceAudit(Simulation simulation, SimSettings setup) {
        this.simulation = simulation;
        this.setup = setup;
    }

    void compareAll() {
        SimMap map = this.simulation.sides().first().map();
        ReplicaInventory running = ReplicaInventory.running(this.simulation.alive(), true);
        running.checkLimits(this.simulation.maxClaims(), this.setup.hasOneActive(), (key) -> false);
        running.compare(ReplicaInventory.claims(map.rows()), "claims of the map");
        Set<String> here = this.simulation.alive()
            .stream()
            .map(SimNode::name)
            .collect(Collectors.toCollection(TreeSet::new));
        for (SimNode node : this.simulation.alive()) {
            Set<String> known = node.members()
                .stream()
                .map((member) -> member.id().value())
                .collect(Collectors.toCollection(TreeSet::new));
            if (!known.equals(here)) {
                throw new AssertionError(node.name() + " knows members " + known + ", and there are " + here);
            }
            List<ChildRecord> rows = new ArrayList<>();
            node.view().forEach(rows::add);
            running.compare(ReplicaInventory.claims(rows), "view of " + node.name());
            assertThat(node.running().keySet()).as("children that hang on " + node.name())
                .noneMatch((key) -> node.children().find(key).isHanging());
            if (this.setup.hasProbation() && !node.isProven()) {
                throw new AssertionError(node.name() + " is healthy, but never becomes ready: " + node.objection());
            }
            Set<ChildKey> unused = new TreeSet<>(node.grants());
            unused.removeAll(node.running().keySet());
            if (!unused.isEmpty()) {
                throw new AssertionError(
                        node.name() + " holds grants for children that it does not run: " + unused + describe(unused));
            }
        }
        compareArguments(map);
        Set<ChildKey> missing = new TreeSet<>(this.simulation.client().expectedRunning());
        missing.removeAll(running.keys());
        missing.removeAll(comparePauses(map, running));
        if (!missing.isEmpty()) {
            throw new AssertionError("children were lost: " + missing + describe(missing));
        }
        Set<ChildKey> revived = new TreeSet<>(this.simulation.client().stopped());
        revived.retainAll(running.keys());
        revived.removeAll(this.simulation.network().startedTwice());
        if (!revived.isEmpty()) {
            throw new AssertionError("stopped children are running: " + revived + describe(revived));
        }
        running.checkOwners(owners(map), this.setup.hasOneActive());
    }

    /** Return the owners according to the oldest member's settings. */
    private Function<ChildKey, List<Member>> owners(SimMap map) {
        List<Member> members = this.simulation.alive().getFirst().members();
        DistributionStrategy strategy = this.setup.distribution(this.setup.ring(members.getFirst().id().value()));
        ToIntFunction<ChildSpec> copies = (spec) -> spec.replicas()
            .orElse(this.setup.redundancy().copies(members.size()));
        return (key) -> {
            ChildSpec spec = map.row(key).spec();
            DistributionContext context = new Placements(members, copies.applyAsInt(spec), map, copies);
            return strategy.owners(List.of(spec), context).get(key);
        };
    }

    private record Placements(List<Member> members, int copies, SimMap map,
            ToIntFunction<ChildSpec> numbers) implements ReplicaNumbers {

        @Override
        public List<MemberId> holders(ChildKey key) {
            return this.map.row(key)
                .claims()
                .stream()
                .sorted(Comparator.comparing(Claim::role))
                .map(Claim::member)
                .toList();
        }

        @Override
        public Collection<ChildSpec> children() {
            return this.map.rows().stream().filter((row) -> !row.isRemoved()).map(ChildRecord::spec).toList();
        }

        @Override
        public double load(MemberId member) {
            return 0;
        }

    }

    /**
     * Check that children run with the arguments in the map, and that the map holds the
     * last acknowledged update.
     */
    private void compareArguments(SimMap map) {
        Set<ChildKey> outdated = new TreeSet<>();
        map.rows().stream().filter(this.simulation.client()::isOutdated).map(ChildRecord::key).forEach(outdated::add);
        for (SimNode node : this.simulation.alive()) {
            node.children().args().forEach((key, args) -> {
                ChildRecord row = map.row(key);
                if (row != null && !args.equals(String.valueOf(row.spec().args()))) {
                    outdated.add(key);
                }
            });
        }
        if (!outdated.isEmpty()) {
            throw new AssertionError("children run with outdated arguments: " + outdated.stream()
                .map((key) -> key + " " + Optional.ofNullable(map.row(key)).map((row) -> row.spec().args()))
                .toList() + describe(outdated));
        }
    }

    /**
     * Check that no paused child runs, and that the map holds the last acknowledged pause
     * or resume.
     * @return the paused children
     */
    private Set<ChildKey> comparePauses(SimMap map, ReplicaInventory running) {
        Set<ChildKey> paused = new TreeSet<>();
        Set<ChildKey> wrong = new TreeSet<>();
        for (ChildRecord row : map.rows()) {
            if (row.isPaused()) {
                paused.add(row.key());
            }
            boolean agreed = row.isRemoved() || this.simulation.alive()
                .stream()
                .allMatch((node) -> node.view()
                    .find(row.key())
                    .filter((known) -> known.isPaused() == row.isPaused())
                    .isPresent());
            if (row.isPaused() && running.keys().contains(row.key()) || this.simulation.client().hasLostPause(row)
                    || !agreed) {
                wrong.add(row.key());
            }
        }
        if (!wrong.isEmpty()) {
            throw new AssertionError("a pause or resume was lost or has no effect: " + wrong + describe(wrong));
        }
        return paused;
    }

    private String describe(Set<ChildKey> keys) {
        StringBuilder text = new StringBuilder();
        for (ChildKey key : keys) {
            text.append("\n map: ").append(this.simulation.sides().first().map().row(key));
            this.simulation.alive()
                .forEach((node) -> text.append("\n ").append(node.name()).append(": ").append(node.view().get(key)));
        }
        return text.toString();
    }

}
