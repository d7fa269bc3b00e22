package io.processhub.internal.hazelcast;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.stream.Stream;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.support.FixedPlacement;
import io.processhub.support.HazelcastMembers;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests which Hazelcast messages are logged when the application's log levels suppress
 * nothing.
 */
@Tag("cluster")
@Tag("actuator")
class MemberLogClusterTest {

    private static final String PARTITIONS = "com.hazelcast.internal.partition.operation.PromotionCommitOperation";

    private final Logger hazelcast = (Logger) LoggerFactory.getLogger("com.hazelcast");

    private final ch.qos.logback.classic.Level before = this.hazelcast.getLevel();

    private final ListAppender<ILoggingEvent> lines = new ListAppender<>();

    @BeforeEach
    void listen() {
        this.lines.start();
        this.hazelcast.addAppender(this.lines);
        this.hazelcast.setLevel(ch.qos.logback.classic.Level.INFO);
    }

    @AfterEach
    void stopListening() {
        this.hazelcast.setLevel(this.before);
        this.hazelcast.detachAppender(this.lines);
    }

    private List<ILoggingEvent> linesOf(Config config) {
        this.lines.list.clear();
        HazelcastMember.start(config.setProperty("hazelcast.phone.home.enabled", "false")).shutdown();
        return this.lines.list.stream().filter((line) -> line.getLevel() == ch.qos.logback.classic.Level.INFO).toList();
    }

    @Test
    void embeddedMemberLogsNoInfoUnlessRequested() {
        assertThat(linesOf(HazelcastMembers.singleMemberConfig())).isEmpty();
        assertThat(linesOf(HazelcastConfigs.tellAll(HazelcastMembers.singleMemberConfig()))).isNotEmpty();
    }

    @Test
    void otherInstancesInJvmAreNotFiltered() {
        HazelcastInstance own = HazelcastMember.start(HazelcastMembers.singleMemberConfig());
        try {
            Config foreign = new Config("foreign").setProperty("hazelcast.logging.type", "slf4j");
            foreign.setProperty("hazelcast.socket.bind.any", "false");
            foreign.getNetworkConfig()
                .setPort(FixedPlacement.ports())
                .getJoin()
                .getAutoDetectionConfig()
                .setEnabled(false);
            foreign.getNetworkConfig().getInterfaces().setEnabled(true).addInterface("127.0.0.1");
            assertThat(linesOf(foreign)).isNotEmpty();
        }
        finally {
            own.shutdown();
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|',
            textBlock = """
                    # level | logger | message | running | logged
                    SEVERE  | internal.partition.operation.PromotionCommitOperation | Promotion of 135 partitions failed. | true | true
                    SEVERE  | internal.partition.operation.PromotionCommitOperation | Promotion of 135 partitions failed. | false | false
                    SEVERE  | map.impl.mapstore.writebehind.StoreWorker | lost | false | true
                    WARNING | spi.impl.operationservice.Operations | Future.complete(Object) on completed future. Request: … | true | false
                    WARNING | spi.impl.operationservice.Operations | Future.complete(Object) on completed future. Request: … | false | false
                    SEVERE  | internal.cluster.impl.operations.LockClusterStateOp | Still have pending migration tasks, cannot lock cluster state! New state: … | true | false
                    WARNING | internal.cluster.impl.TcpIpJoiner | While changing cluster state to FROZEN! … | true | false
                    WARNING | internal.cluster.impl.TcpIpJoiner | Could not change cluster state to FROZEN in time. | true | true
                    """)
    void onlyShutdownFailuresLateResponsesAndRetriedMergesAreSuppressed(String level, String logger, String message,
            boolean running, boolean logged) {
        LogRecord line = line(Level.parse(level), "com.hazelcast." + logger, message);
        assertThat(MemberLogFilter.isRelevant(line, running)).isEqualTo(logged);
    }

    @Test
    void failureCausedByDepartedMemberIsSuppressed() {
        LogRecord commit = line(Level.SEVERE, PARTITIONS, "Promotion commit to [127.0.0.1]:5701 failed");
        commit.setThrown(new ExecutionException(
                new IllegalStateException("Caller is not master node! Caller: [127.0.0.1]:5702, Master: null")));
        assertThat(MemberLogFilter.isRelevant(commit, true)).isFalse();
    }

    @Test
    void heartbeatsThatKeepArrivingExpiredAreReportedOnceButABurstAfterAPauseIsNot() {
        MemberLogFilter.ExpiredHeartbeats expired = new MemberLogFilter.ExpiredHeartbeats(Duration.ofSeconds(1));
        List<Integer> reported = Stream.of(0, 1, 2, 3, 10_000, 10_001, 20_000, 21_000, 22_000, 23_000, 24_000)
            .filter((millis) -> expired.isPersistent(Duration.ofMillis(millis).toNanos()))
            .toList();
        assertThat(reported).containsExactly(22_000);
    }

    private static LogRecord line(Level level, String logger, String message) {
        LogRecord line = new LogRecord(level, message);
        line.setLoggerName(logger);
        return line;
    }

}
