package io.processhub.internal.hazelcast.bridge;

import com.hazelcast.instance.BuildInfoProvider;
import com.hazelcast.instance.impl.HazelcastInstanceFactory;
import com.hazelcast.internal.util.AddressUtil;
import com.hazelcast.internal.util.AddressUtil.AddressHolder;
import com.hazelcast.internal.util.ThreadUtil;

/** Static functions that Hazelcast offers only in non-public classes. */
public final class HazelcastInternals {

    /**
     * The name of the class whose static initializer warns about missing JVM flags. It is
     * also the name of the logger for that warning.
     */
    public static final String INSTANCE_FACTORY = "com.hazelcast.instance.impl.HazelcastInstanceFactory";

    private HazelcastInternals() {
    }

    /** Return the version of Hazelcast on the class path. */
    public static String version() {
        return BuildInfoProvider.getBuildInfo().getVersion();
    }

    public static boolean isPartitionThread() {
        return ThreadUtil.isRunningOnPartitionThread();
    }

    /** Split an entry of a member list, without a DNS lookup. */
    public static HostAndPort parseAddress(String entry, int defaultPort) {
        AddressHolder parts = AddressUtil.getAddressHolder(entry, defaultPort);
        return new HostAndPort(parts.getAddress(), parts.getPort());
    }

    public record HostAndPort(String host, int port) {
    }

}
