package io.processhub.internal.simulation;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.VoterSet;
import io.processhub.internal.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * The latest electorate that each member was told of, as an onlooker sees it: what there
 * has to be a quorum of.
 */
final class HeardElectorates {

    private static final Comparator<VoterSet> BY_TERM = Comparator.comparing(VoterSet::term);

    private final Map<SimNode, VoterSet> latest = new HashMap<>();

    private final TreeSet<VoterSet> all = new TreeSet<>(BY_TERM);

    void heard(SimNode node, Message message) {
        VoterSet electorate = in(message);
        if (electorate != null) {
            this.all.add(electorate);
            this.latest.merge(node, electorate, (one, other) -> (BY_TERM.compare(one, other) < 0) ? other : one);
        }
    }

    /** The electorate that a message is about, if it says which. */
    static @Nullable VoterSet in(Message message) {
        return switch (message) {
            case VotingMessage.Propose propose -> propose.electorate();
            case VotingMessage.Promise promise -> promise.electorate();
            case VotingMessage.LeaseRequest request -> request.electorate();
            case VotingMessage.LeaseAnswer answer -> answer.stand().electorate();
            case VotingMessage.GrantRequest request -> request.electorate();
            case VotingMessage.GrantAnswer answer -> answer.stand().electorate();
            case VotingMessage.TableAnswer answer -> answer.stand().electorate();
            default -> null;
        };
    }

    /** Whether a message tells of an electorate in which a member votes. */
    static boolean names(Message message, SimNode node) {
        VoterSet electorate = in(message);
        return electorate != null && electorate.voters().containsKey(node.id().address());
    }

    /**
     * Whether most voters of the latest one are the very members that were let in, so
     * that they have forgotten nothing; and of the one before it, unless most of those
     * had heard of the latest one: they have to agree to it.
     */
    boolean canGoOn(Collection<SimNode> alive) {
        VoterSet last = latest(alive).orElse(null);
        VoterSet before = (last == null) ? null : this.all.lower(last);
        return last != null && isIntact(last, alive)
                && (before == null || isIntact(before, alive) || isIntact(before, informed(last)));
    }

    /**
     * Whether somebody knows the latest one, and somebody is at the address of each voter
     * of all of them: whoever is here can begin anew then, whatever was forgotten.
     */
    boolean canBeginAnew(Collection<SimNode> alive) {
        Set<String> here = alive.stream().map((node) -> node.id().address()).collect(Collectors.toSet());
        return latest(alive).filter((known) -> known.term().equals(this.all.last().term())).isPresent()
                && this.all.stream().allMatch((electorate) -> here.containsAll(electorate.voters().keySet()));
    }

    private static boolean isIntact(VoterSet electorate, Collection<SimNode> members) {
        return members.stream()
            .filter((node) -> node.id().equals(electorate.letIn().get(node.id().address())))
            .count() > electorate.voters().size() / 2;
    }

    private List<SimNode> informed(VoterSet electorate) {
        return this.latest.entrySet()
            .stream()
            .filter((heard) -> BY_TERM.compare(heard.getValue(), electorate) >= 0)
            .map(Map.Entry::getKey)
            .toList();
    }

    private Optional<VoterSet> latest(Collection<SimNode> alive) {
        return alive.stream().map(this.latest::get).filter((heard) -> heard != null).max(BY_TERM);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        this.latest.forEach((node, electorate) -> text.append("\n ")
            .append(node.name())
            .append(node.isAlive() ? " knows " : " knew ")
            .append(electorate));
        return text.toString();
    }

}
