package io.processhub.internal.spring.test;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildKey;
import io.processhub.HubMessage;
import io.processhub.MessageIncidentEvent;
import io.processhub.MessagePause;
import io.processhub.MessagePostponedException;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.execution.entity.AlarmTimer;
import io.processhub.internal.execution.mailbox.Cancellation;
import io.processhub.internal.execution.mailbox.MessageAttempt;
import io.processhub.internal.execution.transaction.CurrentWork;
import io.processhub.internal.execution.transaction.MessageOutbox;
import io.processhub.internal.feature.message.DeliveryRules;
import io.processhub.internal.feature.message.MessageEncoder;
import io.processhub.internal.feature.message.MessagePauses;
import io.processhub.internal.feature.message.PauseSet;
import io.processhub.internal.storage.state.MessageSettings;
import io.processhub.internal.storage.store.MessageChange;
import io.processhub.internal.storage.store.StoredMessage;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.text.TextDigest;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages that one child of a test kit has sent, and delivers them on request.
 * Thread-safe.
 */
public final class StandaloneMessages implements MessageOutbox {

    private final SequencedMap<String, StoredMessage> stored = new LinkedHashMap<>();

    /** The slots of begun messages that have been neither replaced nor canceled. */
    private final Set<String> begun = new HashSet<>();

    private final Map<String, Retry> retries = new ConcurrentHashMap<>();

    private final List<PauseSet.Stored> pauses = new CopyOnWriteArrayList<>();

    /** The attempts that have not consumed their messages, by slot. */
    private final Map<String, Cancellation> running = new ConcurrentHashMap<>();

    private final List<MessageIncidentEvent> incidents = new CopyOnWriteArrayList<>();

    private final InstantSource clock;

    private final Supplier<Collection<StandaloneMessages>> connected;

    private record Retry(int failures, long at) {
    }

    /**
     * Create an instance that shares its pauses with the connected ones, which include
     * it.
     */
    public StandaloneMessages(InstantSource clock, Supplier<Collection<StandaloneMessages>> connected) {
        this.clock = clock;
        this.connected = connected;
    }

    /**
     * Return a template that supports only messages and calls.
     * @param entityTypes returns the entity type that implements an interface
     * @param children returns the child of a connected kit, or throws if there is none
     */
    public ProcessHubTemplate template(ChildKey sender, ValueJson json, Function<Class<?>, String> entityTypes,
            Function<ChildKey, StandaloneChildRunner> children) {
        BiFunction<@Nullable Class<?>, String, ChildKey> keys = (api, id) -> (api != null)
                ? EntityKeys.of(entityTypes.apply(api), id) : ChildKey.of(id);
        MessageEncoder encoder = new MessageEncoder(json, MessageSettings.DEFAULT.maxSize(),
                (target, _) -> keys.apply(target.entity() ? target.api() : null, target.id()),
                (receiver, name) -> TextDigest.hex(receiver.value(), name));
        return new StandaloneTemplate(json, entityTypes, children) {

            @Override
            public String send(HubMessage message) {
                StoredMessage encoded = encoder.encode(message, sender.value(), StandaloneMessages.this.clock.instant(),
                        (_) -> Map.of());
                add(new MessageChange.Send(encoded));
                return encoded.id();
            }

            @Override
            public void cancelMessage(Class<?> api, String id, String name) {
                cancelMessage(keys.apply(api, id).value(), name);
            }

            @Override
            public void cancelMessage(String id, String name) {
                cancelMessage(id, name, false);
            }

            @Override
            public void cancelMessage(Class<?> api, String id, String name, boolean interrupt) {
                cancelMessage(keys.apply(api, id).value(), name, interrupt);
            }

            @Override
            public void cancelMessage(String id, String name, boolean interrupt) {
                add(new MessageChange.Cancel(TextDigest.hex(id, name), interrupt));
            }

            @Override
            public MessagePause pauseMessages(MessageSelector messages) {
                resumeMessages(messages);
                return addPause(messages, Long.MAX_VALUE, false);
            }

            @Override
            public MessagePause pauseMessages(MessageSelector messages, Duration duration) {
                resumeMessages(messages);
                return addPause(messages, StandaloneMessages.this.clock.millis() + duration.toMillis(), false);
            }

            @Override
            public boolean resumeMessages(MessageSelector messages) {
                boolean paused = messagePauses().stream().anyMatch((pause) -> pause.messages().equals(messages));
                StandaloneMessages.this.connected.get()
                    .forEach((other) -> other.pauses.removeIf((pause) -> pause.content().messages().equals(messages)));
                return paused;
            }

            @Override
            public List<MessagePause> messagePauses() {
                return currentPauses().list();
            }

        };
    }

    private MessagePause addPause(MessageSelector messages, long until, boolean postponed) {
        PauseSet.Stored pause = new PauseSet.Stored(UUID.randomUUID().toString(),
                new PauseSet.Content(messages, List.of(), "the test",
                        postponed ? PauseSet.Source.RECEIVER : PauseSet.Source.APPLICATION),
                this.clock.millis(), until);
        this.pauses.add(pause);
        return pause.toPause();
    }

    private PauseSet currentPauses() {
        return new PauseSet(this.connected.get()
            .stream()
            .flatMap((other) -> other.pauses.stream())
            .filter((pause) -> pause.until() > this.clock.millis())
            .toList());
    }

    private void add(MessageChange change) {
        if (!CurrentWork.addMessage(change, this)) {
            committed(List.of(change));
        }
    }

