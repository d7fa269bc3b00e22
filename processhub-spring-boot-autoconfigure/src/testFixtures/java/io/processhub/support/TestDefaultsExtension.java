package io.processhub.support;

import java.io.IOException;
import java.time.Duration;
import java.util.NoSuchElementException;

import io.processhub.internal.support.json.ValueJson;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.DynamicTestInvocationContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

import org.springframework.boot.convert.DurationStyle;

/**
 * An auto-detected JUnit extension that makes tests independent of a busy machine and of
 * the tests that ran before.
 */
public final class TestDefaultsExtension implements TestInstancePreConstructCallback, BeforeAllCallback,
        AfterEachCallback, AfterAllCallback, InvocationInterceptor {

    public TestDefaultsExtension() {
        Awaitility.setDefaultTimeout(TestApplications.LONG);
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(Duration.ofMillis(Long.getLong("tests.poll-millis", 25)));
        // A condition may read a record that has not reached this member yet.
        Awaitility.ignoreExceptionByDefault(NoSuchElementException.class);
        // An exception on a thread of a killed member would otherwise fail whichever test
        // is waiting at that moment.
        Awaitility.doNotCatchUncaughtExceptionsByDefault();
        // Jackson's Kotlin module is on the test class path and loads kotlin-reflect on
        // first use. That takes seconds, which would count toward the timeout of a call.
        ValueJson.PLAIN.read(ValueJson.PLAIN.write(new WarmUp("text", 1), WarmUp.class), WarmUp.class);
    }

    /** A test with one instance per class is created before {@link #beforeAll}. */
    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        beforeAll(context);
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        FixedPlacement.useFor(context.getUniqueId().replaceFirst("(?s).*?class(?:-template)?:([^]]*).*", "$1"));
    }

    @Override
    public void afterEach(ExtensionContext context) throws IOException {
        FixedPlacement.release();
    }

    @Override
    public void afterAll(ExtensionContext context) throws IOException {
        FixedPlacement.release();
    }

    /** JUnit applies its default timeout to all tests except the dynamic ones. */
    @Override
    public void interceptDynamicTest(Invocation<@Nullable Void> test, DynamicTestInvocationContext invocation,
            ExtensionContext context) throws Throwable {
        String timeout = context.getConfigurationParameter(Timeout.DEFAULT_TIMEOUT_PROPERTY_NAME).orElseThrow();
        Assertions.assertTimeoutPreemptively(DurationStyle.SIMPLE.parse(timeout.replace(" ", "")), () -> {
            test.proceed();
        });
    }

    record WarmUp(String text, long number) {
    }

}
