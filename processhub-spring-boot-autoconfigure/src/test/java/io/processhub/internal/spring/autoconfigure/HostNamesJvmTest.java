package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

import io.processhub.internal.hazelcast.HazelcastMember;
import io.processhub.support.MemberJvms;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.context.annotation.Bean;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Members with their own bind addresses that list each other by host name. The JVMs
 * resolve names from a file that the test changes.
 */
@Tag("cluster")
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs several loopback addresses")
@Tag("long")
class HostNamesJvmTest {

    private static final int CHILDREN = 20;

    @Test
    void membersMeetWhenANameResolvesLateAndWhenItsAddressChanges(@TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            Path hosts = members.write("hosts", "");
            TestJvm one = start(members, hosts, "one", "127.0.0.11", "test.children=" + CHILDREN);
            TestJvm two = start(members, hosts, "two", "127.0.0.12");
            members.awaitRunning(CHILDREN, "one");
            members.awaitUp("two");
            assertThat(one.log()).containsOnlyOnce("has reached none of its peers")
                .contains("two.test:" + members.cluster.port() + " (unknown host)");

            members.write("hosts", "127.0.0.11 one.test\n127.0.0.12 two.test\n");
            members.awaitRunning(CHILDREN, "one", "two");
            one.awaitLog("has now reached its peers");

            two.terminate();
            members.awaitRunning(CHILDREN, "one");
            members.write("hosts", "127.0.0.11 one.test\n127.0.0.13 two.test\n");
            TestJvm moved = start(members, hosts, "moved", "two.test");
            members.awaitRunning(CHILDREN, "one", "moved");
            assertThat(moved.log()).contains("runs on 127.0.0.13:");
            assertThat(TestJvm.warnings(moved.log())).isEmpty();
            assertThat(members.recorder.violations()).noneMatch((fault) -> fault.contains("runs twice"));
        }
    }

    /**
     * Hazelcast decides by the addresses which cluster starts the merge, so both orders
     * are tried.
     */
    @ParameterizedTest
    @CsvSource({ "127.0.0.11, 127.0.0.12", "127.0.0.12, 127.0.0.11" })
    void membersMeetIfOnlyOneCanResolveTheOther(String first, String second, @TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            start(members, members.write("none", ""), "one", first, "test.children=" + CHILDREN);
            start(members, members.write("hosts", ""), "two", second);
            members.awaitRunning(CHILDREN, "one");
            members.awaitUp("two");
            members.write("hosts", first + " one.test\n");
            members.awaitRunning(CHILDREN, "one", "two");
        }
    }

    /** As in a scaled Compose service or a headless Kubernetes service. */
    @Test
    void oneNameCanStandForAllMembers(@TempDir Path directory) throws Exception {
        try (MemberJvms members = new MemberJvms(directory)) {
            Path hosts = members.write("hosts", "127.0.0.11 one.test\n127.0.0.12 one.test\n");
            start(members, hosts, "one", "127.0.0.11", "test.children=" + CHILDREN);
            members.awaitRunning(CHILDREN, "one");
            TestJvm two = start(members, hosts, "two", "127.0.0.12");
            members.awaitRunning(CHILDREN, "one", "two");
            assertThat(two.log()).doesNotContain("has reached none of its peers");
        }
    }

    private static TestJvm start(MemberJvms members, Path hosts, String name, String bindAddress, String... more)
            throws IOException {
        String peers = "one.test:%1$d,two.test:%1$d".formatted(members.cluster.port());
        return members.start(name,
                (jvm) -> jvm.options("-Djdk.net.hosts.file=" + hosts, "-Dsun.net.inetaddr.ttl=0",
                        "-Dsun.net.inetaddr.negative.ttl=0"),
                TestCluster.merge(List.of("processhub.cluster.bind-address=" + bindAddress,
                        "processhub.cluster.join.members=" + peers,
                        "spring.main.sources=" + FrequentMerges.class.getName()), more));
    }

    /** Searches for other clusters every second instead of every five seconds. */
    static class FrequentMerges {

        @Bean
        HazelcastMember.Starter starter() {
            return (config) -> HazelcastMember.start(config.setProperty("hazelcast.merge.first.run.delay.seconds", "1")
                .setProperty("hazelcast.merge.next.run.delay.seconds", "1"));
        }

    }

}
