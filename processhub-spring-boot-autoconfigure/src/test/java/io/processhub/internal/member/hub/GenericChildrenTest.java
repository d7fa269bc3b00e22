package io.processhub.internal.member.hub;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

import io.processhub.ChildCallException;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.Role;
import io.processhub.internal.execution.handover.HandoverType;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.internal.spring.test.StandaloneChildRunner;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.time.Time;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.ResolvableType;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests generic children whose type arguments come from a subclass or a bean method. */
@Tag("supervision")
@Tag("calls")
class GenericChildrenTest {

    private static final Mail MAIL = new Mail(new UUID(1, 2), new BigDecimal("1.50"));

    private final StandaloneChildRunner child = new StandaloneChildRunner(ChildSpec.of("a", "mails", List.of(MAIL)),
            StandaloneChildRunner.Bean.of(new MailStore(), MailStore.class), Role.ACTIVE, Map.of(MAIL.id(), MAIL), null,
            List.of(), Time.WALL);

    private final Mails mails = this.child.client(Mails.class);

    @BeforeEach
    void start() {
        this.child.start();
    }

    @AfterEach
    void stop() throws Exception {
        this.child.stop();
        this.child.end().get(30, TimeUnit.SECONDS);
    }

    @Test
    void argumentStateAndCallTypesAreResolvedFromClass() throws Exception {
        assertThat(this.mails.find(MAIL.id())).isEqualTo(MAIL);
        assertThat(this.mails.all()).containsExactly(MAIL);
        assertThat(this.mails.later(MAIL.id()).get(30, TimeUnit.SECONDS)).isEqualTo(MAIL);
        assertThat(this.mails.save(new Mail(new UUID(3, 4), BigDecimal.ONE)).price()).isEqualTo(BigDecimal.ONE);
        assertThat(this.child.ask(MAIL, BigDecimal.class, Duration.ofSeconds(30)).get()).isEqualTo(MAIL.price());
    }

    @Test
    void defaultMethodUsesChildOverrideIfPresent() {
        assertThat(this.mails.size()).isEqualTo(42);
        assertThat(this.mails.first()).as("the interface's default method").isEqualTo(MAIL);
        StringBuilder seen = new StringBuilder();
        this.mails.each((mail) -> seen.append(mail.price()));
        assertThat(seen).as("accepts a non-serializable argument").hasToString("1.50");
    }

    interface Prices extends Function<UUID, BigDecimal> {

    }

    @Test
    void jdkDefaultMethodsRunInCaller() {
        assertThat(this.child.client(Prices.class).andThen(BigDecimal::negate)).isNotNull();
    }

    interface Feed {

        Stream<Mail> feed();

    }

    @Test
    void interfaceWithOnlyStreamMethodIsRejected() {
        assertThatExceptionOfType(IllegalArgumentException.class).isThrownBy(() -> this.child.client(Feed.class))
            .withMessageContaining("Feed.feed() is not supported (expected: a value, void, CompletableFuture");
    }

    @Test
    void onlyTheMethodThatCannotBeCalledFailsIfThereAreOthers() {
        Repo<Mail, UUID> repo = this.mails;
        assertThatExceptionOfType(UnsupportedOperationException.class).isThrownBy(repo::stream)
            .withMessageContaining("Repo.stream() is not supported (expected: a value, void, CompletableFuture");
    }

    @Test
    void reactorResultsArriveWhenComplete() {
        assertThat(this.mails.one(MAIL.id()).block()).isEqualTo(MAIL);
        assertThat(this.mails.several().collectList().block()).containsExactly(MAIL);
        assertThat(this.mails.none().block()).isNull();
        assertThat(this.mails.twice().block()).as("the interface's default method").isEqualTo(List.of(MAIL, MAIL));
        assertThatExceptionOfType(ChildCallException.class).isThrownBy(() -> this.mails.one(new UUID(0, 0)).block())
            .withMessageContaining("the call threw java.lang.IllegalArgumentException: id: ");
    }

    @Test
    void redeclaredMethodIsCallableThroughSuperinterface() {
        Repo<Mail, UUID> repo = this.mails;
        assertThat(repo.find(MAIL.id())).isEqualTo(MAIL);
    }