    @Override
    public @Nullable TransactionalStore database() {
        return null;
    }

    @Override
    public synchronized void committed(List<MessageChange> changes) {
        for (MessageChange change : changes) {
            switch (change) {
                case MessageChange.Send(StoredMessage message) -> {
                    cancelRunning(message.slot(), false);
                    this.begun.remove(message.slot());
                    this.stored.putLast(message.slot(), message);
                }
                case MessageChange.Cancel(String slot, boolean interrupt) -> {
                    cancelRunning(slot, interrupt);
                    this.begun.remove(slot);
                    this.stored.remove(slot);
                }
                case MessageChange.Begin(StoredMessage message, StoredMessage deadLetter) -> {
                    if (this.stored.remove(message.slot(), message)) {
                        this.begun.add(message.slot());
                    }
                    this.stored.putLast(deadLetter.slot(), deadLetter);
                }
                case MessageChange.Abandon(StoredMessage dead) -> this.stored.replace(dead.slot(), dead);
                case MessageChange.Require _ -> {
                    // Only a cluster erases messages.
                }
                case MessageChange.Restore(StoredMessage message) -> {
                    this.stored.remove(message.id());
                    if (this.begun.remove(message.slot())) {
                        this.stored.putFirst(message.slot(), message);
                    }
                }
                case MessageChange.Consume(StoredMessage message) -> {
                    this.running.remove(message.slot());
                    this.stored.remove(message.slot(), message);
                }
            }
        }
    }

    private void cancelRunning(String slot, boolean interrupt) {
        Optional.ofNullable(this.running.get(slot)).ifPresent((attempt) -> attempt.cancel(interrupt));
    }

    /** Return all messages in the order in which they are due. */
    public synchronized List<StoredMessage> all() {
        return this.stored.values().stream().sorted(Comparator.comparingLong(StoredMessage::readyAt)).toList();
    }

    /**
     * Return the next message for one of the receivers. Only the first of each sender and
     * receiver qualifies.
     * @param receivers the type of each receiver
     */
    public Optional<Due> next(Map<ChildKey, String> receivers) {
        PauseSet current = currentPauses();
        Set<List<Object>> pairs = new HashSet<>();
        return all().stream()
            .filter((message) -> message.status() == StoredMessage.Status.PENDING
                    && receivers.containsKey(message.receiver())
                    && pairs.add(List.of(message.sender(), message.receiver())))
            .map((message) -> {
                // A kit has no limits, so a type stands for its own.
                String type = Objects.requireNonNull(receivers.get(message.receiver()));
                return new Due(message, type,
                        Instant.ofEpochMilli(Math.max(current.endOf(type, type, MessageEncoder.groupKeyOf(message)),
                                this.retries.getOrDefault(message.id(), new Retry(0, message.readyAt())).at())));
            })
            .min(Comparator.comparing(Due::time));
    }

    /** A message, its receiver's type, and when it can be delivered. */
    public record Due(StoredMessage message, String type, Instant time) {
    }

    public List<MessageIncidentEvent> incidents() {
        return List.copyOf(this.incidents);
    }

    private void report(MessageIncidentEvent.Kind kind, StoredMessage message, int attempts, String cause) {
        this.incidents.add(new MessageIncidentEvent(kind, message.id(), message.receiver(), message.call().method(),
                attempts, cause));
    }

    /** Make one attempt to deliver a message, and wait for it. */
    public void deliver(Due due, StandaloneChildRunner receiver) {
        StoredMessage message = due.message();
        AtomicReference<@Nullable Cancellation> started = new AtomicReference<>();
        MessageAttempt.Outcome outcome = receiver.deliver(message, this, (attempt) -> {
            started.set(attempt);
            this.running.put(message.slot(), attempt);
        }).join();
        Cancellation cancellation = this.running.remove(message.slot());
        int failures = this.retries.getOrDefault(message.id(), new Retry(0, 0)).failures() + 1;
        MessagePostponedException postponed = outcome.postponement();
        if (Optional.ofNullable(started.get()).filter(Cancellation::isCanceled).isPresent()) {
            report(MessageIncidentEvent.Kind.CANCELED, message, failures,
                    "the message was canceled or replaced while it was running");
        }
        if (outcome.verdict() == MessageAttempt.Verdict.DONE || (cancellation != null && cancellation.isCanceled())) {
            // The receiver reports its commit to its own messages if it has sent any.
            committed(List.of(new MessageChange.Consume(message)));
        }
        else if (postponed != null) {
            long until = this.clock.millis() + DeliveryRules.delayOf(postponed).toMillis();
            this.retries.put(message.id(), new Retry(failures - 1, until));
            Optional.ofNullable(MessagePauses.selectorOf(message, due.type(), null, postponed.extent()))
                .ifPresent((messages) -> addPause(messages, until, true));
        }
        else if (outcome.verdict() == MessageAttempt.Verdict.REFUSED
                || failures == MessageSettings.DEFAULT.maxAttempts()) {
            committed(DeliveryRules.bury(message, outcome.cause(), this.clock.millis()));
            report((message.compensation() != null) ? MessageIncidentEvent.Kind.COMPENSATED
                    : MessageIncidentEvent.Kind.DEAD_LETTER, message, failures, outcome.cause());
        }
        else {
            this.retries.put(message.id(),
                    new Retry(failures, this.clock.millis() + AlarmTimer.RETRIES.delay(failures).toMillis()));
        }
    }

}
