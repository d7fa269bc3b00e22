package io.processhub.internal.spring.autoconfigure;

import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.beans.factory.support.BeanRegistryAdapter;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.web.context.reactive.GenericReactiveWebApplicationContext;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.core.env.MapPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("security")
@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
class HubRegistrarTest {

    @Test
    void propagatingTheAuthenticationCausesAWarningOnlyOnWebFlux(CapturedOutput output) {
        register(new GenericApplicationContext());
        assertThat(output).doesNotContain("WebFlux");
        register(new GenericReactiveWebApplicationContext());
        assertThat(output).contains("empty on WebFlux");
    }

    private static void register(GenericApplicationContext context) {
        context.getEnvironment()
            .getPropertySources()
            .addFirst(new MapPropertySource("test", Map.of("processhub.calls.propagate-authentication", "true")));
        new HubRegistrar().register(new BeanRegistryAdapter(context.getDefaultListableBeanFactory(),
                context.getEnvironment(), HubRegistrar.class), context.getEnvironment());
    }

}
