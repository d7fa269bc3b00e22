package io.processhub.support;

import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * An auto-detected JUnit extension that configures Awaitility for all tests.
 */
public final class AwaitDefaultsExtension implements Extension {

    public AwaitDefaultsExtension() {
        Awaitility.setDefaultTimeout(TestApplications.LONG);
        // An exception on a thread of a killed member would otherwise fail whichever test
        // is waiting at that moment.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
    }

}
