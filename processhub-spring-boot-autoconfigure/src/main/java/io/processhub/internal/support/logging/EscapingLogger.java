package io.processhub.internal.support.logging;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Arrays;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.CallerBoundaryAware;
import org.slf4j.spi.LoggingEventBuilder;

/**
 * The logger that all ProcessHub classes use. It escapes user-supplied text, such as
 * child IDs and exception messages, to prevent log injection. If a stack trace needs
 * escaping, it is appended to the message instead of being passed as the cause.
 */
public final class EscapingLogger extends LegacyAbstractLogger {

    private static final long serialVersionUID = 1;

    private final transient Logger logger;

    private EscapingLogger(Logger logger) {
        this.name = logger.getName();
        this.logger = logger;
    }

    /** Return the logger for a class. */
    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    /** Return the logger with the given name. */
    public static Logger of(String name) {
        return new EscapingLogger(LoggerFactory.getLogger(name));
    }

    @Override
    protected void handleNormalizedLoggingCall(Level level, @Nullable Marker marker, @Nullable String pattern,
            Object @Nullable [] arguments, @Nullable Throwable thrown) {
        LoggingEventBuilder line = this.logger.atLevel(level);
        if (line instanceof CallerBoundaryAware aware) {
            aware.setCallerBoundary(getFullyQualifiedCallerName());
        }
        if (marker != null) {
            line = line.addMarker(marker);
        }
        String trace = (thrown == null) ? "" : trace(thrown);
        String harmless = LogText.inLines(trace);
        boolean forges = !harmless.equals(trace);
        // The pattern is null if the caller logs only an exception.
        String text = (pattern == null) ? "" : LogText.inLines(pattern);
        line.setCause(forges ? null : thrown).log(text + (forges ? "\n" + harmless : ""), escape(arguments));
    }

    private static Object[] escape(Object @Nullable [] arguments) {
        return (arguments == null) ? new Object[0] : Arrays.stream(arguments)
            .map((argument) -> LogText.inLine(MessageFormatter.basicArrayFormat("{}", new Object[] { argument })))
            .toArray();
    }

    private static String trace(Throwable thrown) {
        StringWriter text = new StringWriter();
        thrown.printStackTrace(new PrintWriter(text));
        return text.toString().replace(System.lineSeparator(), "\n");
    }

    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    public boolean isTraceEnabled() {
        return this.logger.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return this.logger.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return this.logger.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return this.logger.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return this.logger.isErrorEnabled();
    }

}
