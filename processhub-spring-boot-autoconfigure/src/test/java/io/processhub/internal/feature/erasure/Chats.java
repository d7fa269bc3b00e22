package io.processhub.internal.feature.erasure;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.AlarmListener;
import io.processhub.CallOptions;
import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.Concurrent;
import io.processhub.ErasureSelector;
import io.processhub.HubEntity;
import io.processhub.HubMessage;
import io.processhub.MessagePostponedException;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestApplications;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.transaction.support.TransactionTemplate;

/** An application whose tenants have chats and drafts, and share a provider. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
@Import({ Chats.ChatEntity.class, Chats.DraftEntity.class, Chats.ProviderEntity.class, Chats.ArchiveEntity.class })
public class Chats {

    /** It has the wildcards of SQL, which must not match other tenants. */
    static final String TENANT = "ac_me%/";

    static final String MARKER = "top-secret";

    static final Queue<String> created = new ConcurrentLinkedQueue<>();

    static final Semaphore slowWork = new Semaphore(0);

    /** Run a member that erases the tenant when it receives any input. */
    public static void main(String[] args) throws IOException {
        ProcessHubTemplate hub = SpringApplication.run(Chats.class, args).getBean(ProcessHubTemplate.class);
        if (System.in.read() >= 0) {
            hub.erase(ErasureSelector.ofPrefix(TENANT)).join();
        }
    }

    static Chat chat(ProcessHubTemplate hub, String id) {
        return hub.entity(Chat.class, id,
                CallOptions.idempotent(UUID.randomUUID().toString()).withTimeout(TestApplications.LONG));
    }

    /** Return the rows of the hub's tables that have the tenant's name or text. */
    static List<String> traces(JdbcTemplate jdbc) {
        return traces(jdbc, "ENTITY");
    }

    /** Return the traces, except for the empty rows that readers insert. */
    static List<String> storedData(JdbcTemplate jdbc) {
        return traces(jdbc, "ENTITY where content is not null or alarm_at is not null or child_key like '@keys/%'");
    }

    private static List<String> traces(JdbcTemplate jdbc, String entities) {
        return Stream.of(entities, "KEY", "MESSAGE", "CHILD", "STATE")
            .flatMap((table) -> jdbc.queryForList("select * from PROCESSHUB_" + table).stream())
            .map((row) -> row.values()
                .stream()
                .map((value) -> (value instanceof byte[] bytes) ? new String(bytes, StandardCharsets.UTF_8)
                        : String.valueOf(value))
                .collect(Collectors.joining(" ")))
            .filter((row) -> row.contains(TENANT) || row.contains(MARKER))
            .toList();
    }

    public record Text(String value, int writes) {

        static final Text NONE = new Text("", 0);

    }

    public interface Chat {

        /** Store a text, and set an alarm. */
        Text write(String text);

        Text read();

        /** Delete this chat, which leaves the reply with its idempotency key. */
        String close(String text);

        void fail(String text);

        void failLater(String text);

        void postpone(String text);

        void ask(String text, long delayMillis);

    }

    public interface Draft {

        Text read();

        void write(String text);

    }

    public interface Provider {

        void answer(String chat, String text);

        /** Send the same message again, forever. */
        void poll(String group);

    }

    public interface Archive {

        /** Commit a part of the work, wait, and then write to the chat. */
        void store(String chat, String text);

    }

    @HubEntity(value = "chat", idleTimeout = "1000h")
    static class ChatEntity implements Chat, AlarmListener {

        private final State<Text> state;

        private final ChildContext<Void> child;

        private final ObjectProvider<ProcessHubTemplate> hub;

        ChatEntity(State<Text> state, ChildContext<Void> child, ObjectProvider<ProcessHubTemplate> hub) {
            this.state = state;
            this.child = child;
            this.hub = hub;
            created.add(child.entityId());
        }

        @Override
        public Text write(String text) {
            this.state.set(new Text(text, this.state.orElse(Text.NONE).writes() + 1));
            this.child.setAlarm(Instant.parse("2200-01-01T00:00:00Z"));
            return this.state.get();
        }

        @Override
        public Text read() {
            return this.state.orElse(Text.NONE);
        }

        @Override
        public String close(String text) {
            this.hub.getObject().deleteEntity(Chat.class, this.child.entityId()).join();
            return text;
        }

        @Override
        public void fail(String text) {
            throw new IllegalStateException(text);
        }

        @Override
        public void failLater(String text) {
            this.hub.getObject().send(Chat.class, this.child.entityId(), (chat) -> chat.fail(text));
        }

        @Override
        public void postpone(String text) {
            throw new MessagePostponedException(Duration.ofDays(1), MessagePostponedException.Extent.GROUP);
        }

        @Override
        public void ask(String text, long delayMillis) {
            String id = this.child.entityId();
            this.hub.getObject()
                .send(HubMessage.toEntity(Provider.class, "shared", (provider) -> provider.answer(id, text))
                    .named(id)
                    .after(Duration.ofMillis(delayMillis)));
        }

        @Override
        public void onAlarm() {
        }

    }

    /** Its callbacks put it on the list of its range. */
    @HubEntity(value = "draft", idleTimeout = "1000h", durable = false)
    static class DraftEntity implements Draft, ChildLifecycle {

        private final State<Text> state;

        DraftEntity(State<Text> state) {
            this.state = state;
        }

        @Override
        public Text read() {
            return this.state.orElse(Text.NONE);
        }

        @Override
        public void write(String text) {
            this.state.set(new Text(text, 1));
        }

    }

    @HubEntity(value = "provider", idleTimeout = "1000h")
    static class ProviderEntity implements Provider {

        private final State<Text> state;

        private final ObjectProvider<ProcessHubTemplate> hub;

        ProviderEntity(State<Text> state, ObjectProvider<ProcessHubTemplate> hub) {
            this.state = state;
            this.hub = hub;
        }

        @Override
        public void poll(String group) {
            this.hub.getObject()
                .send(HubMessage.toEntity(Provider.class, "polling", (next) -> next.poll(group)).inGroup(group));
        }

        @Override
        public void answer(String chat, String text) {
            if (chat.endsWith("slow")) {
                slowWork.acquireUninterruptibly();
            }
            this.state.set(new Text("", this.state.orElse(Text.NONE).writes() + 1));
            this.hub.getObject().send(Chat.class, chat, (receiver) -> receiver.write(text));
        }

    }

    @HubEntity(value = "archive", idleTimeout = "1000h")
    @Concurrent
    static class ArchiveEntity implements Archive {

        private final TransactionTemplate transactions;

        private final JdbcTemplate jdbc;

        private final ObjectProvider<ProcessHubTemplate> hub;

        ArchiveEntity(TransactionTemplate transactions, JdbcTemplate jdbc, ObjectProvider<ProcessHubTemplate> hub) {
            this.transactions = transactions;
            this.jdbc = jdbc;
            this.hub = hub;
        }

        @Override
        public void store(String chat, String text) {
            this.transactions.executeWithoutResult((_) -> this.jdbc.update("insert into ledger values ('archive', 1)"));
            slowWork.acquireUninterruptibly();
            this.hub.getObject()
                .send(HubMessage.toEntity(Chat.class, chat, (receiver) -> receiver.write(text)).inGroup(TENANT));
        }

    }

}
