package io.processhub.internal.feature.erasure;

import java.time.Duration;
import java.util.function.Consumer;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import org.slf4j.LoggerFactory;

/**
 * Controls the wait before an erasure's final search. Open it after the members have
 * started, because each start resets the logging.
 */
public final class FinalSearch extends AppenderBase<ILoggingEvent> implements AutoCloseable {

    private final Logger logger = (Logger) LoggerFactory.getLogger(Erasure.class);

    private final Consumer<Duration> waiting;

    FinalSearch(Consumer<Duration> waiting) {
        this.waiting = waiting;
        start();
        this.logger.setLevel(Level.DEBUG);
        this.logger.addAppender(this);
    }

    public static FinalSearch withoutWait() {
        return new FinalSearch(Time::advance);
    }

    public static ErasureResult erase(ProcessHubTemplate hub, ErasureSelector selector) {
        try (FinalSearch _ = withoutWait()) {
            return TestApplications.get(hub.erase(selector));
        }
    }

    @Override
    protected void append(ILoggingEvent event) {
        String text = event.getFormattedMessage();
        this.waiting.accept(Duration.parse(text.substring(text.lastIndexOf(' ') + 1, text.length() - 1)));
    }

    @Override
    public void close() {
        this.logger.detachAppender(this);
        this.logger.setLevel(null);
    }

}
