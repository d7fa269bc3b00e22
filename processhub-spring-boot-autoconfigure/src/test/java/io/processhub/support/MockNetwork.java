package io.processhub.support;

import com.hazelcast.config.Config;
import com.hazelcast.core.HazelcastInstance;
import com.hazelcast.test.HazelcastTestSupport;
import com.hazelcast.test.SplitBrainTestSupport;
import com.hazelcast.test.TestHazelcastInstanceFactory;
import io.processhub.hazelcast.HazelcastConfigs;
import io.processhub.hazelcast.HazelcastSettings;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

import static org.awaitility.Awaitility.await;

/**
 * Starts Hazelcast members on Hazelcast's mock network, which can be partitioned, and
 * terminates them after each test.
 */
public final class MockNetwork implements AfterEachCallback {

    private final TestHazelcastInstanceFactory factory;

    public MockNetwork(int members) {
        this.factory = new TestHazelcastInstanceFactory(members);
    }

    public HazelcastInstance start() {
        return start(HazelcastConfigs.of(HazelcastSettings.DEFAULT));
    }

    public HazelcastInstance start(Config config) {
        return this.factory.newHazelcastInstance(config);
    }

    public void disconnect(HazelcastInstance one, HazelcastInstance other) {
        SplitBrainTestSupport.blockCommunicationBetween(one, other);
        HazelcastTestSupport.closeConnectionBetween(one, other);
    }

    public void reconnect(HazelcastInstance one, HazelcastInstance other) {
        SplitBrainTestSupport.unblockCommunicationBetween(one, other);
    }

    /** Disconnect the two members of a cluster and wait until each is alone. */
    public void split(HazelcastInstance one, HazelcastInstance other) {
        disconnect(one, other);
        await().atMost(TestApplications.LONG).until(() -> size(one) == 1 && size(other) == 1);
    }

    /** Reconnect two members and wait until they form one cluster. */
    public void merge(HazelcastInstance one, HazelcastInstance other) {
        reconnect(one, other);
        await().atMost(TestApplications.LONG).until(() -> size(one) == 2 && size(other) == 2);
    }

    private static int size(HazelcastInstance member) {
        return member.getCluster().getMembers().size();
    }

    @Override
    public void afterEach(ExtensionContext context) {
        this.factory.terminateAll();
    }

}
