package io.processhub.benchmarks.peers;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.StreamSupport;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Journal;
import org.apache.pekko.actor.AbstractActor;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.Props;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.ClusterSharding;
import org.apache.pekko.cluster.sharding.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.ShardRegion;
import org.apache.pekko.pattern.Patterns;

/**
 * An Apache Pekko node that runs each child as a remembered entity in Cluster Sharding.
 */
public final class PekkoMember {

    private static final Journal JOURNAL = new Journal();

    private static final int SEEDS = 3;

    private static final int SHARDS = 40;

    private static final long POLL_NANOS = 1_000_000;

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(10);

    private PekkoMember() {
    }

    /**
     * Start a node. The arguments are the cluster name, its first port and the node's
     * number.
     */
    public static void main(String[] args) throws IOException {
        Console console = new Console();
        ActorSystem system = ActorSystem.create(args[0], settings(args[0], Integer.parseInt(args[1]), args[2]));
        Cluster cluster = Cluster.get(system);
        cluster.subscribe(system.actorOf(Props.create(JoinRecorder.class, JoinRecorder::new)),
                ClusterEvent.MemberUp.class);
        CompletableFuture<Boolean> joined = new CompletableFuture<>();
        cluster.registerOnMemberUp(() -> {
            JOURNAL.membersChanged();
            joined.complete(true);
        });
        ActorRef region = ClusterSharding.get(system)
            .start("child", Props.create(Child.class, Child::new),
                    ClusterShardingSettings.create(system).withRememberEntities(true), new Names());
        // Other nodes may see this node as up before it has recorded its own join.
        joined.join();
        console.on("id", (_) -> args[2])
            .on("members", (words) -> awaitMembers(cluster, Integer.parseInt(words.getFirst())))
            .on("start", (words) -> start(region, Integer.parseInt(words.get(1))))
            .on("leave", (_) -> Journal.now() + " " + left(system))
            .serve(JOURNAL, (child) -> Patterns.ask(region, child, ASK_TIMEOUT).toCompletableFuture().join());
    }

    /**
     * Configure Pekko as its documentation recommends for small clusters, with the new
     * rebalancing algorithm and dead members removed after seven seconds. Nothing is
     * persisted to disk.
     */
    static Config settings(String cluster, int port, String number) {
        String seeds = IntStream.range(port, port + SEEDS)
            .mapToObj((seed) -> "\"pekko://" + cluster + "@127.0.0.1:" + seed + "\"")
            .collect(Collectors.joining(", "));
        return ConfigFactory.parseString("""
                pekko {
                  loglevel = WARNING
                  actor.provider = cluster
                  remote.artery.canonical { hostname = "127.0.0.1", port = %d }
                  cluster {
                    seed-nodes = [%s]
                    downing-provider-class = "org.apache.pekko.cluster.sbr.SplitBrainResolverProvider"
                    split-brain-resolver.stable-after = 7s
                    sharding {
                      distributed-data.durable.keys = []
                      least-shard-allocation-strategy { rebalance-absolute-limit = 20, rebalance-relative-limit = 1.0 }
                      rebalance-interval = 1s
                    }
                  }
                }
                """.formatted(port + Integer.parseInt(number), seeds)).withFallback(ConfigFactory.load());
    }

    /** Wait until at least the given number of members is up. */
    static long awaitMembers(Cluster cluster, int count) {
        while (up(cluster) < count) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return Journal.now();
    }

    private static long up(Cluster cluster) {
        return StreamSupport.stream(cluster.state().getMembers().spliterator(), false)
            .filter((member) -> member.status().equals(MemberStatus.up()))
            .count();
    }

    /** Start the entities by sending each a message. */
    private static String start(ActorRef region, int count) {
        long began = Journal.now();
        IntStream.range(0, count).forEach((i) -> region.tell("c" + i, ActorRef.noSender()));
        return began + " " + Journal.now();
    }

    private static long left(ActorSystem system) {
        CoordinatedShutdown.get(system).runAll(CoordinatedShutdown.unknownReason()).toCompletableFuture().join();
        return Journal.now();
    }

    /** Uses the message itself as the entity ID. */
    private static final class Names extends ShardRegion.HashCodeMessageExtractor {

        Names() {
            super(SHARDS);
        }

        @Override
        public String entityId(Object message) {
            return message.toString();
        }

    }

    /** An entity that only records its start and stop, and echoes messages. */
    private static final class Child extends AbstractActor {

        @Override
        public void preStart() {
            JOURNAL.begun(self().path().name());
        }

        @Override
        public void postStop() {
            JOURNAL.ended(self().path().name());
        }

        @Override
        public Receive createReceive() {
            return receiveBuilder().match(String.class, (text) -> sender().tell(text, self())).build();
        }

    }

    /** Shards can begin to move before a new node has learned that it is up. */
    private static final class JoinRecorder extends AbstractActor {

        @Override
        public Receive createReceive() {
            return receiveBuilder().match(ClusterEvent.MemberUp.class, (up) -> JOURNAL.membersChanged()).build();
        }

    }

}