    @Test
    void typeArgumentsAreResolvedFromBeanMethod() throws Exception {
        try (var context = new AnnotationConfigApplicationContext(Beans.class)) {
            SpringChildTypes types = new SpringChildTypes(context.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE);
            ChildTypes.Instance mails = types.create(ChildSpec.of("a", "mail-poller", MAIL));
            assertThat(mails.args()).isEqualTo(MAIL);
            assertThat(ChildMethods.of(mails.type()).find(ChildMethods.RECEIVE)).isNotNull()
                .satisfies((target) -> assertThat(target.types()).containsExactly(Mail.class));
            assertThat(HandoverType.of(mails.type()).state())
                .isEqualTo(ResolvableType.forClassWithGenerics(List.class, Mail.class).getType());
            ChildTypes.Instance numbers = types.create(ChildSpec.of("b", "number-poller", 1L));
            assertThat(numbers.args()).isEqualTo(1L);
            assertThat(ChildMethods.of(numbers.type()).find(ChildMethods.RECEIVE)).isNotNull()
                .satisfies((target) -> assertThat(target.types()).containsExactly(Long.class));
        }
    }

    record Mail(UUID id, BigDecimal price) {
    }

    interface Repo<T, K> {

        T find(K id);

        List<T> all();

        CompletableFuture<T> later(K id);

        Mono<T> one(K id);

        Flux<T> several();

        Mono<Void> none();

        Stream<T> stream();

        default Mono<List<T>> twice() {
            return several().concatWith(several()).collectList();
        }

        <S extends T> S save(S entity);

        default int size() {
            return 0;
        }

        default T first() {
            return all().getFirst();
        }

        default void each(Consumer<T> consumer) {
            all().forEach(consumer);
        }

    }

    interface Mails extends Repo<Mail, UUID> {

        @Override
        Mail find(UUID id);

    }

    abstract static class Store<T extends Record, A>
            implements ChildProcess<A>, Handover<Map<UUID, T>>, MessageReceiver<T>, Repo<T, UUID> {

        final Map<UUID, T> kept = new HashMap<>();

        @Override
        public Map<UUID, T> exportState() {
            return this.kept;
        }

        @Override
        public void importState(Map<UUID, T> state) {
            this.kept.putAll(state);
        }

        @Override
        public T find(UUID id) {
            T found = this.kept.get(id);
            if (found == null) {
                throw new IllegalArgumentException("id: " + id);
            }
            return found;
        }

        @Override
        public List<T> all() {
            return List.copyOf(this.kept.values());
        }

        @Override
        public CompletableFuture<T> later(UUID id) {
            return CompletableFuture.completedFuture(find(id));
        }

        @Override
        public Mono<T> one(UUID id) {
            return Mono.fromCallable(() -> find(id));
        }

        @Override
        public Flux<T> several() {
            return Flux.fromIterable(all());
        }

        @Override
        public Mono<Void> none() {
            return Mono.empty();
        }

        @Override
        public Stream<T> stream() {
            return all().stream();
        }

        @Override
        public int size() {
            return 42;
        }

    }

    static final class MailStore extends Store<Mail, List<Mail>> implements Mails {

        @Override
        public void run(ChildContext<List<Mail>> child) throws Exception {
            Mail first = child.args().getFirst();
            this.kept.put(first.id(), first);
            Thread.sleep(Long.MAX_VALUE);
        }

        @Override
        public BigDecimal receive(Mail message) {
            return message.price();
        }

        @Override
        public <S extends Mail> S save(S entity) {
            return entity;
        }

    }

    static final class Poller<A> implements ChildProcess<A>, Handover<List<A>>, MessageReceiver<A> {

        @Override
        public void run(ChildContext<A> child) {
        }

        @Override
        public List<A> exportState() {
            return List.of();
        }

        @Override
        public void importState(List<A> state) {
        }

        @Override
        public Object receive(A message) {
            return message;
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class Beans {

        @Bean
        @HubProcess("mail-poller")
        Poller<Mail> mails() {
            return new Poller<>();
        }

        @Bean
        @HubProcess("number-poller")
        Poller<Long> numbers() {
            return new Poller<>();
        }

    }

}
