package io.processhub.internal.execution.type;

import io.processhub.PlainApplication;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;

import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Import;

/** Runs the tests of {@code suspend} functions on one member with a database. */
class SuspendClusterTest extends SuspendContract {

    private static final TestApplications applications = TestApplications
        .withPreset("jdbc:h2:mem:suspend;DB_CLOSE_DELAY=-1");

    private static ApplicationContext context;

    @BeforeAll
    static void start() {
        context = applications.start(Application.class, "processhub.calls.propagate-authentication=true");
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @Override
    protected ApplicationContext context() {
        return context;
    }

    @PlainApplication
    @Import({ TestApplications.Database.class, SuspendContract.Beans.class })
    static class Application {

    }

}
