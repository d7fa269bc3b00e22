package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.CallOptions;
import io.processhub.ChildRecord;
import io.processhub.ChildSpec;
import io.processhub.Claim;
import io.processhub.ErasureSelector;
import io.processhub.HubMessage;
import io.processhub.Member;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.Role;
import io.processhub.generated.Application.Request;
import io.processhub.generated.Children.History;
import io.processhub.generated.Journal.Kind;
import io.processhub.generated.Plan.Access;
import io.processhub.generated.Plan.Behavior;
import io.processhub.generated.Plan.Setting;
import io.processhub.support.Outlasting;
import io.processhub.support.TestApplications;
import tools.jackson.databind.json.JsonMapper;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * One use of a feature, with the checks that are specific to it. A {@link Client} repeats
 * it throughout the run, and {@link Audit} checks what applies to all work.
 */
enum Feature {

    CALLS((client, target) -> {
        Work work = client.work();
        client.callOnce(work, (hub, _) -> target.call(hub).perform(work));
    }),

    CALLS_IN_TRANSACTIONS((client, target) -> {
        Work work = client.work();
        client.callOnce(work, (hub, member) -> member.inTransaction((_) -> target.call(hub).perform(work)));
    }),

    KEYS((client, target) -> {
        Work work = client.work();
        Request call = (hub, _) -> target.call(hub, work.id()).perform(work);
        String reply = client.retry(call);
        client.assertCommitted(work);
        assertThat(client.retry(call)).as("the reply to the repeated key %s", work.id()).isEqualTo(reply);
    }),

    FUTURES((client, shared) -> {
        // A thread waits for the state of its child only up to the save timeout.
        Target target = (client.plan().has(Setting.LONG_WAITS) || client.plan().isSlow()) ? shared.sibling("futures")
                : shared;
        Work work = client.work();
        client.callOnce(work, (hub, _) -> target.call(hub).performLater(work).thenApply((_) -> "").join());
    }),

    RUN_METHODS((client, _) -> runJob(client, "job")),

    CALLBACKS((client, _) -> runJob(client, "listener")),

    /**
     * Each call meets a move of the active role. The audit shows that the child's state
     * keeps the work of all rounds.
     */
    REPLICAS((client, target) -> {
        Work work = client.work();
        String id = "replicated-" + target.id();
        int replicas = 3 - client.rounds() % 3;
        client.retry((hub, _) -> {
            ChildSpec spec = ChildSpec.of(id, "replicated", null).replicas(replicas);
            hub.startIfAbsent(spec).join();
            hub.update(spec).join().orThrow();
            return "";
        });
        client.retry(Client.run((hub) -> {
            CompletableFuture<?> move = moveRole(hub, id);
            hub.client(Children.ReplicatedApi.class, id,
                    CallOptions.idempotent(work.id()).withTimeout(TestApplications.LONG))
                .perform(work);
            move.join();
        }));
        client.assertCommitted(work);
        if (client.rounds() % 2 == 1) {
            declarePause(client, id, replicas, true);
            client.await(id + " has ended on all members", () -> Boolean.parseBoolean(
                    client.retry((hub, _) -> hub.find(id).filter((row) -> row.claims().isEmpty()).isPresent())));
            declarePause(client, id, replicas, false);
        }
        // A member with an older application version takes no replicas.
        boolean fewer = client.plan().has(Setting.VERSIONS);
        client.await(id + " has " + replicas + " replicas, of which one is active",
                () -> Boolean.parseBoolean(client.retry((hub, _) -> {
                    List<Claim> claims = hub.find(id).map(ChildRecord::claims).orElse(List.of());
                    long expected = Math.min(replicas, hub.members().stream().filter(Member::isUp).count());
                    return (fewer ? claims.size() <= expected : claims.size() == expected)
                            && claims.stream().filter((claim) -> claim.role() == Role.ACTIVE).count() == 1;
                })));
    }),

