package io.processhub.internal.execution.entity;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.internal.core.registry.RegistryView;
import io.processhub.internal.storage.store.HubStores;
import io.processhub.internal.storage.store.MessageStore.Due;
import io.processhub.internal.storage.store.StateQueries;
import io.processhub.internal.storage.store.TransactionalStore;
import io.processhub.internal.support.logging.EscapingLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Reports the types that have stored entities, messages or children, but that no member
 * defines, typically because a release has renamed them.
 */
public final class UndefinedTypes implements DueWork.Source {

    private static final Logger log = EscapingLogger.of(UndefinedTypes.class);

    /**
     * How long a search waits for further members after the types have changed, and how
     * often it is repeated while it finds something.
     */
    private static final Duration SOON = Duration.ofSeconds(30);

    private static final Duration SEARCH_INTERVAL = Duration.ofMinutes(10);

    private static final Duration WARNING_INTERVAL = Duration.ofDays(1);

    /** Messages without a receiver eventually become the oldest. */
    private static final int OLDEST_MESSAGES = 1000;

    private final HubStores stores;

    private final InstantSource clock;

    private final RegistryView records;

    private final Supplier<List<Member>> members;

    private final Predicate<String> undefined;

    private final Set<String> warned = new HashSet<>();

    private Set<String> defined = Set.of();

    private Instant nextSearch = Instant.MIN;

    private Instant nextWarning = Instant.MIN;

    private volatile List<String> found = List.of();

    /**
     * Create an instance.
     * @param members supplies the members, or none while some have not reported their
     * types
     * @param undefined whether it is certain that no member has a type
     */
    public UndefinedTypes(HubStores stores, InstantSource clock, RegistryView records, Supplier<List<Member>> members,
            Predicate<String> undefined) {
        this.stores = stores;
        this.clock = clock;
        this.records = records;
        this.members = members;
        this.undefined = undefined;
    }

    /** Describe the types and the remedy, or return {@code null} if there are none. */
    public @Nullable String problem() {
        List<String> types = this.found.stream().filter(this.undefined).toList();
        return types.isEmpty() ? null : "no member defines the types " + types
                + ", so their stored states are not used, and their alarms and messages wait. Restore each name in"
                + " @HubEntity or @HubProcess, or follow \"Renaming an entity type\" in the manual. If a type is"
                + " obsolete, delete its entity rows, discard its messages and stop its children.";
    }

    @Override
    public void idle() {
        this.defined = Set.of();
    }

    @Override
    public void poll() {
        Instant now = this.clock.instant();
        List<Member> present = this.members.get();
        Set<String> current = present.stream()
            .flatMap((member) -> member.application().types().stream())
            .collect(Collectors.toSet());
        if (current.isEmpty() || !current.equals(this.defined)) {
            this.defined = current;
            this.found = this.found.stream().filter((type) -> !current.contains(type)).toList();
            this.warned.removeAll(current);
            this.nextSearch = now.plus(SOON);
        }
        if (now.isBefore(this.nextSearch)) {
            return;
        }
        // A search that times out must not be repeated at once.
        this.nextSearch = now.plus(SOON);
        // A join or a lost quorum during the search must not erase the findings.
        this.found = search((type) -> present.stream().noneMatch((member) -> member.knows(type)));
        this.nextSearch = now.plus(this.found.isEmpty() ? SEARCH_INTERVAL : SOON);
        this.warned.retainAll(this.found);
        String problem = problem();
        if (problem != null && (this.warned.addAll(this.found) || now.isAfter(this.nextWarning))) {
            this.nextWarning = now.plus(WARNING_INTERVAL);
            log.warn("Stored data has no type: {}", problem);
        }
    }

    private List<String> search(Predicate<String> missing) {
        Set<String> types = new TreeSet<>();
        this.stores.all()
            .stream()
            .map(StateQueries::catalog)
            .flatMap(Stream::ofNullable)
            .forEach((catalog) -> types.addAll(catalog.findTypes(missing)));
        TransactionalStore database = this.stores.database();
        if (database != null) {
            database.messages()
                .findDue(Long.MAX_VALUE, Due.START, OLDEST_MESSAGES)
                .stream()
                .map(Due::receiver)
                .filter(EntityKeys::isEntity)
                .forEach((receiver) -> types.add(EntityKeys.type(receiver)));
        }
        // The hub manages its own children, such as ranges and schedules, by itself.
        this.records.forEach((row) -> {
            if (!row.isRemoved() && !row.spec().type().startsWith("@")) {
                types.add(row.spec().type());
            }
        });
        return types.stream().filter(missing).toList();
    }

}
