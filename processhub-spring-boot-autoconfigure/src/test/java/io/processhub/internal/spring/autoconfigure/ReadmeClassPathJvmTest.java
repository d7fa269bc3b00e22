package io.processhub.internal.spring.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.ChildSpec;
import io.processhub.Handover;
import io.processhub.HubProcess;
import io.processhub.ProcessHubTemplate;
import io.processhub.State;
import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.web.client.RestClient;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Runs an application with only the dependencies of the README's, which lack Spring JDBC
 * and Spring's transactions. A filtering class loader would not do: it hides classes from
 * conditions, but the library's own classes would still link to them.
 */
@Tag("configuration")
@Tag("state")
@Tag("extended")
class ReadmeClassPathJvmTest {

    /** The jars of the starter, and of the starters for Spring MVC and Actuator. */
    private static final Pattern JARS = Pattern.compile("""
            (processhub-.*|hazelcast|jackson-(core|databind|annotations)|jspecify|snakeyaml|jakarta.annotation-api
            |commons-logging|slf4j-api|logback-.*|tomcat-.*|HdrHistogram|micrometer-(core|commons|observation|jakarta9)
            |spring-(aop|beans|context|core|expression|web|webmvc)|spring-boot
            |spring-boot-(autoconfigure|actuator.*|health|jackson|http-converter|servlet|tomcat|web-server|webmvc)
            |spring-boot-micrometer-(metrics|observation))-[\\d.]+(-SNAPSHOT)?\\.jar""", Pattern.COMMENTS);

    @Test
    void childrenWorkWithoutOptionalDependencies() throws IOException {
        List<String> classPath = TestJvm.classPath()
            .stream()
            .filter((entry) -> new File(entry).isDirectory() || JARS.matcher(new File(entry).getName()).matches())
            .toList();
        String[] properties = new TestCluster().properties(TestCluster.PRODUCT_DEFAULTS,
                "processhub.durability.store=none", "spring.main.web-application-type=servlet",
                "server.address=127.0.0.1", "server.port=0",
                "management.endpoints.web.exposure.include=health,metrics,processhub");

        // The verifier loads classes that the code only mentions, such as caught
        // exceptions.
        TestJvm.Builder builder = TestJvm.of(Application.class).options("-XX:+BytecodeVerificationRemote");

        try (TestJvm jvm = builder.classPath(classPath).start(properties)) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
            assertThat(jvm.log()).contains("State: 2", "Checkpoint: 7", "Children: 0", "\"status\":\"UP\"")
                .doesNotContain("NoClassDefFoundError", "ClassNotFoundException");
        }
    }

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import({ StoredCounter.class, Reader.class })
    static class Application {

        static void main(String[] args) {
            try (ConfigurableApplicationContext context = SpringApplication.run(Application.class, args)) {
                ProcessHubTemplate hub = context.getBean(ProcessHubTemplate.class);
                hub.start(ChildSpec.of("counter", "counter", null)).join().orThrow();
                hub.client(Counter.class, "counter").increment();
                System.out.println("State: " + hub.client(Counter.class, "counter").increment());

                hub.start(ChildSpec.of("reader", Reader.class)).join().orThrow();
                System.out.println("Checkpoint: " + Reader.imported.join());

                String actuator = "http://127.0.0.1:" + context.getEnvironment().getProperty("local.server.port")
                        + "/actuator/";
                for (String path : List.of("health", "metrics/processhub.members", "processhub/default/children")) {
                    System.out.println(RestClient.create().get().uri(actuator + path).retrieve().body(String.class));
                }

                hub.stop("counter").join().orThrow();
                hub.stop("reader").join().orThrow();
                System.out.println("Children: " + hub.children().size());
            }
        }

    }

    interface Counter {

        int increment();

    }

    @HubProcess("counter")
    record StoredCounter(State<Integer> count) implements Counter {

        @Override
        public int increment() {
            return this.count.update(0, (count) -> count + 1);
        }

    }

    @HubProcess("reader")
    static class Reader implements ChildProcess<Void>, Handover<Integer> {

        static final CompletableFuture<Integer> imported = new CompletableFuture<>();

        @Override
        public void run(ChildContext<Void> child) throws InterruptedException {
            if (!imported.isDone()) {
                child.checkpoint(7);
                return;
            }
            child.sleep(Duration.ofDays(1));
        }

        @Override
        public Integer exportState() {
            return 7;
        }

        @Override
        public void importState(Integer position) {
            imported.complete(position);
        }

    }

}
