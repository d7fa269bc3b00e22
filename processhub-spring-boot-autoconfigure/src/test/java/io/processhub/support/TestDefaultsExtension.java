package io.processhub.support;

import io.processhub.internal.json.ValueJson;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.extension.Extension;

/**
 * An auto-detected JUnit extension that prepares each test JVM for a busy machine.
 */
public final class TestDefaultsExtension implements Extension {

    public TestDefaultsExtension() {
        Awaitility.setDefaultTimeout(TestApplications.LONG);
        // An exception on a thread of a killed member would otherwise fail whichever test
        // is waiting at that moment.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        // Jackson's Kotlin module is on the test class path and loads kotlin-reflect on
        // first use. That takes seconds, which would count toward the timeout of a call.
        ValueJson.PLAIN.read(ValueJson.PLAIN.write(new WarmUp("text", 1), WarmUp.class), WarmUp.class);
    }

    record WarmUp(String text, long number) {
    }

}
