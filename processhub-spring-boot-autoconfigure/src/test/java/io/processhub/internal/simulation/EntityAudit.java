package io.processhub.internal.simulation;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildKey;
import io.processhub.internal.storage.store.StateClaim;
import io.processhub.runtime.StoredState;
import org.jspecify.annotations.Nullable;

/** The safety properties of entities, checked at each reply and each write. */
final class EntityAudit {

    /** The longest ledger that any reply has shown. */
    private final Map<ChildKey, List<String>> shown = new HashMap<>();

    private final Map<String, String> firstReplies = new HashMap<>();

    private final Map<ChildKey, Worker> lastWorkers = new HashMap<>();

    private final Map<ChildKey, Long> lastEpochs = new HashMap<>();

    private boolean withoutFaults;

    private record Worker(SimNode node, long epoch) {
    }

    /** Check that a reply shows only stored changes, which must stay from now on. */
    void replied(ChildKey key, String reply, SimWallet stored) {
        List<String> ledger = reply.isEmpty() ? List.of() : List.of(reply.split(" ", -1));
        if (!startsWith(stored.ledger(), ledger)) {
            throw new AssertionError(
                    "a reply of " + key + " shows " + ledger + ", but " + stored.ledger() + " is stored");
        }
        this.shown.merge(key, ledger, (one, other) -> (one.size() > other.size()) ? one : other);
    }

    /** Check that a reply contains the call's entry, and equals any earlier reply. */
    void acknowledged(String entry, String reply) {
        String first = this.firstReplies.computeIfAbsent(entry, (_) -> reply);
        if (!first.equals(reply) || !reply.endsWith(entry)) {
            throw new AssertionError("the reply for " + entry + " is [" + reply + "], and was first [" + first + "]");
        }
    }

    /**
     * Check that the store has everything that a reply has shown, and nothing twice.
     * @param wallet the stored state, or {@code null} if the entry has been removed
     */
    void stored(ChildKey key, @Nullable SimWallet wallet) {
        List<String> ledger = (wallet != null) ? wallet.ledger() : List.of();
        if (!startsWith(ledger, this.shown.getOrDefault(key, List.of()))) {
            throw new AssertionError(
                    "an acknowledged change of " + key + " was lost: " + this.shown.get(key) + " became " + ledger);
        }
        if (Set.copyOf(ledger).size() < ledger.size()) {
            throw new AssertionError("a call to " + key + " took effect twice: " + ledger);
        }
        if (wallet == null) {
            // Without an entry, only the clocks order the epochs.
            this.lastWorkers.remove(key);
        }
    }

    private static boolean startsWith(List<String> ledger, List<String> prefix) {
        return ledger.size() >= prefix.size() && ledger.subList(0, prefix.size()).equals(prefix);
    }

    /** Expect rising epochs even without a quorum strategy. */
    void expectNoFaults() {
        this.withoutFaults = true;
    }

    boolean isWithoutFaults() {
        return this.withoutFaults;
    }

    /**
     * Check that each activation within a range has a greater epoch, which must not
     * depend on the store.
     */
    void activated(ChildKey key, long epoch) {
        Long last = this.lastEpochs.put(key, epoch);
        if (last != null && last >= epoch) {
            throw new AssertionError(key + " active under " + epoch + " after " + last);
        }
    }

    /** Check that epochs grow, and that no two members work under the same one. */
    void working(ChildKey key, SimNode node, long epoch) {
        Worker last = this.lastWorkers.put(key, new Worker(node, epoch));
        if (last != null && (last.epoch() > epoch || last.epoch() == epoch && last.node() != node)) {
            throw new AssertionError(key + " works under " + epoch + " on " + node.name() + " after " + last.epoch()
                    + " on " + last.node().name());
        }
    }

    /** Check that a passivation has stored even the changes that were never saved. */
    void passivated(StateClaim claim, SimWallet wallet, SimEntityStore store) {
        StoredState entry = store.entry(claim.key());
        if (entry != null && entry.epoch() == claim.epoch() && store.wallet(claim.key()).visits() < wallet.visits()) {
            throw new AssertionError(claim.key() + " was passivated without its state");
        }
    }

}
