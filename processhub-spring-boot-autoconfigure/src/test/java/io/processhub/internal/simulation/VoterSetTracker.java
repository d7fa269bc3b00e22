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

import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.core.protocol.VoterSet;
import io.processhub.internal.core.protocol.VotingMessage;
import org.jspecify.annotations.Nullable;

/**
 * Observes messages to track the latest voter set that each member has received. The
 * checks use this to decide whether the cluster should be able to regain its quorum.
 */
final class VoterSetTracker {

    private static final Comparator<VoterSet> BY_TERM = Comparator.comparing(VoterSet::term);

    private final Map<SimNode, VoterSet> latest = new HashMap<>();

    private final TreeSet<VoterSet> all = new TreeSet<>(BY_TERM);

    void onReceived(SimNode node, Message message) {
        VoterSet electorate = in(message);
        if (electorate != null) {
            this.all.add(electorate);
            this.latest.merge(node, electorate, (one, other) -> (BY_TERM.compare(one, other) < 0) ? other : one);
        }
    }

    /** Return the voter set that a message carries, if any. */
    static @Nullable VoterSet in(Message message) {
        return switch (message) {
            case VotingMessage.Propose propose -> propose.voterSet();
            case VotingMessage.Promise promise -> promise.voterSet();
            case VotingMessage.LeaseRequest request -> request.voterSet();
            case VotingMessage.LeaseResponse answer -> answer.status().voterSet();
            case VotingMessage.GrantRequest request -> request.voterSet();
            case VotingMessage.GrantResponse answer -> answer.status().voterSet();
            case VotingMessage.TableResponse answer -> answer.status().voterSet();
            default -> null;
        };
    }

    /** Return whether a message carries a voter set that includes the given member. */
    static boolean includesVoter(Message message, SimNode node) {
        VoterSet electorate = in(message);
        return electorate != null && electorate.voters().containsKey(node.id().address());
    }

    /**
     * Return whether a majority of the latest voter set is alive and has not restarted,
     * and so has lost no state. The previous voter set has to accept the change, so the
     * same must hold for it unless its majority has already received the latest set.
     */
    boolean canContinue(Collection<SimNode> alive) {
        VoterSet last = latest(alive).orElse(null);
        VoterSet before = (last == null) ? null : this.all.lower(last);
        return last != null && isIntact(last, alive)
                && (before == null || isIntact(before, alive) || isIntact(before, informed(last)));
    }

    /**
     * Return whether a live member knows the latest voter set, and every address in any
     * voter set has a live member. The members can then reset the voter set regardless of
     * lost state.
     */
    boolean canReset(Collection<SimNode> alive) {
        Set<String> here = alive.stream().map((node) -> node.id().address()).collect(Collectors.toSet());
        return latest(alive).filter((known) -> known.term().equals(this.all.last().term())).isPresent()
                && this.all.stream().allMatch((electorate) -> here.containsAll(electorate.voters().keySet()));
    }

    /** Return whether every member that knew a voter set is down. */
    boolean isForgotten(Collection<SimNode> alive) {
        return !this.all.isEmpty() && latest(alive).isEmpty();
    }

    private static boolean isIntact(VoterSet electorate, Collection<SimNode> members) {
        return members.stream()
            .filter((node) -> node.id().equals(electorate.admitted().get(node.id().address())))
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
