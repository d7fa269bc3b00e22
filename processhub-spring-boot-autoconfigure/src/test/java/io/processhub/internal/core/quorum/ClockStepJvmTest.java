package io.processhub.internal.core.quorum;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

import io.processhub.Member;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.DeployedApplication;
import io.processhub.support.LongRun;
import io.processhub.support.MemberJvms;
import io.processhub.support.Prerequisites;
import io.processhub.support.TestApplications;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.context.ConfigurableApplicationContext;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

/** Steps the wall clock of real members with libfaketime, as NTP would. */
@Tag("quorum")
@Tag("long")
class ClockStepJvmTest {

    private static final int CHILDREN = 30;

    /** The heartbeat timeout of these members, and two more heartbeats. */
    private static final Duration DETECTION = Duration.ofSeconds(7);

    /** Offsets from the real time in seconds. The long run applies all of them. */
    private static final List<String> OFFSETS = List.of("-4", "+100", "+90", "-86400", "+31536000", "+0");

    @Test
    void aStepMovesNoChildAndLaterMembersShareTheClusterTime(@TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            members.start("oldest", clock(members.write("oldest.clock", "+0")), "test.children=" + CHILDREN);
            members.awaitRunning(CHILDREN, "oldest");
            try (ConfigurableApplicationContext local = TestApplications
                .run(new SpringApplicationBuilder(DeployedApplication.class), members.properties("local"))) {
                ProcessHubTemplate hub = local.getBean(ProcessHubTemplate.class);
                members.awaitRunning(CHILDREN, "oldest", "local");
                await("the join has moved its last child").during(Duration.ofSeconds(2))
                    .until(() -> members.recorder.takeMoves().isEmpty());
                List<Member> before = hub.members();
                members.recorder.takeMoves();

                for (String offset : OFFSETS.subList(0, LongRun.size(2, OFFSETS.size()))) {
                    members.write("oldest.clock", offset);
                    await("both members stay after the step to " + offset).during(DETECTION)
                        .until(() -> hub.members().equals(before));
                    assertThat(members.recorder.takeMoves()).isEmpty();
                }

                // The order of versions in a deployment must not follow the local clock.
                members.start("new", clock(members.write("new.clock", "-86400")), "spring.application.version=2");
                await().until(() -> hub.members().size() == 3);
                assertThat(hub.localMember().application().isOutdatedBy(hub.members().getLast().application()))
                    .as("the version that started last is the newer one")
                    .isTrue();
                assertThat(members.recorder.violations()).noneMatch((fault) -> fault.contains("runs twice"));
            }
        }
    }

    /** Give the wall clock of a JVM the offset in this file. */
    private static UnaryOperator<TestJvm.Builder> clock(Path offset) throws IOException {
        List<String> variables = List.of("LD_PRELOAD=" + libfaketime(), "FAKETIME_TIMESTAMP_FILE=" + offset,
                "FAKETIME_CACHE_DURATION=1", "FAKETIME_DONT_FAKE_MONOTONIC=1", "FAKETIME_FORCE_MONOTONIC_FIX=0");
        return (jvm) -> jvm.environment(variables);
    }

    private static Path libfaketime() throws IOException {
        Path libraries = Path.of("/usr/lib");
        try (Stream<Path> architectures = Files.isDirectory(libraries) ? Files.list(libraries) : Stream.empty()) {
            List<Path> found = Stream.concat(Stream.of(libraries), architectures)
                .map((parent) -> parent.resolve("faketime/libfaketimeMT.so.1"))
                .filter(Files::exists)
                .toList();
            Prerequisites.require(!found.isEmpty(), "libfaketime is not installed (Debian: faketime)");
            return found.getFirst();
        }
    }

}
