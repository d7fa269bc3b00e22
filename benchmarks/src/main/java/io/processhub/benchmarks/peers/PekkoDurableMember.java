package io.processhub.benchmarks.peers;

import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.processhub.benchmarks.member.Console;
import io.processhub.benchmarks.member.Deposits;
import io.processhub.benchmarks.member.Journal;
import io.processhub.benchmarks.member.Population;
import io.processhub.benchmarks.member.Wallet;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.sharding.typed.ClusterShardingSettings;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.state.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.state.javadsl.DurableStateBehavior;
import org.apache.pekko.persistence.typed.state.javadsl.SignalHandler;
import org.slf4j.LoggerFactory;

/**
 * An Apache Pekko node that runs each wallet as a sharded entity with durable state in
 * PostgreSQL.
 */
public final class PekkoDurableMember {

    /** The class path location of the script that creates Pekko's tables. */
    public static final String SCHEMA = "schema/postgres/postgres-create-schema.sql";

    private static final Journal JOURNAL = new Journal();

    private static final Duration ASK_TIMEOUT = Duration.ofSeconds(30);

    /** Marks the types that Jackson serializes. */
    public interface Serialized {

    }

    /** The only command of a wallet. */
    public record Deposit(long cents, ActorRef<Balance> replyTo) implements Serialized {
    }

    /** The state of a wallet, and the reply to a deposit. */
    public record Balance(long cents) implements Serialized {
    }

    private PekkoDurableMember() {
    }

    /**
     * Start a node. The arguments are those of {@link PekkoMember}, followed by the JDBC
     * URL.
     */
    public static void main(String[] args) throws IOException {
        Console console = new Console();
        // Without a configuration, Logback would log every SQL statement.
        ((Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME)).setLevel(Level.WARN);
        ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), args[0],
                settings(args[3]).withFallback(PekkoMember.settings(args[0], Integer.parseInt(args[1]), args[2])));
        ClusterSharding sharding = ClusterSharding.get(system);
        ClusterShardingSettings defaults = ClusterShardingSettings.create(system);
        Map<String, EntityTypeKey<Deposit>> types = Map.of(Deposits.ACTIVE,
                register(sharding, Deposits.ACTIVE, defaults.withNoPassivationStrategy()), Deposits.PASSIVATING,
                register(sharding, Deposits.PASSIVATING, defaults));
        BiFunction<String, String, Wallet> wallets = (type,
                id) -> (cents) -> sharding.entityRefFor(Objects.requireNonNull(types.get(type)), id)
                    .<Balance>ask((replyTo) -> new Deposit(cents, replyTo), ASK_TIMEOUT)
                    .toCompletableFuture()
                    .join()
                    .cents();
        new Deposits(wallets).offer(console);
        new Population((id) -> wallets.apply(Deposits.ACTIVE, id).deposit(1)).offer(console);
        Cluster cluster = Cluster.get(Adapter.toClassic(system));
        console.on("id", (_) -> args[2])
            .on("members", (words) -> PekkoMember.awaitMembers(cluster, Integer.parseInt(words.getFirst())))
            .serve(JOURNAL);
    }

    private static EntityTypeKey<Deposit> register(ClusterSharding sharding, String type,
            ClusterShardingSettings settings) {
        EntityTypeKey<Deposit> key = EntityTypeKey.create(Deposit.class, type);
        sharding.init(Entity.of(key, (entity) -> new WalletEntity(type, entity.getEntityId())).withSettings(settings));
        return key;
    }

    /**
     * Configure the JDBC plugin with its default connection pool, and Jackson with CBOR,
     * as Pekko's documentation recommends. It also recommends ten shards per node.
     */
    private static Config settings(String url) {
        return ConfigFactory.parseString("""
                pekko {
                  actor.serialization-bindings { "%s" = jackson-cbor }
                  cluster.sharding {
                    number-of-shards = 40
                    passivation.default-idle-strategy.idle-entity.timeout = %ds
                  }
                  persistence.state.plugin = jdbc-durable-state-store
                }
                jdbc-durable-state-store.slick {
                  profile = "slick.jdbc.PostgresProfile$"
                  db { url = "%s", driver = org.postgresql.Driver }
                }
                """.formatted(Serialized.class.getName(), Deposits.IDLE_SECONDS, url));
    }

    /** Replies to each deposit once the new balance is stored. */
    private static final class WalletEntity extends DurableStateBehavior<Deposit, Balance> {

        private final boolean passivating;

        WalletEntity(String type, String id) {
            super(PersistenceId.of(type, id));
            Population.activated();
            this.passivating = type.equals(Deposits.PASSIVATING);
            if (this.passivating) {
                JOURNAL.begun(type);
            }
        }

        @Override
        public Balance emptyState() {
            return new Balance(0);
        }

        @Override
        public CommandHandler<Deposit, Balance> commandHandler() {
            return (balance, deposit) -> Effect().persist(new Balance(balance.cents() + deposit.cents()))
                .thenReply(deposit.replyTo(), (stored) -> stored);
        }

        @Override
        public SignalHandler<Balance> signalHandler() {
            return newSignalHandlerBuilder().onSignal(PostStop.instance(), (_) -> {
                if (this.passivating) {
                    JOURNAL.ended(Deposits.PASSIVATING);
                }
            }).build();
        }

    }

}
