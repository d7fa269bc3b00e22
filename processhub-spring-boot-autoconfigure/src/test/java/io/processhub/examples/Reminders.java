package io.processhub.examples;

import java.time.Duration;

import io.processhub.ChildKey;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;

/** Defines a child type as a lambda. */
@Configuration(proxyBeanMethods = false)
class Reminders {

    @Bean
    @HubProcess("reminder")
    ChildProcess<Duration> reminder(Mail mail) {
        return (child) -> {
            child.sleep(child.args());
            mail.remind(child.key());
        };
    }

    interface Mail {

        void remind(ChildKey of);

    }

}
