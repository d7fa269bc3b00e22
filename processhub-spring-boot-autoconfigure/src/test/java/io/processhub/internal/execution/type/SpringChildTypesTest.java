package io.processhub.internal.execution.type;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.Json;
import io.processhub.internal.execution.type.CommonTypes.Feed;
import io.processhub.internal.execution.type.CommonTypes.Idle;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.support.SleepingChild;
import jakarta.annotation.PreDestroy;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.aop.framework.autoproxy.BeanNameAutoProxyCreator;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Scope;
import org.springframework.core.annotation.AliasFor;

import static io.processhub.internal.execution.type.CommonTypes.types;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests which beans are child types, and how their instances are created. */
@Tag("supervision")
class SpringChildTypesTest {

    @Test
    void typesAreTheBeansThatCarryTheAnnotation() {
        assertThat(types(Feed.class, Idle.class, Named.class).names()).containsExactly("feed", "idle", "named");
    }

    @Test
    void aTypeNameIsNotABeanName() {
        try (var context = new AnnotationConfigApplicationContext()) {
            context.scan("io.processhub.internal.execution.type.fixture");
            context.refresh();
            assertThat(context.containsBean("scanned-type")).isFalse();
            assertThat(new SpringChildTypes(context.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE)
                .names()).containsExactly("scanned-type");
        }
    }

    @Test
    void lambdaFromBeanMethodIsChildType() throws Exception {
        SpringChildTypes types = types(Functions.class);
        assertThat(types.names()).containsExactly("level", "nothing");
        ChildTypes.Instance one = types.create(ChildSpec.of("a", "level", new Json("{\"n\": 1, \"name\": \"x\"}")));
        assertThat(one.args()).isEqualTo(new Feed.Level(1, "x"));
        assertThat(types.create(ChildSpec.of("b", "level", new Feed.Level(2, "y"))).process())
            .isNotSameAs(one.process());
        assertThat(types.hasState("level")).as("a lambda's type may have state").isTrue();
        assertThatExceptionOfType(ChildTypes.InvalidArgsException.class)
            .isThrownBy(() -> types.encode(ChildSpec.of("a", "nothing", 1)))
            .withMessage("the child type takes no arguments, but received 1");
    }

    @Test
    void unknownTypeIsRejectedWithListOfKnownTypes() {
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
    void childTypeIsTargetClassEvenIfBeanIsProxied() {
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
    void invalidTypesAreRejected() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(SingletonFeed.class))
            .withMessageContaining("bean 'shared' of " + Shared.class.getName() + " has the scope 'singleton'");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(NoProcess.class))
            .withMessageContaining(
                    NoProcess.class.getName() + " is annotated with @HubProcess but does not implement ChildProcess");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(Blank.class))
            .withMessageContaining(Blank.class.getName() + " has a blank name");
    }

    @Test
    void composedAnnotationIsSupported() throws Exception {
        assertThat(types(Composed.class).names()).containsExactly("composed");
        assertThat(ChildSpec.of("a", Composed.class).type()).isEqualTo("composed");
    }

    @Test
    void ambiguousConstructorsAreRejected() {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> types(Undecided.class))
            .withMessageContaining(Undecided.class.getName() + " has several constructors");
    }

    @Test
    void typesInParentContextAreSupported() throws Exception {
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
    void typeInChildContextIsReported(CapturedOutput output) {
        try (var hub = new AnnotationConfigApplicationContext(); var child = new AnnotationConfigApplicationContext()) {
            hub.register(Feed.class);
            hub.registerBean(SpringChildTypes.class, () -> new SpringChildTypes(hub.getBeanFactory(), "default",
                    List.of("default"), ValueJson.DEFAULT_MAX_SIZE));
            hub.refresh();
            child.setParent(hub);
            child.register(Feed.class, Idle.class);
            child.refresh();
        }
        assertThat(output).contains("Children of type 'idle' cannot start: " + Idle.class.getName())
            .doesNotContain("Children of type 'feed'");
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
    static class Shared extends SleepingChild {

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
    static class Blank extends SleepingChild {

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
    static class Undecided extends SleepingChild {

        Undecided(Greeting greeting) {
        }

        Undecided(Greeting greeting, String text) {
        }

    }

}