    ALARMS((client, target) -> {
        Work work = client.work();
        Instant due = Instant.now().plusMillis(client.random(1500));
        client.retry(Client.run((hub) -> target.call(hub, work.id()).setAlarm(due, work)));
        client.awaitCommit(work, due);
    }),

    SCHEDULES((client, target) -> {
        Work work = client.work();
        client.audit().expectWithoutState(work);
        client.journal().add(Kind.QUEUED, target.type(), JsonMapper.shared().writeValueAsString(work));
        client.await(work.id() + " begins", () -> !client.journal().find(Kind.BEGAN, work.id()).isEmpty());
        if (!client.plan().isDisruptive() && work.behavior() != Behavior.THROWING) {
            client.await(work.id() + " ends", () -> !client.journal().find(Kind.RETURNED, work.id()).isEmpty());
            if (work.access() != Access.NO_TRANSACTION) {
                client.awaitCommit(work, Instant.EPOCH);
            }
        }
    }),

    WATCHES((client, target) -> {
        Work work = client.work();
        client.onLastingMember((hub, member) -> {
            member.watches.put(work.id(), target.stored(hub)
                .watch(target.id(),
                        (state) -> member.journal.add(Kind.WATCHED, work.id(), state.orElse(History.NONE).done())));
            return "";
        });
        client.retry((hub, _) -> target.call(hub, work.id()).perform(work));
        client.await("the watch receives " + work.id(),
                () -> client.journal()
                    .find(Kind.WATCHED, work.id())
                    .stream()
                    .anyMatch((state) -> state.detail().contains(work.id())));
        client.onLastingMember((_, member) -> {
            member.watches.remove(work.id()).close();
            return "";
        });
        client.audit().assertWatchedStoredStates(work.id(), target);
    }),

    DELETIONS((client, shared) -> {
        Target target = shared.sibling("deleted");
        Work work = client.work();
        assertThat(client.retry((hub, _) -> target.call(hub, work.id()).perform(work)))
            .as("the position of %s in a new entity", work.id())
            .isEqualTo("1");
        client.assertCommitted(work);
        client.audit().expectWithoutState(work);
        client.retry(Client.run(target::delete));
        assertThat(client.retry((hub, _) -> target.stored(hub).find(target.id()))).isEqualTo("Optional.empty");
    }),

    /** The audit shows that the entities with similar IDs lose nothing. */
    ERASURES((client, shared) -> {
        Work work = client.work();
        if (client.random(3) == 0) {
            String group = "erased-" + work.id();
            client.request((hub, _) -> hub.send(shared.message(work).inGroup(group)));
            client.await(work + " begins", () -> !client.journal().find(Kind.BEGAN, work.id()).isEmpty());
            client.erase((hub) -> hub.erase(ErasureSelector.ofGroup(group)).join(), group);
            if (!client.plan().isDisruptive()) {
                assertThat(client.journal().find(Kind.RETURNED, work.id()).size()
                        + client.journal().find(Kind.THREW, work.id()).size())
                    .as("the ended attempts of the erased %s", work)
                    .isEqualTo(client.journal().find(Kind.BEGAN, work.id()).size());
            }
            return;
        }
        Work delayed = client.work();
        Target target = shared.sibling("erased-" + work.id());
        boolean byPrefix = client.random(2) == 0;
        client.audit().expectWithoutState(work);
        client.audit().expectCommits(delayed, 0);
        client.retry((hub, _) -> target.call(hub, work.id()).perform(work));
        client.retry((hub, _) -> hub.send(target.message(delayed).named("erased").after(Duration.ofDays(1))));
        client.erase(
                (hub) -> hub
                    .erase(byPrefix ? ErasureSelector.ofPrefix(target.type(), target.id())
                            : ErasureSelector.ofEntity(target.type(), target.id()))
                    .join(),
                target.id());
        assertThat(client.retry((hub, _) -> target.stored(hub).find(target.id()))).isEqualTo("Optional.empty");
    }),

