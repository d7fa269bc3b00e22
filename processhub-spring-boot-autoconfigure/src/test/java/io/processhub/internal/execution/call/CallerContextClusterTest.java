package io.processhub.internal.execution.call;

import java.util.Locale;

import io.micrometer.context.ContextRegistry;
import io.micrometer.context.integration.Slf4jThreadLocalAccessor;
import io.processhub.ChildSpec;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.MDC;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the propagation of the caller's thread-local context to a child. */
@Tag("calls")
class CallerContextClusterTest {

    private static final ThreadLocal<String> TENANT = new ThreadLocal<>();

    private static final ThreadLocal<Locale> LANGUAGE = new ThreadLocal<>();

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void stringsPropagateToAnyMemberAndOtherObjectsOnlyLocally(CapturedOutput output) {
        // Copies only this key, so that the others depend on the hub's own propagation.
        ContextRegistry.getInstance()
            .registerThreadLocalAccessor(new Slf4jThreadLocalAccessor("user"))
            .registerThreadLocalAccessor("tenant", TENANT)
            .registerThreadLocalAccessor("language", LANGUAGE);
        try (ClusterTestKit cluster = TestApplications.kit(TestApplications.Plain.class, Listener.class).start(2)) {
            cluster.hub().start(ChildSpec.of("a", Listener.class)).join().orThrow();
            TestMember near = cluster.awaitRunning("a");
            MDC.put("request", "17");
            MDC.put("user", "ann");
            TENANT.set("acme");
            LANGUAGE.set(Locale.FRENCH);
            for (TestMember caller : cluster.members()) {
                assertThat(ask(caller)).isEqualTo("17 acme " + ((caller == near) ? "fr" : null));
            }
            MDC.remove("request");
            TENANT.remove();
            LANGUAGE.remove();
            assertThat(ask(near)).isEqualTo("null null null");
            assertThat(output.getAll().lines().filter((line) -> line.contains("The propagated context value")))
                .singleElement()
                .asString()
                .contains("'language'");
        }
        finally {
            MDC.remove("user");
            MDC.remove("request");
            TENANT.remove();
            LANGUAGE.remove();
            ContextRegistry.getInstance().removeThreadLocalAccessor(Slf4jThreadLocalAccessor.KEY);
            ContextRegistry.getInstance().removeThreadLocalAccessor("tenant");
            ContextRegistry.getInstance().removeThreadLocalAccessor("language");
        }
    }

    private static String ask(TestMember member) {
        return member.hub().ask("a", "what do you know?", String.class).join();
    }

    @HubProcess("listener")
    static class Listener extends SleepingChild implements MessageReceiver<String> {

        @Override
        public Object receive(String message) {
            return MDC.get("request") + " " + TENANT.get() + " " + LANGUAGE.get();
        }

    }

}
