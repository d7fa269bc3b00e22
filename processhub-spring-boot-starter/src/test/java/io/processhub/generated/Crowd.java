package io.processhub.generated;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.Hook;
import io.processhub.HubMessage;
import io.processhub.MessageSelector;
import io.processhub.ProcessHubEvent;
import io.processhub.ProcessHubTemplate;
import io.processhub.generated.Journal.Entry;
import io.processhub.generated.Journal.Kind;
import io.processhub.generated.Plan.Sizes;

/**
 * A large number of something. It is set up before the {@link Delay delays} begin, and
 * its messages fall due together while the features run.
 */
enum Crowd {

    MANY_HOOKS(50, (client, works) -> {
        int hooks = works.size();
        Work work = works.getFirst();
        client.onLastingMember((_, member) -> {
            IntStream.range(0, hooks)
                .forEach((hook) -> member.hooks()
                    .register(Hook.of("hook-" + hook, ProcessHubEvent.RegistryInserted.class, (event) -> {
                        if (event.row().key().value().endsWith("/hooked")) {
                            member.journal.add(Kind.HOOKED, work.id(), hook);
                        }
                    })));
            return "";
        });
        Instant due = soon();
        client.request((hub, _) -> hub.send(message("hooked", work).at(due)));
        return () -> {
            client.awaitCommit(work, due);
            // A member that is cut off can miss the entity.
            client.await("all hooks run",
                    () -> client.plan().isDisruptive() || hooks == client.journal()
                        .find(Kind.HOOKED, work.id())
                        .stream()
                        .map(Entry::detail)
                        .distinct()
                        .count());
        };
    }),

    /** Each message waits for the pause of its own group. */
    MANY_PAUSES(120, (client, works) -> {
        Duration duration = Duration.ofSeconds(6);
        Instant end = Instant.now().plus(duration);
        client.request(Client
            .run((hub) -> works.forEach((work) -> hub.pauseMessages(MessageSelector.ofGroup(work.id()), duration))));
        // A pause applies within a second.
        Instant due = Instant.now().plusSeconds(1);
        client.request(Client.run((hub) -> works
            .forEach((work) -> hub.send(message("paused-" + works.indexOf(work), work).inGroup(work.id()).at(due)))));
        return () -> client.awaitCommitsSteadily(works, end);
    }),

    /** These receivers have a limit, so that the groups take turns. */
    MANY_GROUPS(40, (client, works) -> {
        Instant due = soon();
        client.request(Client.run((hub) -> works.forEach((work) -> hub
            .send(HubMessage.toEntity(Children.GroupedApi.class, "r" + works.indexOf(work), (to) -> to.receive(work))
                .inGroup(work.id())
                .at(due)))));
        return () -> client.awaitCommitsSteadily(works, due);
    }),

    /** Each thread is a sender. A receiver needs round trips for each of its messages. */
    MANY_SENDERS(120, (client, works) -> {
        int receivers = client.plan().latency().isZero() ? 1 : works.size() / 2;
        Instant due = soon();
        client.request(Client.run((hub) -> sendAtOnce(hub,
                works.stream().map((work) -> message("shared-" + works.indexOf(work) % receivers, work).at(due)))));
        return () -> client.awaitCommitsSteadily(works, due);
    }),

    MANY_RECEIVERS(200, (client, works) -> {
        Instant due = soon();
        // One by one, the last would already be due on a busy machine, and need no poll.
        client.request(Client.run((hub) -> sendAtOnce(hub,
                works.stream().map((work) -> message("r" + works.indexOf(work), work).at(due)))));
        return () -> client.awaitCommitsSteadily(works, due);
    });

    /** This exceeds small sizes, with which each message can cost several queries. */
    private static final int COUNT_WITH_SMALL_SIZES = 10;

    interface Script {

        Runnable prepare(Client client, List<Work> works);

    }

    private final int count;

    private final Script script;

    Crowd(int count, Script script) {
        this.count = count;
        this.script = script;
    }

    /** Set the crowd up, and return what waits for it and checks it. */
    Runnable prepare(Client client) {
        boolean few = client.plan().has(Sizes.SMALL_SIZES) && !client.plan().latency().isZero();
        return this.script.prepare(client,
                Stream.generate(client::work).limit(few ? COUNT_WITH_SMALL_SIZES : this.count).toList());
    }

    /** Send each message from a thread of its own. */
    private static void sendAtOnce(ProcessHubTemplate hub, Stream<HubMessage> messages) {
        messages.map((message) -> CompletableFuture.runAsync(() -> hub.send(message), Thread::startVirtualThread))
            .toList()
            .forEach(CompletableFuture::join);
    }

    private static Instant soon() {
        return Instant.now().plusSeconds(3);
    }

    private static HubMessage message(String receiver, Work work) {
        return HubMessage.toEntity(Children.CrowdApi.class, receiver, (to) -> to.receive(work));
    }

}