    /** A state keeps the field of a newer version of the application. */
    UNKNOWN_FIELDS((client, shared) -> {
        List<Work> works = List.of(client.work(), client.work());
        Target target = shared.sibling("newer-" + works.getFirst().id());
        client.audit().store(target, "{\"done\":[],\"touches\":0,\"alarm\":null,\"added\":30}");
        client.retry((hub, _) -> target.call(hub, works.getFirst().id()).perform(works.getFirst()));
        client.request((hub, _) -> hub.send(target.message(works.getLast())));
        client.awaitCommitsInOrder(works, target);
        assertThat(client.audit().storedJson(target)).contains("\"added\":30");
    }),

    /** Only the rows show a commit here, because the state is deleted at any time. */
    MESSAGES_DURING_DELETIONS((client, shared) -> {
        Target target = shared.sibling("recreated");
        Work work = client.work();
        client.audit().expectWithoutState(work);
        client.retry(Client
            .run((hub) -> target.sibling("sender").call(hub, work.id()).forward(target.id(), List.of(work), null)));
        Thread.sleep(client.random(2) * client.random(100));
        client.retry(Client.run(target::delete));
        client.await(work + " is delivered", () -> !client.journal().find(Kind.RETURNED, work.id()).isEmpty()
                && !client.audit().hasPendingMessages("%/" + target.id()));
        client.audit().expectCommits(work, 1);
        client.retry(Client.run(target::delete));
    }),

    MESSAGES((client, target) -> {
        List<Work> works = List.of(client.work(), client.work());
        client.request(Client.run((hub) -> works.forEach((work) -> hub.send(target.message(work)))));
        client.awaitCommitsInOrder(works, target);
    }),

    MESSAGES_IN_TRANSACTIONS((client, target) -> {
        Work rolledBack = client.work();
        Work work = client.work();
        Duration open = Duration.ofMillis(client.random(1500));
        client.audit().expectCommits(rolledBack, 0);
        client.request((hub, member) -> member.inTransaction((status) -> {
            status.setRollbackOnly();
            return hub.send(target.message(rolledBack));
        }));
        client.request((hub, member) -> member.inTransaction((_) -> {
            hub.send(target.message(work));
            // The messages of other senders overtake this one.
            Worker.waitIf(true, open);
            return "";
        }));
        client.awaitCommit(work, Instant.EPOCH);
    }),

    MESSAGES_OF_CHILDREN((client, target) -> {
        List<Work> works = List.of(client.work(), client.work());
        String name = (client.random(2) == 0) ? "first" : null;
        client.retry(Client
            .run((hub) -> target.sibling("sender").call(hub, works.getFirst().id()).forward(target.id(), works, name)));
        client.awaitCommitsInOrder(works, target);
    }),

    DELAYED_MESSAGES((client, target) -> {
        Work work = client.work();
        Instant due = Instant.now().plusMillis(client.random(1500));
        client.request((hub, _) -> hub.send(target.message(work).at(due)));
        client.awaitCommit(work, due);
    }),

    NAMED_MESSAGES((client, target) -> {
        List<Work> works = Stream.generate(client::work).limit(4).toList();
        for (Work work : works) {
            Thread.sleep(client.random(500));
            client.request((hub, _) -> hub.send(target.message(work).named("replaced")));
        }
        client.awaitCommit(works.getLast(), Instant.EPOCH);
    }),

    /** The receiver and other children replace each other's message. */
    NAMED_MESSAGES_OF_CHILDREN((client, target) -> {
        List<Work> works = Stream.generate(client::work).limit(4).toList();
        for (Work work : works) {
            Target sender = (client.random(2) == 0) ? target : target.sibling("sender");
            Thread.sleep(client.random(300));
            client.retry(Client.run((hub) -> sender.call(hub, work.id()).forward(target.id(), List.of(work), "own")));
        }
        client.awaitCommit(works.getLast(), Instant.EPOCH);
    }),

