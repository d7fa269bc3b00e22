package io.processhub.internal.execution.transaction;

import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;

import io.processhub.CallOptions;
import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.HubMessage;
import io.processhub.ProcessHubTemplate;
import io.processhub.StateLostEvent;
import io.processhub.internal.core.key.EntityKeys;
import io.processhub.support.FixedPlacement;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestClock;
import io.processhub.test.TestMember;
import org.jspecify.annotations.Nullable;

import org.springframework.context.PayloadApplicationEvent;
import org.springframework.jdbc.core.JdbcTemplate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Two members of {@link Accounts} on one database. */
public final class AccountCluster implements AutoCloseable {

    private final TestClock clock = new TestClock();

    private final ClusterTestKit kit;

    public AccountCluster(String url, String... properties) {
        this(url, List.of(Accounts.class), properties);
    }

    public AccountCluster(String url, List<Class<?>> sources, String... properties) {
        this.kit = TestApplications.kit(sources.toArray(Class<?>[]::new))
            .clock(this.clock)
            .properties("spring.datasource.url=" + url, "spring.datasource.hikari.maximum-pool-size=4",
                    "processhub.durability.store=jdbc", "processhub.durability.initialize-schema=always",
                    "processhub.durability.cluster-settle=100ms", "processhub.messages.max-attempts=3",
                    "processhub.messages.max-backlog=700")
            .properties(properties)
            .start(2);
        jdbc().execute(
                "create table if not exists ledger (child varchar(100), amount bigint, primary key (child, amount))");
    }

    /** Collect the loss reports of the current members. */
    public Queue<StateLostEvent> recordLosses() {
        Queue<StateLostEvent> losses = new ConcurrentLinkedQueue<>();
        this.kit.members().forEach((member) -> member.context().addApplicationListener((event) -> {
            if (event instanceof PayloadApplicationEvent<?> published
                    && published.getPayload() instanceof StateLostEvent loss) {
                losses.add(loss);
            }
        }));
        return losses;
    }

    public ClusterTestKit kit() {
        return this.kit;
    }

    public TestClock clock() {
        return this.clock;
    }

    public ProcessHubTemplate hub() {
        return this.kit.hub();
    }

    public <T> T bean(Class<T> type) {
        return this.kit.members().getFirst().bean(type);
    }

    public JdbcTemplate jdbc() {
        return bean(JdbcTemplate.class);
    }

    /** Advance the clock until a condition holds, so that retries fall due. */
    public void advanceUntil(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(100)).until(() -> {
            this.clock.advance(Duration.ofSeconds(1));
            return condition.call();
        });
    }

    public Handle create(String type) {
        return switch (type) {
            case "ordinary", "stateless" -> start(type, null);
            case "running" -> start(type, Accounts.script((_) -> {
            }));
            default -> new Handle(this, "@entity/" + type + "/" + FixedPlacement.id());
        };
    }

    public Handle start(String type, @Nullable String script) {
        String id = FixedPlacement.id();
        hub().start(ChildSpec.of(id, type, script)).join().orThrow();
        return new Handle(this, id);
    }

    @Override
    public void close() {
        this.kit.close();
    }

    /** One child. */
    public record Handle(AccountCluster cluster, String id) {

        public Accounts.Account call() {
            return with(CallOptions.defaults());
        }

        public Accounts.Account keyed(String key) {
            return with(CallOptions.idempotent(key));
        }

        private Accounts.Account with(CallOptions options) {
            return this.cluster.hub()
                .client(Accounts.Account.class, this.id, options.withTimeout(TestApplications.LONG));
        }

        public AdvisedAccounts.Api advised(CallOptions options) {
            return this.cluster.hub()
                .client(AdvisedAccounts.Api.class, this.id, options.withTimeout(TestApplications.LONG));
        }

        /** Return the status of each stored message to this child. */
        public List<String> inbox() {
            return this.cluster.jdbc()
                .queryForList("select status from PROCESSHUB_MESSAGE where receiver = ?", String.class, this.id);
        }

        public HubMessage message(Accounts.Script script) {
            return HubMessage.toChild(Accounts.Account.class, this.id,
                    (account) -> account.plain(Accounts.script(script)));
        }

        public List<Long> rows() {
            return this.cluster.jdbc()
                .queryForList("select amount from ledger where child = ? order by amount", Long.class, this.id);
        }

        /** Replace the instance with one that has only what is stored. */
        public void move() {
            call().amounts();
            List<TestMember> members = this.cluster.kit().members();
            TestMember holder = this.cluster.kit().awaitRunning(this.id);
            holder.hub().move(this.id, members.get(1 - members.indexOf(holder)).hub().localMember().id()).join();
        }

        public void delete() {
            this.cluster.hub()
                .deleteEntity(Accounts.Account.class, entityId(),
                        CallOptions.defaults().withEntityType(EntityKeys.type(ChildKey.of(this.id))))
                .join();
        }

        public String entityId() {
            return this.id.substring(this.id.lastIndexOf('/') + 1);
        }

        public void assertState(Long... amounts) {
            assertThat(call().amounts()).containsExactly(amounts);
            move();
            assertThat(call().amounts()).as("stored").containsExactly(amounts);
        }

        public void assertBooked(Long... amounts) {
            assertState(amounts);
            assertThat(rows()).containsExactly(amounts);
        }

        public void awaitState(Long... amounts) {
            await().untilAsserted(() -> assertThat(call().amounts()).containsExactly(amounts));
        }

    }

}
