package io.processhub.internal.spring.autoconfigure.properties;

import java.util.List;
import java.util.Map;

import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.storage.state.ReceiverSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("configuration")
@Tag("messages")
@ExtendWith(OutputCaptureExtension.class)
class MessagePropertiesTest {

    private static StandardEnvironment environment(String variable) {
        StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources()
            .addFirst(new SystemEnvironmentPropertySource(StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME,
                    Map.of(variable, "1")));
        ConfigurationPropertySources.attach(environment);
        HubPropertyNameValidator.requireKnown(environment);
        return environment;
    }

    @Test
    void anEnvironmentVariableNamesATypeWithoutItsDashes(CapturedOutput output) {
        MessageProperties properties = Binder.get(environment("PROCESSHUB_MESSAGES_RECEIVERS_SMSOUT_MAXCONCURRENT"))
            .bindOrCreate("processhub.messages", MessageProperties.class);

        assertThat(properties.toSettings().forTypes(List.of("sms-out")).receivers()).containsExactly(
                new ReceiverSettings("sms-out", List.of("sms-out"), new Allowance(1, 0), Allowance.ANY, null, null));
        assertThat(output).doesNotContain("may have no effect");
    }

    @Test
    void anUnderscoreWithinTheTypeIsReported(CapturedOutput output) {
        environment("PROCESSHUB_MESSAGES_RECEIVERS_SMS_OUT_MAX_CONCURRENT");

        assertThat(output).contains("may have no effect", "SMSOUT_MAXCONCURRENT");
    }

}
