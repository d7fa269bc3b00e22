package io.processhub.internal.test;

import java.lang.reflect.Proxy;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Function;

import io.processhub.ChildKey;
import io.processhub.Hub;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.entity.AlarmTimer;
import io.processhub.internal.json.ValueJson;
import io.processhub.internal.mailbox.MessageAttempt;
import io.processhub.internal.message.DeliveryRules;
import io.processhub.internal.message.MessageEncoder;
import io.processhub.internal.protocol.EntityKeys;
import io.processhub.internal.runtime.TextDigest;
import io.processhub.internal.state.MessageSettings;
import io.processhub.internal.store.MessageChange;
import io.processhub.internal.store.StoredMessage;
import io.processhub.internal.store.TransactionalStore;
import io.processhub.internal.transaction.MessageOutbox;
import io.processhub.internal.transaction.UnitOfWork;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the messages that one child of a test kit has sent, and delivers them on request.
 * Thread-safe.
 */
public final class StandaloneMessages implements MessageOutbox {

    private final SequencedMap<String, StoredMessage> stored = new LinkedHashMap<>();

    private final Map<String, Retry> retries = new ConcurrentHashMap<>();

    private final InstantSource clock;

    private record Retry(int failures, long at) {
    }

    public StandaloneMessages(InstantSource clock) {
        this.clock = clock;
    }

    /**
     * Return a template that supports only messages.
     * @param entityTypes returns the entity type that implements an interface
     */
    public ProcessHubTemplate template(ChildKey sender, ValueJson json, Function<Class<?>, String> entityTypes) {
        BiFunction<@Nullable Class<?>, String, ChildKey> keys = (api, id) -> (api != null)
                ? EntityKeys.of(entityTypes.apply(api), id) : ChildKey.of(id);
        MessageEncoder encoder = new MessageEncoder(json, MessageSettings.DEFAULT.maxSize(),
                (target, _) -> keys.apply(target.entity() ? target.api() : null, target.id()),
                (receiver, name) -> TextDigest.hex(receiver.value(), name));
        return new ProcessHubTemplate(
                (Hub) Proxy.newProxyInstance(Hub.class.getClassLoader(), new Class<?>[] { Hub.class }, (_, _, _) -> {
                    throw new IllegalStateException(
                            "A ChildTestKit has no hub, and supports only send and cancelMessage. Pass a mock to with(), or use a ClusterTestKit.");
                })) {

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
                add(new MessageChange.Cancel(TextDigest.hex(id, name)));
            }

        };
    }

    private void add(MessageChange change) {
        if (!UnitOfWork.addToCurrent(change, this)) {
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
                case MessageChange.Send(StoredMessage message) -> this.stored.putLast(message.slot(), message);
                case MessageChange.Cancel(String slot) -> this.stored.remove(slot);
                case MessageChange.Consume(StoredMessage message) -> this.stored.remove(message.slot(), message);
            }
        }
    }

    /** Return all messages in the order in which they are due. */
    public synchronized List<StoredMessage> all() {
        return this.stored.values().stream().sorted(Comparator.comparingLong(StoredMessage::readyAt)).toList();
    }

    /**
     * Return the next message for one of the receivers. Only the first of each sender and
     * receiver qualifies.
     */
    public Optional<StoredMessage> next(Set<ChildKey> receivers) {
        Set<List<Object>> pairs = new HashSet<>();
        return all().stream()
            .filter((message) -> message.status() == StoredMessage.Status.PENDING
                    && receivers.contains(message.receiver())
                    && pairs.add(List.of(message.sender(), message.receiver())))
            .min(Comparator.comparing(this::timeOf));
    }

    public Instant timeOf(StoredMessage message) {
        return Instant.ofEpochMilli(this.retries.getOrDefault(message.id(), new Retry(0, message.readyAt())).at());
    }

    /** Make one attempt to deliver a message, and wait for it. */
    public void deliver(StoredMessage message, StandaloneChildRunner receiver) {
        MessageAttempt.Outcome outcome = receiver.deliver(message, this).join();
        int failures = this.retries.getOrDefault(message.id(), new Retry(0, 0)).failures() + 1;
        if (outcome.verdict() == MessageAttempt.Verdict.DONE) {
            // The receiver reports its commit to its own messages if it has sent any.
            committed(List.of(new MessageChange.Consume(message)));
        }
        else if (outcome.verdict() == MessageAttempt.Verdict.REFUSED
                || failures == MessageSettings.DEFAULT.maxAttempts()) {
            committed(DeliveryRules.bury(message, outcome.cause(), this.clock.millis()));
        }
        else {
            this.retries.put(message.id(),
                    new Retry(failures, this.clock.millis() + AlarmTimer.RETRIES.delay(failures).toMillis()));
        }
    }

}
