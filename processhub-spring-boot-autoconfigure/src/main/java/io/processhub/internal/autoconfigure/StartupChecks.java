package io.processhub.internal.autoconfigure;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;

import javax.sql.DataSource;

import io.processhub.internal.autoconfigure.properties.ClusterProperties;
import io.processhub.internal.runtime.HubStartException;
import io.processhub.internal.store.jdbc.session.ServerSessions;
import io.processhub.internal.type.ChildTypes;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;

/**
 * Fails startup if the application has left a choice open whose default could lose data,
 * or expose it. {@link DerivedDefaults} makes the choices that follow from the
 * application.
 */
final class StartupChecks {

    private static final String USE_DATABASE = "With PostgreSQL, MySQL or MariaDB, add spring-boot-starter-jdbc and the"
            + " driver, and set spring.datasource.url instead.";

    private StartupChecks() {
    }

    /** Reject a database that was not known when the beans were defined. */
    static void requireChoiceForDatabase(ObjectProvider<DataSource> databases) {
        if (!databases.stream().map(ServerSessions::findUrl).allMatch(DerivedDefaults::isEmbedded)) {
            throw new HubStartException(
                    "The application has a database, but the hub would not use it. The database preset applies by"
                            + " itself only with Spring JDBC and spring.datasource.url.",
                    """
                            Add one of these lines to the configuration. If members are running, stop them all first.
                                processhub.preset=database          (store children and form the cluster in the database)
                                processhub.durability.store=none    (keep children and their states only in memory)""");
        }
    }

    /** Reject the types whose state a restart would lose unnoticed. */
    static void requireNoState(ChildTypes types) {
        List<String> stateful = types.names()
            .stream()
            .filter((type) -> types.stateType(type) != null && types.isDurable(type))
            .toList();
        if (!stateful.isEmpty()) {
            throw new HubStartException(
                    "The child types " + stateful + " have a State, but the hub has no database. All states would be"
                            + " lost when the last member stops.",
                    "To keep them only in memory, add this line to the configuration:\n"
                            + "    processhub.durability.store=none\n"
                            + "Instances on several machines then also need processhub.cluster.bind-address, or each has its own states.\n"
                            + USE_DATABASE);
        }
    }

    /** Reject the default of loopback where each instance has a network of its own. */
    static void requireAddressOnPlatform(Environment environment, ClusterProperties cluster) {
        CloudPlatform platform = CloudPlatform.getActive(environment);
        if (platform != null && platform != CloudPlatform.NONE
                && cluster.join().mode() != ClusterProperties.Join.Mode.SINGLE
                && !DerivedDefaults.isSet(environment, DerivedDefaults.BIND_ADDRESS)) {
            throw new HubStartException(
                    "The application runs on " + platform + ", but the hub listens on loopback by default. Its"
                            + " instances would never meet, and each would run every child.",
                    """
                            Add these lines to the configuration:
                                processhub.cluster.bind-address=auto
                                processhub.cluster.join.members=<host:5701 of each instance, or a name for all>
                            If only one instance ever runs, even during a deployment, add this line instead:
                                processhub.cluster.join.mode=single
                            """ + USE_DATABASE);
        }
    }

    /**
     * Require a partition tolerance strategy and a decision on TLS, if other machines can
     * reach the member.
     * @param address an IP address, a pattern such as {@code 10.*.*.*}, or a host name
     */
    static void requireChoicesBeyondLoopback(Environment environment, String address) {
        List<String> missing = new ArrayList<>();
        for (String hub : DerivedDefaults.hubPrefixes(environment)) {
            String strategy = DerivedDefaults.valueFor(environment, hub, DerivedDefaults.STRATEGY);
            String size = "partition-tolerance.majority-quorum.initial-cluster-size";
            if (strategy.isEmpty()) {
                missing.add(hub + DerivedDefaults.STRATEGY + "=majority-quorum    (or divergence, under which both"
                        + " sides of a partition run every child, and one side's changes are lost)");
            }
            if ((strategy.isEmpty() || strategy.equals("majority-quorum"))
                    && DerivedDefaults.valueFor(environment, hub, size).isEmpty()) {
                missing.add(hub + size + "=<the number of members, at least 3 to survive the loss of one>");
            }
        }
        if (!DerivedDefaults.isSet(environment, "cluster.ssl.bundle")
                && !DerivedDefaults.isSet(environment, DerivedDefaults.GENERATE_KEYS)) {
            missing.add("processhub.cluster.ssl.bundle=<the name of an SSL bundle>    (or turn TLS off with"
                    + " processhub.cluster.ssl.generate-keys=false, so that anyone who reaches the port can join)");
        }
        if (!missing.isEmpty() && !isLoopback(address)) {
            throw new HubStartException(
                    "Other machines can reach this member at " + address
                            + ", so it needs a partition tolerance strategy and a decision on TLS.",
                    "Add these lines to the configuration of all members:\n    " + String.join("\n    ", missing)
                            + "\nMembers on several machines also need a way to find each other, such as this one:"
                            + "\n    processhub.cluster.join.members=<host:5701 of each instance, or a name for all>"
                            + "\nWith a database, processhub.preset=database replaces all of these.");
        }
    }

    static boolean isLoopback(String address) {
        try {
            return InetAddress.ofLiteral(address).isLoopbackAddress();
        }
        catch (IllegalArgumentException ex) {
            return address.startsWith("127.");
        }
    }

}
