package io.processhub.internal.support.json;

import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.MessageReceiver;
import io.processhub.internal.execution.type.SpringChildTypes;
import io.processhub.support.Money;
import io.processhub.test.ChildTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JacksonModule;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.std.ToStringSerializer;

import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

/** Tests values that need one of the application's Jackson modules. */
@Tag("state")
@Tag("test-kits")
class JsonModulesTest {

    private static final ValueJson JSON = ValueJson.PLAIN;

    @Configuration(proxyBeanMethods = false)
    @Import(Money.Json.class)
    static class Modules {

        /** Has no qualifier, so it applies only to the application's other JSON. */
        @Bean
        JacksonModule rounded() {
            return new SimpleModule().addSerializer(new ToStringSerializer(BigDecimal.class));
        }

    }

    record Offer(Money price, List<Money> before) {
    }

    @Test
    void onlyQualifiedModulesAreApplied() {
        Offer offer = new Offer(new Money("1.50"), List.of(new Money("2")));
        assertThatExceptionOfType(JacksonException.class).isThrownBy(() -> JSON.write(offer, Offer.class))
            .withMessageContaining("Money would lose its data");
        try (var context = new AnnotationConfigApplicationContext(Modules.class)) {
            SpringChildTypes types = new SpringChildTypes(context.getBeanFactory(), "default", List.of("default"),
                    ValueJson.DEFAULT_MAX_SIZE);
            assertThat(types.json().write(offer, Offer.class)).isEqualTo("{\"price\":\"1.50\",\"before\":[\"2\"]}");
            assertThat(types.json().read(types.json().write(offer, Offer.class), Offer.class)).isEqualTo(offer);
            assertThat(types.json().areShared("a")).as("a module may alter it").isFalse();
            assertThat(types.json().write(BigDecimal.ONE, BigDecimal.class)).isEqualTo("1");
        }
    }

    static final class Till implements ChildProcess<Money>, MessageReceiver<Money> {

        private final CompletableFuture<Money> content = new CompletableFuture<>();

        @Override
        public void run(ChildContext<Money> child) throws InterruptedException {
            this.content.complete(child.args());
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Object receive(Money message) {
            return List.of(this.content.join(), message);
        }

    }

    @Test
    void childTestKitAppliesModules() {
        try (ChildTestKit till = ChildTestKit.of(new Till(), new Money("1.50")).modules(new Money.Json().money())) {
            assertThat(till.start().ask(new Money("2"), Money[].class)).containsExactly(new Money("1.50"),
                    new Money("2"));
        }
    }

}
