package io.processhub.hazelcast;

import java.util.Collection;

import com.hazelcast.cluster.Member;
import com.hazelcast.splitbrainprotection.SplitBrainProtectionFunction;
import io.processhub.runtime.QuorumGuard;

/**
 * A split-brain protection function that allows writes to a hub's maps only while the
 * cluster has enough members. Hazelcast evaluates it after each membership change and at
 * each heartbeat, and caches the result in between. Writes are rejected until the first
 * evaluation, one heartbeat after startup, and until the cluster has had enough members.
 * This class is thread-safe.
 */
public final class MapQuorum implements SplitBrainProtectionFunction, QuorumGuard {

    private volatile int required;

    /**
     * Create a function.
     * @param required the initial minimum number of members
     */
    public MapQuorum(int required) {
        this.required = required;
    }

    @Override
    public void require(int members) {
        this.required = members;
    }

    @Override
    public boolean apply(Collection<Member> members) {
        return members.size() >= this.required;
    }

    @Override
    public String toString() {
        return "MapQuorum(" + this.required + ")";
    }

}
