package io.processhub.internal.spring.autoconfigure;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import javax.sql.DataSource;

import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.hazelcast.TrainingRun;
import io.processhub.internal.storage.jdbc.session.ServerSessions;
import io.processhub.internal.support.startup.HubStartException;

import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.cloud.CloudPlatform;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Fails startup if the application has left a choice open whose default could lose data,
 * or expose it. {@link DerivedDefaults} makes the choices that follow from the
 * application.
 */
final class StartupChecks {

    private static final String BATCH_RUNNER = "org.springframework.boot.batch.autoconfigure.JobLauncherApplicationRunner";

    private static final String BIND_ADDRESS = "    processhub.cluster.bind-address=auto\n";

    private static final String USE_DATABASE = """
                processhub.preset=database
                processhub.durability.initialize-schema=always    (unless your migrations create the hub's tables)
            """;

    private StartupChecks() {
    }

    /** Describe how to give the hub a {@code DataSource}. */
    static String adviseOnDataSource(ListableBeanFactory beans) {
        if (beans.getBeanNamesForType(DataSource.class).length > 1) {
            return "Mark one of the DataSources with @Primary or @ProcessHubDataSource.";
        }
        return "With PostgreSQL, MySQL or MariaDB, add org.springframework.boot:spring-boot-starter-jdbc and the JDBC driver"
                + (hasBean(beans, "io.r2dbc.spi.ConnectionFactory")
                        ? ", and declare a DataSource bean with DataSourceBuilder, because Spring Boot creates none beside R2DBC. Then add these lines:\n"
                        : ", and add these lines:\n    spring.datasource.url=<the JDBC URL>\n")
                + USE_DATABASE;
    }

    private static boolean hasBean(ListableBeanFactory beans, String type) {
        return ClassUtils.isPresent(type, null)
                && beans.getBeanNamesForType(ClassUtils.resolveClassName(type, null), true, false).length > 0;
    }

    /** Reject a database that was not known when the beans were defined. */
    static void requireChoiceForDatabase(ListableBeanFactory beans) {
        ObjectProvider<DataSource> all = beans.getBeanProvider(DataSource.class);
        DataSource selected = HubDataSources.select(beans, all);
        Stream<DataSource> databases = (selected != null) ? Stream.of(selected) : all.stream();
        if (!databases.map(ServerSessions::findUrl).allMatch(DerivedDefaults::isEmbedded)) {
            throw new HubStartException(
                    "The application has a database, but the hub would not use it. The database preset applies by"
                            + " itself only with Spring JDBC and spring.datasource.url, or with a container.",
                    "To store children and form the cluster in the database, stop all members, and add these lines:\n"
                            + USE_DATABASE
                            + "To keep children and their states only in memory, add this line instead:\n"
                            + "    processhub.durability.store=none");
        }
    }

    /** Reject a batch job that would become a worker without having asked for that. */
    static void requireChoiceForJob(Environment environment, ListableBeanFactory beans) {
        if (hasBean(beans, BATCH_RUNNER) && !DerivedDefaults.isSet(environment, "cluster.call-only")
                && !DerivedDefaults.isTest(environment) && !TrainingRun.isActive()) {
            throw new HubStartException(
                    "Spring Boot runs a batch job at startup. As a worker, this instance would take over children"
                            + " from the running members, and would not exit after the job.",
                    """
                            Add one of these lines to the configuration:
                                processhub.cluster.call-only=true     (for a job, which may call children and then exits)
                                processhub.cluster.call-only=false    (for a worker that keeps running)""");
        }
    }

    /** Reject the types whose state a restart would lose unnoticed. */
    static void requireNoState(ChildTypes types, Environment environment, ListableBeanFactory beans) {
        List<String> stateful = types.names()
            .stream()
            .filter((type) -> types.stateType(type) != null && types.isDurable(type))
            .toList();
        if (!stateful.isEmpty()) {
            throw new HubStartException(
                    "The child types " + stateful + " have a State, but the hub has no database. All states would be"
                            + " lost when the last member stops.",
                    "To keep them only in memory, add this to the configuration:\n"
                            + "    processhub.durability.store=none\n"
                            + (lacksAddressOnPlatform(environment) ? BIND_ADDRESS + adviseOnNetwork(environment)
                                    : "Instances on several machines then also need processhub.cluster.bind-address, or each has its own states.\n")
                            + "To store them, give the hub a database instead. " + adviseOnDataSource(beans));
        }
    }

