package io.processhub.internal.feature.message;

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

import io.processhub.ChildKey;
import io.processhub.internal.feature.message.limit.Flow;
import io.processhub.internal.feature.message.limit.Lanes;
import io.processhub.internal.storage.store.Lane;
import io.processhub.internal.storage.store.MessageStore;
import io.processhub.internal.storage.store.MessageStore.Head;
import io.processhub.internal.storage.store.StoredMessage;

/**
 * Selects a receiver's next messages. A sender's messages keep their order, so one that
 * is paused holds back that sender's later ones, and one in another lane goes first.
 * Usually the beginning of the inbox has what is wanted, and one shared query suffices.
 * Methods block. Thread-safe.
 */
final class Inboxes implements Lanes {

    /**
     * The first page of an inbox is small, because many are read at once and the size of
     * their messages is unknown.
     */
    static final int SMALL_PAGE = 2;

    private final Supplier<MessageStore> stores;

    private final InstantSource clock;

    private final Function<ChildKey, String> types;

    private final MessagePauses pauses;

    private final ErasureHolds erasures;

    Inboxes(Supplier<MessageStore> stores, InstantSource clock, Function<ChildKey, String> types, MessagePauses pauses,
            ErasureHolds erasures) {
        this.stores = stores;
        this.clock = clock;
        this.types = types;
        this.pauses = pauses;
        this.erasures = erasures;
    }

    MessagePauses pauses() {
        return this.pauses;
    }

    ErasureHolds erasures() {
        return this.erasures;
    }

    /** Messages in the order of their delivery, and whether others may be due. */
    record Page(List<StoredMessage> messages, boolean more, long readAt) {
    }

    @Override
    public MessageStore store() {
        return this.stores.get();
    }

    @Override
    public long now() {
        return this.clock.millis();
    }

    @Override
    public String typeOf(ChildKey receiver) {
        return this.types.apply(receiver);
    }

    @Override
    public Predicate<Flow> paused(String limit, boolean recent) {
        PauseSet known = recent ? this.pauses.current() : this.pauses.known();
        long now = now();
        return (flow) -> known.holds(flow.type(), limit, flow.lane().groupKey(), now);
    }

    /** Return the first messages, whether or not they are paused. */
    List<StoredMessage> read(ChildKey receiver, int limit) {
        List<StoredMessage> page = store().next(receiver, now(), limit);
        List<StoredMessage> ordered = DeliveryRules.order(page, limit);
        for (String sender : DeliveryRules.sendersInDoubt(page, ordered, limit)) {
            ordered = DeliveryRules.replace(ordered, sender, readFrom(receiver, sender, limit));
        }
        return ordered;
    }

    private List<StoredMessage> readFrom(ChildKey receiver, String sender, int limit) {
        return DeliveryRules.order(store().nextFrom(receiver, sender, now(), limit), limit);
    }

    /** Return the next messages that are not paused. */
    Page next(ChildKey receiver, int limit) {
        long now = now();
        List<StoredMessage> first = read(receiver, limit);
        List<StoredMessage> open = withoutPaused(first);
        if (!open.isEmpty() || first.size() < limit || this.pauses.holds(new Flow(typeOf(receiver), Lane.NONE))) {
            return new Page(open, !open.isEmpty() && first.size() == limit, now);
        }
        open = searchAll(receiver, (_) -> true, limit);
        return new Page(open, !open.isEmpty(), now);
    }

    /** Return the one message that a turn of a lane executes, if there is one. */
    Page nextIn(ChildKey receiver, Lane lane) {
        long now = now();
        List<StoredMessage> first = read(receiver, SMALL_PAGE);
        List<StoredMessage> open = withoutPaused(first);
        for (StoredMessage wanted : open) {
            if (wanted.lane().equals(lane)) {
                return new Page(
                        open.stream().filter((message) -> message.sender().equals(wanted.sender())).limit(1).toList(),
                        first.size() > 1, now);
            }
        }
        boolean hopeless = first.size() < SMALL_PAGE || this.pauses.holds(new Flow(typeOf(receiver), lane));
        return new Page(hopeless ? List.of() : search(receiver, lane, 1), true, now);
    }

    /**
     * Return the next messages of the first sender that has one in a lane and may
     * continue.
     */
    private List<StoredMessage> search(ChildKey receiver, Lane lane, int limit) {
        String sender = store().firstSender(receiver, lane, now());
        List<StoredMessage> open = (sender != null) ? nextFrom(receiver, sender, limit) : List.of();
        return (sender != null && open.isEmpty()) ? searchAll(receiver, lane::equals, limit) : open;
    }

    /** One query rules out the senders that a pause holds back, however many they are. */
    private List<StoredMessage> searchAll(ChildKey receiver, Predicate<Lane> wanted, int limit) {
        List<Head> heads = store().headsOf(receiver, now());
        Predicate<Flow> paused = this.pauses.check();
        String type = typeOf(receiver);
        Map<List<Object>, Long> earliest = heads.stream()
            .collect(Collectors.toMap((head) -> List.of(head.sender(), head.delayed()), Head::order, Math::min));
        List<Head> open = heads.stream()
            .filter((head) -> !paused.test(new Flow(type, head.lane())))
            .filter((head) -> !this.erasures.holds(head.sender(), receiver, head.lane().groupKey()))
            .toList();
        Set<String> free = open.stream()
            .filter((head) -> Objects.equals(earliest.get(List.of(head.sender(), head.delayed())), head.order()))
            .map(Head::sender)
            .collect(Collectors.toSet());
        for (Head head : open) {
            if (wanted.test(head.lane()) && free.remove(head.sender())) {
                List<StoredMessage> next = nextFrom(receiver, head.sender(), limit);
                if (!next.isEmpty()) {
                    return next;
                }
            }
        }
        return List.of();
    }

    private List<StoredMessage> nextFrom(ChildKey receiver, String sender, int limit) {
        return withoutPaused(readFrom(receiver, sender, limit));
    }

    private List<StoredMessage> withoutPaused(List<StoredMessage> page) {
        Set<String> blocked = new HashSet<>();
        List<StoredMessage> open = new ArrayList<>();
        for (StoredMessage message : page) {
            if (blocked.contains(message.sender()) || isPaused(message)) {
                blocked.add(message.sender());
            }
            else {
                open.add(message);
            }
        }
        return open;
    }

    /** Record that a message begins, unless an erasure is in the way. */
    boolean tryBegin(StoredMessage message) {
        return this.erasures.tryBegin(message, this::isUnchanged);
    }

    private boolean isUnchanged(StoredMessage message) {
        StoredMessage stored = store().find(message.slot());
        return stored != null && stored.id().equals(message.id())
                && Objects.equals(stored.compensation(), message.compensation());
    }

    boolean isPaused(StoredMessage message) {
        return this.pauses.holds(typeOf(message.receiver()), message) || this.erasures.holds(message);
    }

}
