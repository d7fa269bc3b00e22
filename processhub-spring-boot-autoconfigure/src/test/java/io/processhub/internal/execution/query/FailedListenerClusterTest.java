package io.processhub.internal.execution.query;

import java.time.Duration;

import io.processhub.PlainApplication;
import io.processhub.StateWatch;
import io.processhub.internal.member.hub.LocalHub;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import io.processhub.test.ClusterTestKit;
import io.processhub.test.TestMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.web.servlet.mvc.method.annotation.SseEmitter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Tests what is logged when the listener of a watch throws. */
@Tag("watches")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class FailedListenerClusterTest {

    @Test
    void failureIsLoggedWithItsCauseUnlessTheApplicationClosesTheWatch(CapturedOutput output) {
        try (ClusterTestKit cluster = TestApplications.kit(Application.class)) {
            TestMember member = cluster.join();
            SseEmitter events = new SseEmitter();
            events.complete();
            StateWatch watch = member.hub().watch("streamed", String.class, (state) -> events.send(state.orElse("")));
            await().until(() -> member.bean(LocalHub.class).watches().keys().isEmpty());
            watch.close();

            member.hub().watch("broken", String.class, (_) -> {
                throw new IllegalArgumentException("no such currency");
            });

            await().until(() -> {
                Time.advance(Duration.ofSeconds(1));
                return output.getAll().contains("child broken has ended");
            });
            assertThat(output).contains("its listener failed: java.lang.IllegalArgumentException: no such currency")
                .doesNotContain("child streamed has ended");
        }
    }

    @PlainApplication
    static class Application {

    }

}
