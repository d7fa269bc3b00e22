package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.net.ServerSocket;
import java.util.List;

import com.hazelcast.core.Hazelcast;
import com.hazelcast.core.HazelcastInstance;
import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubEntity;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.State;
import io.processhub.support.FixedPlacement;
import io.processhub.support.SleepingChild;
import io.processhub.support.TestApplications;
import io.processhub.support.TestCluster;
import io.processhub.support.Ticker;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.ComponentScan;
import org.springframework.context.annotation.FilterType;
import org.springframework.context.annotation.Import;
import org.springframework.context.annotation.Scope;
import org.springframework.core.env.Environment;
import org.springframework.stereotype.Component;
import org.springframework.stereotype.Service;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatException;

/** Tests the failure reports of applications that cannot start. */
@Tag("configuration")
@ExtendWith(OutputCaptureExtension.class)
@Tag("variation")
class FailureReportClusterTest {

    private final TestCluster cluster = new TestCluster();

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`',
            textBlock = """
                    unknown-strategy | 3:15 | 'processhub.distribution.strategy'         | 'consistant-hashing' | did you mean 'consistent-hashing'?
                    negative-window  | 3:13 | 'processhub.restart.within'                | '-1s'                | PT-1S (expected: more than 0, at most 365 days)
                    no-such-port     | 3:11 | 'processhub.cluster.port'                  | '99999'              | 99999 (expected: 1 to 65535)
                    unknown-mode     | 3:11 | 'processhub.restart.mode'                  | 'always'             | (expected: permanent, transient, temporary)
                    misspelt-mode    | 4:13 | 'processhub.cluster.join.mode'             | 'tpc'                | (expected: auto, single, tcp, discovery-client, kubernetes, database); did you mean 'tcp'?
                    misspelt-option  | 4:16 | 'processhub.migration.hot-swap.handovr'    | 'true'               | There is no setting 'handovr' here (expected: retention, handover,
                    misspelt-group   | 3:15 | 'processhub.migratoin.strategy'            | 'hot-swap'           | There is no setting 'migratoin' here; did you mean 'migration'?
                    misspelt-store   | 3:12 | 'processhub.durability.store'              | 'jbdc'               | (expected: none, jdbc, custom); did you mean 'jdbc'?
                    unknown-type     | 5:13 | 'processhub.children[1].type'              | 'tiker'              | did you mean 'ticker'?
                    refused-args     | 6:19 | 'processhub.children[0].args.interval'     | '-1s'                | PT-1S (expected: more than 0)
                    unbindable-args  | 6:19 | processhub.children[0].args.interval       | "soon"               | 'soon' is not a valid duration
                    misspelt-args    | 7:16 | 'processhub.children[0].args.cuont'        | '3'                  | Args has no property 'cuont' (expected: one of [interval, count]); did you mean 'count'?
                    void-args        | 6:19 | 'processhub.children[0].args.interval'     | '1s'                 | The child type takes no arguments.
                    same-id          | 4:12 | 'processhub.children[1].id'                | 'a'                  | Another child in the list has the same id.
                    blank-id         | 3:12 | 'processhub.children[0].id'                | ' '                  | child id: blank
                    quorum-size      | 4:35 | 'processhub.partition-tolerance.dynamic-quorum.quorum-size' | '101' | 101 (expected: 1 to 100 percent)
                    no-factor        | 4:27 | 'processhub.redundancy.replication.factor' | 'all'                | all (expected: a number from 1 to 100, or cluster-size)
                    no-model         | 4:26 | 'processhub.redundancy.replication.model'  | 'active-pasive'      | (expected: active-active, active-passive); did you mean 'active-passive'?
                    no-unit          | 2:21 | 'processhub.shutdown-timeout'              | '60'                 | 60 without a unit is 60 ms. Add a unit, such as 60s.
                    yaml-id          | 3:12 | 'processhub.children[0].id'                | 'false'              | YAML parses NO as false. Put the value in quotes: "NO"
                    wrong-place      | 2:13 | 'processhub.strategy'                      | 'majority-quorum'    | (expected: processhub.partition-tolerance.strategy)
                    no-shutdown      | 3:39 | 'processhub.children[0].shutdown'          | '0s'                 | PT0S (expected: more than 0, at most 365 days)
                    """)
    void aReportNamesPropertyValueFileAndLine(String file, String place, String property, String value, String reason,
            CapturedOutput output) {
        failWith(file);
        assertThat(output).contains("APPLICATION FAILED TO START", "[failures/" + file + ".yml] - " + place, property,
                value, reason);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            no-id   | 'processhub.children[0].id'             | not set (expected: 1 to 512 characters)
            no-quorum-size | 'processhub.partition-tolerance.static-quorum.quorum-size' | not set (expected: 1 or more)
            no-args | 'processhub.children[0].args.interval'  | null (expected: more than 0)
            """)
    void aReportNamesThePropertyThatIsNotSet(String file, String property, String reason, CapturedOutput output) {
        failWith(file);
        assertThat(output).contains("APPLICATION FAILED TO START", property, reason);
    }

    @Test
    void misplacedSecretIsReportedWithoutItsValue(CapturedOutput output) {
        failWith("secret");
        assertThat(output)
            .contains("APPLICATION FAILED TO START", "processhub.secret: There is no setting 'secret' here",
                    "processhub.cluster.secret")
            .doesNotContain("a-long-text");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            127.0.0.1:99999           | '127.0.0.1:99999' (expected: host:port, with a port from 1 to 65535)
            127.0.0.1:5701,10.0.0.1:x | '10.0.0.1:x' (expected: host:port
            127.0.0.1:5701,           | '' (expected: an address; check for an extra comma)
            """)
    void invalidMemberAddressIsReported(String members, String reason, CapturedOutput output) {
        fail("processhub.cluster.join.members=" + members);
        assertThat(output).contains("APPLICATION FAILED TO START", "processhub.cluster.join.members[", reason);
    }

    @Test
    void anOccupiedPortIsNamed(CapturedOutput output) throws IOException {
        int port = this.cluster.port();
        try (ServerSocket socket = FixedPlacement.listen(port)) {
            assertThat(socket.isBound()).isTrue();
            fail("processhub.cluster.join.mode=tcp", "processhub.cluster.join.members=127.0.0.1:" + port);
        }
        assertThat(output).contains("APPLICATION FAILED TO START", "127.0.0.1, port " + port + ": it is in use.",
                "processhub.cluster.port");
    }

    @Test
    void duplicateTypeNameIsReportedWithBothClasses(CapturedOutput output) {
        fail(OtherTicker.class);
        assertThat(output).contains("APPLICATION FAILED TO START", "Two child types have the name 'ticker'",
                Ticker.class.getName(), OtherTicker.class.getName(), "Give one of them another name");
    }

    @Test
    void entityTypesWhoseRangesCollideAreRejected(CapturedOutput output) {
        run(List.of(Application.class, Aa.class, Bb.class), this.cluster.properties());
        assertThat(output).contains("APPLICATION FAILED TO START", "'Aa' and 'BB' have the same hash code");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Clerk       | Parameter 0 of constructor in
            Scanning    | Parameter 0 of constructor in
            FieldClerk  | Field desk in
            ClerkMethod | Parameter 0 of method clerk in
            Assistants  | Parameter 0 of constructor in
            """)
    @Tag("extended")
    void missingDependencyOfChildTypeFailsStartup(String nestedClass, String place, CapturedOutput output)
            throws ClassNotFoundException {
        fail(Class.forName(getClass().getName() + "$" + nestedClass));
        assertThat(output).contains("APPLICATION FAILED TO START", place,
                "required a bean of type '" + Desk.class.getName() + "' that could not be found");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            ServiceWallet       | is not an entity or child type | instead of @Service or @Component
            ComponentFeed       | needs a ChildContext           | instead of @Service or @Component
            FieldService        | is not an entity or child type | hub.entity(Api.class, id)
            UnannotatedMethod   | is not an entity or child type | @Bean method with @HubEntity or @HubProcess
            SingletonMethod     | is not a prototype             | from the class to the method
            SetterWallet        | does not declare a State       | as a parameter of the constructor
            InjectsInterface    | InjectsInterface' requests     | hub.entity(Api.class, id)
            InjectsClassInField | InjectsClassInField' requests  | hub.entity(Api.class, id)
            InjectsChild        | bean 'consumer' requests       | hub.client(Api.class, id)
            ChildInjectsEntity  | requests this entity           | hub.entity(Api.class, id)
            InjectsStateless    | bean 'consumer' requests       | hub.client(Api.class, id)
            EntityInjectsEntity | bean 'payer' requests          | hub.entity(Api.class, id)
            """)
    void childThatSpringCreatesIsReportedWithTheRemedy(String nestedClass, String problem, String remedy,
            CapturedOutput output) throws ClassNotFoundException {
        fail(Class.forName(getClass().getName() + "$" + nestedClass));
        assertThat(output).contains("APPLICATION FAILED TO START", problem, remedy)
            .doesNotContain("Consider defining a bean");
    }

    @Test
    void unsuitableHazelcastInstanceIsReportedWithMissingSettings(CapturedOutput output) {
        fail(OwnInstance.class);
        assertThat(output).contains("APPLICATION FAILED TO START",
                "The hub cannot use the application's Hazelcast instance:", "hazelcast.shutdownhook.enabled",
                "HigherEpochMergePolicy", "HazelcastConfigs.complete(config)", "@Bean(defaultCandidate = false)");
        assertThat(Hazelcast.getAllHazelcastInstances())
            .noneMatch((instance) -> instance.getConfig().getClusterName().equals(this.cluster.name()));
    }

    @Test
    void conflictingTimeoutsAreReportedWithTheirValues(CapturedOutput output) {
        fail("processhub.partition-tolerance.strategy=majority-quorum", "processhub.lease-duration=3s",
                "processhub.cluster.heartbeat-timeout=5s");
        assertThat(output).contains("APPLICATION FAILED TO START",
                "The lease and failure detection settings conflict:" + System.lineSeparator() + "    - ",
                "processhub.cluster.heartbeat-timeout is 5s, less than twice processhub.lease-duration, 3s",
                "Set processhub.cluster.heartbeat-timeout to 6s or more", "on all members");
    }

    /** Start with only this file, because command-line properties would override it. */
    private static void failWith(String file) {
        run(List.of(Application.class), "spring.config.location=classpath:failures/" + file + ".yml");
    }

    private void fail(Class<?> source) {
        run(List.of(Application.class, source), this.cluster.properties());
    }

    private void fail(String... properties) {
        run(List.of(Application.class), this.cluster.properties(properties));
    }

    private static void run(List<Class<?>> sources, String... properties) {
        SpringApplicationBuilder application = new SpringApplicationBuilder(sources.toArray(Class<?>[]::new));
        assertThatException().isThrownBy(() -> TestApplications.run(application, properties).close());
    }

    @PlainApplication
    @Import({ Ticker.class, SleepingChild.class })
    static class Application {

    }

    /** A dependency for which no bean is defined. */
    interface Desk {

    }

    @HubProcess("clerk")
    static class Clerk extends SleepingChild {

        Clerk(Desk desk) {
        }

    }

    @ComponentScan(useDefaultFilters = false,
            includeFilters = @ComponentScan.Filter(type = FilterType.ASSIGNABLE_TYPE, classes = Clerk.class))
    static class Scanning {

    }

    @HubProcess("field-clerk")
    static class FieldClerk extends SleepingChild {

        @Autowired
        Desk desk;

    }

    static class ClerkMethod {

        @Bean
        @HubProcess("clerk")
        ChildProcess<Void> clerk(Desk desk) {
            return (child) -> {
            };
        }

    }

    /** A child type whose missing dependency is transitive. */
    @Import({ Assistants.Assistant.class, Assistants.Boss.class })
    static class Assistants {

        @Scope("prototype")
        static class Assistant {

            Assistant(Desk desk) {
            }

        }

        @HubProcess("boss")
        static class Boss extends SleepingChild {

            Boss(Assistant assistant) {
            }

        }

    }

    public interface Wallet {

        int balance();

    }

    static class EmptyWallet implements Wallet {

        @Override
        public int balance() {
            return 0;
        }

    }

    @Service
    static class ServiceWallet extends EmptyWallet {

        ServiceWallet(State<Integer> state) {
        }

    }

    @Component
    static class ComponentFeed {

        ComponentFeed(ChildContext<Void> child) {
        }

    }

    @Service
    static class FieldService {

        @Autowired
        State<Integer> state;

    }

    static class UnannotatedMethod {

        @Bean
        Wallet wallet(State<Integer> state) {
            return new EmptyWallet();
        }

    }

    /** The second stereotype is redundant, but harmless. */
    @Service
    @HubEntity("wallet")
    static class EntityWallet extends EmptyWallet {

        EntityWallet(State<Integer> state) {
        }

    }

    static class SingletonMethod {

        @Bean
        EntityWallet wallet(State<Integer> state) {
            return new EntityWallet(state);
        }

    }

    @HubEntity("wallet")
    static class SetterWallet extends EmptyWallet {

        @Autowired
        void setState(State<Integer> state) {
        }

    }

    @Import(EntityWallet.class)
    static class InjectsInterface {

        InjectsInterface(Wallet wallet) {
        }

    }

    @Import(EntityWallet.class)
    static class InjectsClassInField {

        @Autowired
        EntityWallet wallet;

    }

    static class InjectsChild {

        @Bean
        @HubProcess("feed")
        Wallet feed(ChildContext<Void> child) {
            return new EmptyWallet();
        }

        @Bean
        Object consumer(Wallet feed) {
            return new Object();
        }

    }

    @Import(EntityWallet.class)
    static class ChildInjectsEntity {

        @Bean
        @HubProcess("payer")
        Wallet payer(EntityWallet wallet) {
            return new EmptyWallet();
        }

    }

    static class InjectsStateless {

        @Bean
        Object consumer(Ticker ticker) {
            return new Object();
        }

    }

    @Import(EntityWallet.class)
    static class EntityInjectsEntity {

        @Bean
        @HubEntity("payer")
        Wallet payer(State<Integer> state, EntityWallet wallet) {
            return new EmptyWallet();
        }

    }

    @HubProcess("ticker")
    static class OtherTicker extends SleepingChild {

    }

    static class OwnInstance {

        @Bean
        HazelcastInstance hazelcast(Environment environment) {
            return Hazelcast.newHazelcastInstance(TestApplications.applicationConfig(environment));
        }

    }

    @HubEntity("Aa")
    static class Aa extends EmptyWallet {

    }

    @HubEntity("BB")
    static class Bb extends EmptyWallet {

    }

}
