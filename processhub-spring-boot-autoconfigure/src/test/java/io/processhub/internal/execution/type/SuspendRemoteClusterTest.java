package io.processhub.internal.execution.type;

import io.processhub.ProcessHubOperations;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;

import org.springframework.context.ApplicationContext;

/** Runs the tests of {@code suspend} functions with a caller on another member. */
@Tag("extended")
class SuspendRemoteClusterTest extends SuspendContract {

    private static final TestApplications applications = TestApplications
        .withPreset("jdbc:h2:mem:suspend-remote;DB_CLOSE_DELAY=-1", "processhub.calls.propagate-authentication=true");

    private static ApplicationContext worker;

    private static ProcessHubOperations caller;

    @BeforeAll
    static void start() {
        worker = applications.start(SuspendClusterTest.Application.class);
        caller = applications.startHub(SuspendClusterTest.Application.class, "processhub.cluster.call-only=true");
    }

    @AfterAll
    static void stop() {
        applications.close();
    }

    @Override
    protected ApplicationContext context() {
        return worker;
    }

    @Override
    protected ProcessHubOperations getHub() {
        return caller;
    }

}
