package io.processhub.type;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Json;
import io.processhub.json.ValueJson;
import io.processhub.runtime.HubStartException;
import jakarta.annotation.PreDestroy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.core.annotation.AliasFor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

class SpringChildTypesTest {

    private static final Feed.Args ARGS = new Feed.Args("EURUSD", Duration.ofMillis(250), Side.BID,
            ZonedDateTime.parse("2026-01-02T03:04:05+01:00[Europe/Berlin]"), List.of(new Feed.Level(1, "a")));

    @Test
    void typesAreTheBeansThatCarryTheAnnotation() {
        assertThat(types(Feed.class, Idle.class, Named.class).names()).containsExactly("feed", "idle", "named");
    }

    @Test
    void aTypeNameIsNotABeanName() {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.scan("io.processhub.runtime.fixture");
            context.refresh();
            assertThat(context.containsBean("scanned-type")).isFalse();
            assertThat(new SpringChildTypes(context.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE)
                .names()).containsExactly("scanned-type");
        }
    }

    @Test
    void aFunctionOfABeanMethodIsATypeToo() throws Exception {
        SpringChildTypes types = types(Functions.class);
        assertThat(types.names()).containsExactly("level", "nothing");
        ChildTypes.Instance one = types.create(ChildSpec.of("a", "level", new Json("{\"n\": 1, \"name\": \"x\"}")));
        assertThat(one.args()).isEqualTo(new Feed.Level(1, "x"));
        assertThat(types.create(ChildSpec.of("b", "level", new Feed.Level(2, "y"))).process())
            .isNotSameAs(one.process());
        assertThat(types.hasState("level")).as("as far as is known").isTrue();
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "nothing", 1)))
            .withMessage("1 (expected: none)");
    }

    @Test
    void argumentsOfTheTypeSurviveTheJourney() throws Exception {
        SpringChildTypes types = types(Feed.class);
        ChildSpec spec = ChildSpec.of("a", Feed.class, ARGS);
        assertThat(types.create(spec.args(types.encode(spec))).args()).isEqualTo(ARGS);
        assertThat(types.create(spec).args()).isEqualTo(ARGS);
    }

    @Test
    void argumentsAreTheSameInWhateverOrderASetWasWritten() {
        SpringChildTypes types = types(Basket.class);
        ChildSpec spec = ChildSpec.of("a", "basket", new Json("{\"fruit\":[\"apple\",\"pear\"],\"layers\":[1,2]}"));
        assertThat(types.isSame(spec, new Json("{\"fruit\":[\"pear\",\"apple\"],\"layers\":[1,2]}"))).isTrue();
        assertThat(types.isSame(spec, new Json("{\"fruit\":[\"apple\",\"pear\"],\"layers\":[2,1]}"))).isFalse();
        assertThat(types.isSame(spec, new Json("{\"fruit\":7}"))).isFalse();
    }

    @Test
    void jsonAndMapsBindToTheType() throws Exception {
        SpringChildTypes types = types(Feed.class);
        Feed.Args expected = new Feed.Args("EURUSD", Duration.ofMillis(250), null, null, null);
        Object map = Map.of("symbol", "EURUSD", "poll", "250ms");
        Object json = new Json("{\"symbol\": \"EURUSD\", \"poll\": \"PT0.25S\"}");
        for (Object args : List.of(map, json)) {
            Json encoded = types.encode(ChildSpec.of("a", "feed", args));
            assertThat(types.create(ChildSpec.of("a", "feed", encoded)).args()).isEqualTo(expected);
        }
    }

    @Test
    void typesWithoutArgumentsTakeNone() throws Exception {
        SpringChildTypes types = types(Idle.class);
        Json none = types.encode(ChildSpec.of("a", Idle.class));
        assertThat(none).isEqualTo(Json.NULL);
        assertThat(types.create(ChildSpec.of("a", "idle", none)).args()).isNull();
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "idle", Map.of("x", 1))))
            .withMessage("{x=1} (expected: none)");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    {"symbol": "A", "pol": 1}                           | pol: no such property (expected: one of [symbol, poll, side, at, levels]; did you mean 'poll'?)
                    {"symbol": "A", "poll": 1, "sid": "BID"}            | sid: no such property (expected: one of [at, levels, poll, side, symbol]; did you mean 'side'?)
                    {"symbol": "A", "poll": "soon"}                     | poll: "soon" (expected: a duration such as 250ms or PT0.25S)
                    {"symbol": "A", "poll": "1s", "side": "LEFT"}       | side: "LEFT" (expected: one of [BID, ASK])
                    {"symbol": "A", "poll": "1s", "levels": 7}          | levels: 7 (expected: a list)
                    {"symbol": "A", "poll": "1s", "levels": [{"n":"x"}]} | levels[0].n: "x" (expected: int)
                    {"symbol": "A", "poll": "1s", "levels": [{"n":-1}]} | levels[0].n: -1 (expected: 0 or more)
                    {"symbol": "A", "poll": "-1s"}                      | poll: PT-1S (expected: more than 0)
                    [1, 2]                                              | [1,2] (expected: an object with symbol, poll, side, at, levels)
                    "text"                                              | "text" (expected: an object with symbol, poll, side, at, levels)
                    null                                                | none (expected: an object with symbol, poll, side, at, levels)
                    {"symbol":                                          | {"symbol": (expected: JSON; Unexpected end-of-input within/between Object entries)
                    """)
    void argumentsThatDoNotFitAreRefusedBySayingWhich(String json, String message) {
        SpringChildTypes types = types(Feed.class);
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", new Json(json))))
            .withMessage(message);
    }

    @Test
    void objectsThatJsonCannotCarryAreRefused() {
        SpringChildTypes types = types(Feed.class);
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", new Endless())))
            .withMessageStartingWith(Endless.class.getName() + " (expected: what JSON can carry; ");
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "feed", 42)))
            .withMessage("42 (expected: an object with symbol, poll, side, at, levels)");
    }

    @Test
    void whatANewerVersionAddedIsIgnoredWhenAnIncarnationIsBuilt() throws Exception {
        Json newer = new Json("{\"symbol\": \"A\", \"poll\": \"PT1S\", \"added\": true}");
        assertThat(types(Feed.class).create(ChildSpec.of("a", "feed", newer)).args())
            .isEqualTo(new Feed.Args("A", Duration.ofSeconds(1), null, null, null));
    }

    @Test
    void unknownTypesAreRefusedWithThoseThereAre() {
        assertThatExceptionOfType(ChildTypes.UnknownTypeException.class)
            .isThrownBy(() -> types(Feed.class, Idle.class).encode(ChildSpec.of("a", "fed", null)))
            .withMessage("child type: fed (expected: one of [feed, idle]; did you mean 'feed'?)");
    }

    @Test
    void eachIncarnationHasABeanOfItsOwnThatIsDestroyed() throws Exception {
        SpringChildTypes types = types(Named.class, Greeting.class);
        ChildTypes.Instance one = types.create(ChildSpec.of("a", "named", new Json("\"Anna\"")));
        ChildTypes.Instance other = types.create(ChildSpec.of("a", "named", new Json("\"Bert\"")));
        ChildProcess<?> process = one.process();
        assertThat(process).isInstanceOf(Named.class).isNotSameAs(other.process());
        assertThat(((Named) process).greeting).isNotNull();
        one.destroy();
        assertThat(((Named) process).destroyed).isTrue();
        ChildProcess<?> untouched = other.process();
        assertThat(((Named) untouched).destroyed).isFalse();
    }

    @Test
    void aChildIsOfItsOwnClassAlsoWhenSpringKnowsItsProxyAlready() {
        try (var context = new AnnotationConfigApplicationContext()) {
            BeanNameAutoProxyCreator proxies = new BeanNameAutoProxyCreator();
            proxies.setBeanNames("proxied");
            proxies.setProxyTargetClass(true);
            context.getBeanFactory().addBeanPostProcessor(proxies);
            context.registerBean("proxied", Idle.class);
            context.refresh();
            assertThat(context.getBean("proxied")).isNotExactlyInstanceOf(Idle.class);
            SpringChildTypes types = new SpringChildTypes(context.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE);
            assertThat(types.create(ChildSpec.of("a", "idle", null)).type().toClass()).isEqualTo(Idle.class);
        }
    }

    @Test
    void twoTypesOfOneNameAreRefusedByNamingBoth() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(Feed.class, OtherFeed.class))
            .withMessageContaining("Two child types have the name 'feed'")
            .withMessageContaining(Feed.class.getName())
            .withMessageContaining(OtherFeed.class.getName());
    }

    @Test
    void typesThatCannotBeUsedAreRefused() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(SingletonFeed.class))
            .withMessageContaining("bean 'shared' of " + Shared.class.getName() + " has the scope 'singleton'");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(NoProcess.class))
            .withMessageContaining(NoProcess.class.getName() + " is annotated with @HubProcess but is no ChildProcess");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(Blank.class))
            .withMessageContaining(Blank.class.getName() + " has a blank name");
    }

    @Test
    void anAnnotationOfTheApplicationMayStandForOurs() throws Exception {
        assertThat(types(Composed.class).names()).containsExactly("composed");
        assertThat(ChildSpec.of("a", Composed.class).type()).isEqualTo("composed");
    }

    @Test
    void aClassWithSeveralConstructorsMustSayWhichOneCounts() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(Undecided.class))
            .withMessageContaining(Undecided.class.getName() + " has several constructors");
    }

    @Test
    void typesInAContextAboveTheOneOfTheHubWork() throws Exception {
        try (var parent = new AnnotationConfigApplicationContext(Named.class, Idle.class);
                var hub = new AnnotationConfigApplicationContext()) {
            hub.setParent(parent);
            hub.register(Idle.class, Greeting.class);
            hub.refresh();
            SpringChildTypes types = new SpringChildTypes(hub.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE);
            types.afterSingletonsInstantiated();
            assertThat(types.names()).containsExactly("idle", "named");
            ChildTypes.Instance named = types.create(ChildSpec.of("a", "named", "Anna"));
            named.destroy();
            ChildProcess<?> process = named.process();
            assertThat(((Named) process).destroyed).isTrue();
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void aTypeInAContextBelowTheOneOfTheHubIsReported(CapturedOutput output) {
        try (var hub = new AnnotationConfigApplicationContext(); var child = new AnnotationConfigApplicationContext()) {
            hub.register(Feed.class);
            hub.registerBean(SpringChildTypes.class, () -> new SpringChildTypes(hub.getBeanFactory(), "default",
                    List.of("default"), ValueJson.DEFAULT_MAX_SIZE));
            hub.refresh();
            child.setParent(hub);
            child.register(Feed.class, Idle.class);
            child.refresh();
        }
        assertThat(output).contains("no child of type 'idle' can start: " + Idle.class.getName())
            .doesNotContain("no child of type 'feed'");
    }

    private static SpringChildTypes types(Class<?>... components) {
        return new SpringChildTypes(new AnnotationConfigApplicationContext(components).getBeanFactory(), "default",
                List.of("default"), ValueJson.DEFAULT_MAX_SIZE);
    }

    @HubProcess("basket")
    static class Basket implements ChildProcess<Basket.Args> {

        record Args(Set<String> fruit, List<Integer> layers) {
        }

        @Override
        public void run(ChildContext<Basket.Args> child) {
        }

    }

    enum Side {

        BID, ASK

    }

    @HubProcess("feed")
    static class Feed implements ChildProcess<Feed.Args> {

        @Override
        public void run(ChildContext<Args> child) {
        }

        public record Args(String symbol, Duration poll, @Nullable Side side, @Nullable ZonedDateTime at,
                @Nullable List<Level> levels) {

            public Args {
                if (!poll.isPositive()) {
                    throw new IllegalArgumentException("poll: " + poll + " (expected: more than 0)");
                }
            }

            /** Computed, and written to JSON as if it were a property. */
            public boolean isFast() {
                return this.poll.toMillis() < 1000;
            }

        }

        record Level(int n, String name) {

            Level {
                if (n < 0) {
                    throw new IllegalArgumentException("n: " + n + " (expected: 0 or more)");
                }
            }

        }

    }

    @HubProcess("feed")
    static class OtherFeed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @HubProcess("idle")
    static class Idle implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    abstract static class NamedProcess<N> implements ChildProcess<N> {

    }

    @HubProcess("named")
    static class Named extends NamedProcess<String> {

        final @Nullable Greeting greeting;

        volatile boolean destroyed;

        Named(@Nullable Greeting greeting) {
            this.greeting = greeting;
        }

        @Override
        public void run(ChildContext<String> child) {
        }

        @PreDestroy
        void destroy() {
            this.destroyed = true;
        }

    }

    static class Greeting {

    }

    @HubProcess("shared")
    static class Shared implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class SingletonFeed {

        @Bean
        @Scope("singleton")
        Shared shared() {
            return new Shared();
        }

    }

    @Configuration(proxyBeanMethods = false)
    static class Functions {

        @Bean
        @HubProcess("level")
        ChildProcess<Feed.Level> levels() {
            Thread builder = Thread.currentThread();
            return (child) -> builder.join();
        }

        @Bean
        @HubProcess("nothing")
        static ChildProcess<Void> nothing() {
            return (child) -> {
            };
        }

    }

    @HubProcess("none")
    static class NoProcess {

    }

    @HubProcess(" ")
    static class Blank implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @Target(ElementType.TYPE)
    @Retention(RetentionPolicy.RUNTIME)
    @HubProcess("")
    @interface Device {

        @AliasFor(annotation = HubProcess.class, attribute = "value")
        String value();

    }

    @Device("composed")
    static class Composed implements ChildProcess<Void> {

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    @HubProcess("undecided")
    static class Undecided implements ChildProcess<Void> {

        Undecided(Greeting greeting) {
        }

        Undecided(Greeting greeting, String text) {
        }

        @Override
        public void run(ChildContext<Void> child) {
        }

    }

    static class Endless {

        public Endless getSelf() {
            return this;
        }

    }

}