    CANCELED_MESSAGES((client, target) -> {
        Work work = client.work();
        Instant due = Instant.now().plusMillis(client.random(600));
        client.request((hub, _) -> hub.send(target.message(work).named("canceled").at(due)));
        Thread.sleep(client.random(900));
        client.request(Client.run((hub) -> hub.cancelMessage(target.api(), target.id(), "canceled")));
        if (Instant.now().isBefore(due)) {
            client.audit().expectCommits(work, 0);
        }
    }),

    COMPENSATED_MESSAGES((client, target) -> {
        Work refused = client.work();
        Work compensation = client.work();
        client.audit().expectCommits(refused, 0);
        client.request((hub, _) -> hub
            .send(HubMessage.toEntity(target.api(), target.id(), (account) -> account.refuse(refused))
                .onFailure(target.message(compensation))));
        client.awaitCommit(compensation, Instant.EPOCH);
    }),

    /** With this feature, a limit applies to all messages of the run. */
    LIMITED_MESSAGES((client, target) -> {
        List<Work> works = Stream.generate(client::work).limit(3).toList();
        List<Target> receivers = List.of(target, target.sibling("limited-1"), target.sibling("limited-2"));
        client.request(Client
            .run((hub) -> works.forEach((work) -> hub.send(receivers.get(works.indexOf(work)).message(work)))));
        works.forEach((work) -> client.awaitCommit(work, Instant.EPOCH));
    }),

    /** With this feature, each group has a limit of one message. */
    GROUPED_MESSAGES((client, target) -> {
        List<Work> works = Stream.generate(client::work).limit(3).toList();
        List<Integer> options = works.stream().map((_) -> (int) client.random(6)).toList();
        client.request(Client.run((hub) -> works.forEach((work) -> {
            int option = options.get(works.indexOf(work));
            hub.send(target.message(work)
                .inGroup("tenant-" + option % 2)
                .withPriority(HubMessage.Priority.values()[option % 3]));
        })));
        // Each group of a thread is a sender of its own.
        works.stream()
            .collect(Collectors.groupingBy((work) -> options.get(works.indexOf(work)) % 2))
            .values()
            .forEach((group) -> client.awaitCommitsInOrder(group, target));
    }),

    POSTPONED_MESSAGES((client, target) -> {
        Work work = client.work();
        long millis = client.random(1000);
        // A postponed limit delays all other work, so that is rare.
        int extent = (int) client.random((client.rounds() == 1) ? 3 : 2);
        client.request((hub,
                _) -> hub.send(HubMessage
                    .toEntity(target.api(), target.id(), (account) -> account.postpone(work, millis, extent))
                    .inGroup(target.id())));
        client.awaitCommit(work, Instant.EPOCH);
        client.awaitCommit(work,
                client.journal()
                    .find(Kind.POSTPONED, work.id())
                    .getFirst()
                    .time()
                    .plusMillis(client.plan().isDisruptive() ? 0 : millis));
    }),

    /** A pause ends by itself, or is resumed after one of its messages was discarded. */
    PAUSED_MESSAGES((client, target) -> {
        Work work = client.work();
        boolean resumed = client.random(2) == 0;
        Duration duration = resumed ? Duration.ofDays(1) : Duration.ofMillis(1500 + client.random(1000));
        Instant end = Instant.now().plus(duration);
        client.retry((hub, _) -> hub.pauseMessages(MessageSelector.ofGroup(work.id()), duration));
        try {
            Thread.sleep(1000);
            if (resumed) {
                Work discarded = client.work();
                client.request((hub, _) -> hub.send(target.message(discarded).inGroup(work.id())));
                client.retry((_, member) -> member.discard(work.id()));
                client.audit().expectCommits(discarded, 0);
            }
            client.request((hub, _) -> hub.send(target.message(work).inGroup(work.id())));
            Thread.sleep(client.random(700));
        }
        finally {
            if (resumed) {
                end = Instant.now();
                client.retry((hub, _) -> hub.resumeMessages(MessageSelector.ofGroup(work.id())));
            }
        }
        client.awaitCommit(work, end);
    }),

