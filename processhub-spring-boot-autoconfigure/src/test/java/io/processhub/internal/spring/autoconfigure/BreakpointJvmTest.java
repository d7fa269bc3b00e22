package io.processhub.internal.spring.autoconfigure;

import java.nio.file.Path;
import java.time.Duration;

import io.processhub.support.MemberJvms;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Stops one of two members that have no settings, as a debugger does. */
@Tag("configuration")
@Tag("cluster")
@Tag("long")
class BreakpointJvmTest {

    private static final int CHILDREN = 30;

    @ParameterizedTest
    @ValueSource(strings = { "oldest", "youngest" })
    void aPausedMemberKeepsItsChildrenUntilItIsKilled(String name, @TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            TestJvm oldest = members.start("oldest", TestCluster.PRODUCT_DEFAULTS, "test.children=" + CHILDREN);
            members.awaitRunning(CHILDREN, "oldest");
            TestJvm youngest = members.start("youngest", TestCluster.PRODUCT_DEFAULTS);
            members.awaitRunning(CHILDREN, "oldest", "youngest");
            awaitNoMoves(members, Duration.ofSeconds(2));
            TestJvm paused = name.equals("oldest") ? oldest : youngest;
            var before = members.recorder.running();
            int lostByMoves = members.recorder.violations().size();

            paused.pause();
            await().during(Duration.ofSeconds(20)).until(() -> members.recorder.running().equals(before));
            paused.resume();
            awaitNoMoves(members, Duration.ofSeconds(6));
            assertThat(members.recorder.running()).isEqualTo(before);
            assertThat(members.recorder.violations()).hasSize(lostByMoves);

            paused.kill();
            members.awaitRunning(CHILDREN, name.equals("oldest") ? "youngest" : "oldest");
        }
    }

    private static void awaitNoMoves(MemberJvms members, Duration duration) {
        await().during(duration).until(() -> members.recorder.takeMoves().isEmpty());
    }

}