    private static boolean lacksAddressOnPlatform(Environment environment) {
        CloudPlatform platform = CloudPlatform.getActive(environment);
        return platform != null && platform != CloudPlatform.NONE
                && !DerivedDefaults.value(environment, "processhub.cluster.join.mode").equalsIgnoreCase("single")
                && !DerivedDefaults.isSet(environment, DerivedDefaults.BIND_ADDRESS);
    }

    /** Reject the default of loopback where each instance has a network of its own. */
    static void requireAddressOnPlatform(Environment environment, ListableBeanFactory beans) {
        if (lacksAddressOnPlatform(environment)) {
            throw new HubStartException(
                    "The application runs on " + CloudPlatform.getActive(environment)
                            + ", but the hub listens on loopback by default. Its"
                            + " instances would never meet, and each would run every child.",
                    "Add these lines to the configuration:\n" + BIND_ADDRESS + adviseOnNetwork(environment) + """
                            If only one instance ever runs, even during a deployment, add this line instead:
                                processhub.cluster.join.mode=single
                            If this machine is not part of that platform, add this line instead:
                                spring.main.cloud-platform=none
                            The members can also meet in a database.\s""" + adviseOnDataSource(beans));
        }
    }

    /**
     * Require a partition tolerance strategy and a decision on TLS, if other machines can
     * reach the member.
     * @param address an IP address, a pattern such as {@code 10.*.*.*}, or a host name
     */
    static void requireChoicesBeyondLoopback(Environment environment, String address) {
        if (!missingBeyondLoopback(environment).isEmpty() && !isLoopback(address)) {
            throw new HubStartException(
                    "Other machines can reach this member at " + address
                            + ", so it needs a partition tolerance strategy and a decision on TLS.",
                    "Add these lines to the configuration of all members:\n" + adviseOnNetwork(environment)
                            + "With a database, processhub.preset=database replaces all of these.");
        }
    }

    private static String adviseOnNetwork(Environment environment) {
        return missingBeyondLoopback(environment).stream()
            .map((line) -> "    " + line + "\n")
            .collect(Collectors.joining())
                + "    processhub.cluster.join.members=<host:5701 of each instance, or a name for all>"
                + "    (unless the members find each other in another way)\n";
    }

    private static List<String> missingBeyondLoopback(Environment environment) {
        List<String> missing = new ArrayList<>();
        for (String hub : DerivedDefaults.hubs(environment)) {
            String strategy = DerivedDefaults.valueFor(environment, hub, DerivedDefaults.STRATEGY);
            String size = "partition-tolerance.majority-quorum.initial-cluster-size";
            if (strategy.isEmpty()) {
                missing.add(DerivedDefaults.prefixOf(hub) + DerivedDefaults.STRATEGY
                        + "=majority-quorum    (or divergence, under which both"
                        + " sides of a partition run every child, and one side's changes are lost)");
            }
            if ((strategy.isEmpty() || strategy.equals("majority-quorum"))
                    && DerivedDefaults.valueFor(environment, hub, size).isEmpty()) {
                missing.add(DerivedDefaults.prefixOf(hub) + size
                        + "=<the number of members, at least 3 to survive the loss of one>");
            }
        }
        if (!DerivedDefaults.isSet(environment, "cluster.ssl.bundle")
                && !DerivedDefaults.isSet(environment, DerivedDefaults.GENERATE_KEYS)) {
            missing.add("processhub.cluster.ssl.bundle=<the name of an SSL bundle>    (or turn TLS off with"
                    + " processhub.cluster.ssl.generate-keys=false, so that anyone who reaches the port can join)");
        }
        return missing;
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