    /** The first attempt hangs until its timeout. */
    HANGING_MESSAGES((client, target) -> {
        Work work = new Work(client.work().id() + "hanging", Access.NO_TRANSACTION, Behavior.INSTANT, 0);
        client.audit().add(work);
        client.request((hub, _) -> hub.send(Children.HangingApi.class, target.id(), (hanging) -> hanging.hang(work)));
        client.awaitCommit(work, Instant.EPOCH);
    }),

    /** Every attempt returns after its timeout. Any two rounds include each way. */
    OUTLASTING_MESSAGES((client, target) -> {
        List<Work> works = new ArrayList<>();
        for (int i = client.rounds() % 2; i < Outlasting.values().length; i += 2) {
            Outlasting way = Outlasting.values()[i];
            Work work = new Work(client.work().id() + way, target.access(), Behavior.INSTANT, 0);
            works.add(work);
            client.audit().add(work);
            client.request((hub, _) -> hub.send(Children.OutlastingApi.class, target.id() + "-" + way,
                    (receiver) -> receiver.outlast(work, way)));
        }
        works.forEach((work) -> client.awaitCommit(work, Instant.EPOCH));
    }),

    /** A watcher follows a message that runs until it is canceled or interrupted. */
    CANCELED_RUNNING_MESSAGES((client, target) -> {
        Work work = new Work(client.work().id() + "streaming", Access.NO_TRANSACTION, Behavior.INSTANT, 0);
        // A move can end the attempt, and a member that stops can miss its end.
        boolean calm = client.plan().all(Event.class).stream().allMatch((event) -> event == Event.LONG_SNAPSHOT);
        boolean interrupt = Math.floorMod(client.plan().seed() + client.rounds(), 2) == 0;
        String end = (interrupt ? "CANCELED " : "COMPLETED ") + work.id();
        client.audit().add(work);
        client.onLastingMember((hub, member) -> {
            member.watches.put(work.id(), hub.watchProgress(Children.StreamingApi.class, target.id(), String.class,
                    new Children.ProgressRecorder(member.journal, work)));
            return "";
        });
        Supplier<List<String>> seen = () -> client.journal()
            .find(Kind.WATCHED, work.id())
            .stream()
            .map(Journal.Entry::detail)
            .toList();
        try {
            client.request((hub, _) -> hub.send(HubMessage
                .toEntity(Children.StreamingApi.class, target.id(), (receiver) -> receiver.stream(work, interrupt))
                .named("stream")));
            client.await(work + " shows its progress", () -> seen.get().contains("RUNNING " + work.id()));
            client.retry(Client
                .run((hub) -> hub.cancelMessage(Children.StreamingApi.class, target.id(), "stream", interrupt)));
            if (client.plan().has(Event.PARTITION) || client.plan().has(Event.PAUSE)) {
                // A second instance of the entity may have consumed the message.
                client.journal().add(Kind.RELEASED, work.id(), "");
            }
            client.await("the watcher learns the end of " + work,
                    () -> calm ? seen.get().contains(end) : !seen.get().getLast().startsWith("RUNNING"));
            if (calm) {
                client.audit().expectCommits(work, interrupt ? 0 : 1);
            }
        }
        finally {
            // A send that has failed may still commit.
            client.journal().add(Kind.RELEASED, work.id(), "");
            client.onLastingMember((_, member) -> {
                member.watches.remove(work.id()).close();
                return "";
            });
        }
    }),

