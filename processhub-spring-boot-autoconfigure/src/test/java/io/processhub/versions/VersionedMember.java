package io.processhub.versions;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

import javax.sql.DataSource;

import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildContext;
import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.ProcessHubTemplate;
import io.processhub.coordination.HubSettings;
import io.processhub.internal.hazelcast.delivery.HazelcastCluster;
import io.processhub.internal.hazelcast.map.HazelcastRegistryMap;
import io.processhub.internal.protocol.Message;
import io.processhub.internal.protocol.RegistryCommand;
import org.h2.jdbcx.JdbcConnectionPool;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;

/**
 * An application with one member. It is controlled through text commands, so its classes
 * can belong to a different version than the test's.
 */
public final class VersionedMember implements UnaryOperator<String>, AutoCloseable {

    private final ConfigurableApplicationContext context;

    private final ProcessHubTemplate hub;

    public VersionedMember(String... properties) {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        thread.setContextClassLoader(VersionedMember.class.getClassLoader());
        try {
            this.context = new SpringApplicationBuilder(Application.class).web(WebApplicationType.NONE).run(properties);
        }
        finally {
            thread.setContextClassLoader(before);
        }
        this.hub = this.context.getBean(ProcessHubTemplate.class);
    }

    /** Execute a command that consists of a verb and its space-separated arguments. */
    @Override
    public String apply(String request) {
        String[] words = request.split(" ");
        return switch (words[0]) {
            case "members" -> String.valueOf(this.hub.members().size());
            case "start" -> start(words[1]);
            case "count" -> String.valueOf(this.hub.ask(words[1], "count", Integer.class).join());
            case "local" -> String.valueOf(this.hub.children()
                .stream()
                .filter((row) -> row.claimOf(this.hub.localMember().id()) != null)
                .count());
            case "send" -> send(words[1]);
            case "command" -> command(words[1], words[2]);
            default -> throw new IllegalArgumentException(request);
        };
    }

    private String start(String prefix) {
        this.hub.startAll(IntStream.range(0, 20).mapToObj((i) -> ChildSpec.of(prefix + i, Counting.class)).toList())
            .join()
            .orThrow();
        return "started";
    }

    /** Send a message of the given kind to all other members. */
    private String send(String kind) {
        Message message = (Message) make(Message.class, kind, "text");
        this.hub.members()
            .stream()
            .filter((member) -> !member.id().equals(this.hub.localMember().id()))
            .forEach((member) -> new HazelcastCluster(hazelcast(), hubId()).send(member.node(), message));
        return "sent";
    }

    /**
     * Apply a command of the given kind to a child's record, and return the error or an
     * empty string.
     */
    private String command(String kind, String child) {
        RegistryCommand command = (RegistryCommand) make(RegistryCommand.class, kind, ChildKey.of(child));
        try {
            new HazelcastRegistryMap(hazelcast(), hubId(), HazelcastRegistryMap.DEFAULT_TIMEOUT, () -> Duration.ZERO)
                .apply(List.of(command))
                .toCompletableFuture()
                .join();
            return "";
        }
        catch (CompletionException ex) {
            return String.valueOf(ex.getCause());
        }
    }

    private static Object make(Class<?> family, String kind, Object content) {
        try {
            return Class.forName(family.getName() + "$" + kind, true, family.getClassLoader())
                .getDeclaredConstructor(content.getClass())
                .newInstance(content);
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException(ex);
        }
    }

    @Override
    public void close() {
        this.context.close();
    }

    @SpringBootConfiguration
    @EnableAutoConfiguration
    @Import(Counting.class)
    static class Application {

        @Bean
        DataSource database(@Value("${test.database}") String url) {
            return JdbcConnectionPool.create(url, "sa", "");
        }

    }

    /** Counts the messages that it receives and hands over the count when it moves. */
    @HubProcess("counting")
    static class Counting implements ChildProcess<Void>, Handover<Integer>, MessageReceiver<String> {

        private final AtomicInteger count = new AtomicInteger();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Integer receive(String message) {
            return this.count.incrementAndGet();
        }

        @Override
        public Integer exportState() {
            return this.count.get();
        }

        @Override
        public void importState(Integer state) {
            this.count.set(state);
        }

    }

    private HazelcastInstance hazelcast() {
        return this.context.getBean("processHubHazelcastInstance", HazelcastInstance.class);
    }

    private String hubId() {
        return this.context.getBean(HubSettings.class).hubId();
    }

}
