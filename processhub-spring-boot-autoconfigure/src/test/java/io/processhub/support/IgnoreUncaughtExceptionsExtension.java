package io.processhub.support;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * An auto-detected JUnit extension that makes Awaitility ignore uncaught exceptions.
 * Otherwise, an exception on a thread of a killed member would fail whichever test is
 * waiting at that moment.
 */
public final class IgnoreUncaughtExceptionsExtension implements Extension {

    public IgnoreUncaughtExceptionsExtension() {
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }

}