    /** The sender's next message waits for one that is postponed after a commit. */
    POSTPONED_AFTER_COMMITS((client, target) -> {
        Work work = new Work(client.work().id() + "postponed", Access.NO_TRANSACTION, Behavior.INSTANT, 0);
        Work next = client.work();
        long millis = client.random(1000);
        boolean named = client.random(2) == 0;
        client.audit().add(work);
        client.request(Client.run((hub) -> {
            HubMessage message = HubMessage.toEntity(target.api(), target.id(),
                    (account) -> account.commitAndPostpone(work, millis));
            hub.send(named ? message.named(work.id()) : message);
            hub.send(target.message(next));
        }));
        client.awaitCommitsInOrder(List.of(work, next), target);
    }),

    /**
     * The first instance hangs until its heartbeat timeout. The next does the work, and
     * must then be left alone for longer than that timeout.
     */
    HEARTBEATS((client, target) -> {
        Work work = new Work(client.work().id() + "silent", target.access(), Behavior.INSTANT, 0);
        int replicas = 1 + client.rounds() % 2;
        client.audit().add(work);
        client.audit().expectWithoutState(work);
        client.retry(
                (hub, _) -> hub.startIfAbsent(ChildSpec.of(work.id(), "connection", work).replicas(replicas)).join());
        client.awaitCommit(work, Instant.EPOCH);
        Thread.sleep(client.plan().heartbeatTimeout().plusSeconds(1));
        if (!client.plan().isDisruptive()) {
            assertThat(client.journal().find(Kind.DISTURBED, "event")).as("restarts of %s", work)
                .filteredOn((event) -> event.detail().contains(work.id()))
                .hasSizeLessThan(2);
        }
        client.retry((hub, _) -> hub.stopIfPresent(work.id()).thenApply((_) -> "").join());
    });

    static final int MESSAGE_LIMIT = 2;

    interface Script {

        void run(Client client, Target target) throws InterruptedException;

    }

    final Script script;

    Feature(Script script) {
        this.script = script;
    }

    /** Return how many turns of its entity a round can queue at once, without retries. */
    int turns() {
        return switch (this) {
            case GROUPED_MESSAGES, POSTPONED_AFTER_COMMITS -> 3;
            case MESSAGES, MESSAGES_OF_CHILDREN, NAMED_MESSAGES, NAMED_MESSAGES_OF_CHILDREN, COMPENSATED_MESSAGES,
                    POSTPONED_MESSAGES ->
                2;
            default -> 1;
        };
    }

    /** Move the role to a standby. Any event or changed number may reject the move. */
    private static CompletableFuture<?> moveRole(ProcessHubTemplate hub, String id) {
        return CompletableFuture.allOf(hub.find(id)
            .stream()
            .flatMap((row) -> row.claims().stream())
            .filter((claim) -> claim.role() == Role.PASSIVE)
            .limit(1)
            .map((standby) -> hub.move(id, standby.member())
                .exceptionally((_) -> null)
                .completeOnTimeout(null, 5, TimeUnit.SECONDS))
            .toArray(CompletableFuture[]::new));
    }

    private static void declarePause(Client client, String id, int replicas, boolean paused) {
        client.retry(Client.run((hub) -> {
            hub.update(ChildSpec.of(id, "replicated", null).replicas(replicas).paused(paused)).join().orThrow();
        }));
    }

    private static void runJob(Client client, String type) {
        Work work = client.work();
        client.request((hub, _) -> hub.startIfAbsent(ChildSpec.of(work.id(), type, work)).join());
        client.awaitCommit(work, Instant.EPOCH);
        client.audit().expectWithoutState(work);
        client.retry((hub, _) -> hub.stopIfPresent(work.id()).thenApply((_) -> "").join());
        // A fault can defer the deletion, and the other side of a partition may not know
        // the child.
        if (!client.plan().isDisruptive()) {
            client.await("the state of " + work + " is deleted",
                    () -> client.audit().read(Instant.now().minusMillis(100)).inStates(work) == 0);
        }
    }

}
