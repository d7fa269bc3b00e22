package io.processhub.internal.feature.range;

import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

import io.processhub.ChildContext;
import io.processhub.HubEntity;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;

import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;

/**
 * An application with entities that work only when they are called, and one that does
 * not.
 */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Notes.Note.class, Notes.Draft.class, Notes.Subscriber.class })
class Notes {

    /** The number of beans that have been created for each child ID. */
    static final Map<String, Integer> activations = new ConcurrentHashMap<>();

    /** What {@link Text#hold} waits for, by child ID. */
    static final Map<String, CompletableFuture<Boolean>> holds = new ConcurrentHashMap<>();

    static final Set<String> notified = ConcurrentHashMap.newKeySet();

    /** How many more times the constructor fails, by child ID. */
    static final Map<String, Integer> failures = new ConcurrentHashMap<>();

    /** What the constructor runs, by child ID. */
    static final Map<String, Runnable> constructors = new ConcurrentHashMap<>();

    record Notification() {
    }

    interface Text {

        int append(int characters);

        int length();

        long epoch();

        /**
         * Block until the test continues, whatever interrupts arrive, and then read
         * another note.
         */
        CompletableFuture<Integer> hold(String other);

    }

    interface NoteApi extends Text {

    }

    interface DraftApi extends Text {

    }

    interface SubscriberApi extends Text {

    }

    abstract static class Base implements Text {

        private final State<String> text;

        final ChildContext<Void> child;

        private final ProcessHubTemplate hub;

        Base(State<String> text, ChildContext<Void> child, ProcessHubTemplate hub) {
            this.text = text;
            this.child = child;
            this.hub = hub;
            activations.merge(child.key().value(), 1, Integer::sum);
            Optional.ofNullable(constructors.get(child.key().value())).ifPresent(Runnable::run);
            if (failures.computeIfPresent(child.key().value(), (_, left) -> (left > 0) ? left - 1 : null) != null) {
                throw new IllegalStateException("A dependency is unavailable");
            }
        }

        @Override
        public int append(int characters) {
            return this.text.update("", (before) -> before + "x".repeat(characters)).length();
        }

        @Override
        public int length() {
            return this.text.orElse("").length();
        }

        @Override
        public long epoch() {
            return this.child.epoch();
        }

        @Override
        public CompletableFuture<Integer> hold(String other) {
            holds.computeIfAbsent(this.child.key().value(), (_) -> new CompletableFuture<>()).join();
            return CompletableFuture
                .completedFuture(other.isEmpty() ? 0 : this.hub.entity(NoteApi.class, other).length());
        }

    }

    @HubEntity("note")
    static class Note extends Base implements NoteApi {

        Note(State<String> text, ChildContext<Void> child, ProcessHubTemplate hub) {
            super(text, child, hub);
        }

    }

    @HubEntity(value = "draft", durable = false)
    static class Draft extends Base implements DraftApi {

        Draft(State<String> text, ChildContext<Void> child, ProcessHubTemplate hub) {
            super(text, child, hub);
        }

    }

    @HubEntity(value = "subscriber", idleTimeout = "1h")
    static class Subscriber extends Base implements SubscriberApi {

        Subscriber(State<String> text, ChildContext<Void> child, ProcessHubTemplate hub) {
            super(text, child, hub);
        }

        @EventListener(Notification.class)
        void onNotification() {
            notified.add(this.child.key().value());
        }

    }

}
