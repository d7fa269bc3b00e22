package io.processhub.internal.support.logging;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

@Tag("actuator")
@Tag("security")
class EscapingLoggerTest {

    @Test
    void messageMayBeNull() {
        assertThatNoException().isThrownBy(
                () -> EscapingLogger.of(EscapingLoggerTest.class).info((String) null, new IllegalStateException()));
    }

    @Test
    void preservesCallerDataAndHarmlessContent() {
        ListAppender<ILoggingEvent> lines = new ListAppender<>() {

            @Override
            protected void append(ILoggingEvent line) {
                line.getCallerData();
                super.append(line);
            }

        };
        Logger behind = (Logger) LoggerFactory.getLogger(EscapingLoggerTest.class);
        lines.start();
        behind.setAdditive(false);
        behind.addAppender(lines);
        try {
            Throwable thrown = new IllegalStateException("harmless");
            EscapingLogger.of(EscapingLoggerTest.class).warn("{} and {}", 1, null, thrown);
            assertThat(lines.list).extracting(ILoggingEvent::getFormattedMessage).containsExactly("1 and null");
            assertThat(lines.list).allSatisfy((line) -> {
                assertThat(line.getCallerData()[0].getClassName()).isEqualTo(EscapingLoggerTest.class.getName());
                assertThat(line.getThrowableProxy().getMessage()).isEqualTo("harmless");
            });
        }
        finally {
            behind.detachAppender(lines);
            behind.setAdditive(true);
        }
    }

}
