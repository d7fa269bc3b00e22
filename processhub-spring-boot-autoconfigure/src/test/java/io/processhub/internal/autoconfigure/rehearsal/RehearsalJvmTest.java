package io.processhub.internal.autoconfigure.rehearsal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;

import io.micrometer.context.ContextRegistry;
import io.processhub.ChildProcess;
import io.processhub.ChildSource;
import io.processhub.ChildSpec;
import io.processhub.ChildSpecCustomizer;
import io.processhub.DistributionStrategy;
import io.processhub.Hook;
import io.processhub.HubProcess;
import io.processhub.PlainApplication;
import io.processhub.ProcessHubEvent;
import io.processhub.StateSerializer;
import io.processhub.distribution.ConsistentHashing;
import io.processhub.internal.json.JsonStateSerializer;
import io.processhub.support.TestJvm;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.aopalliance.intercept.MethodInterceptor;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.annotation.Bean;
import org.springframework.context.support.DefaultLifecycleProcessor;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests training runs of an application that reports the calls to its beans. */
@Tag("extended")
class RehearsalJvmTest {

    private static final String CALLED = "Called bean: ";

    private static final int ENOUGH_SECONDS = 100;

    @TempDir
    Path directory;

    @Test
    void staysOnLoopbackAndCallsNoAdditionalBean() throws Exception {
        try (ServerSocketChannel peer = ServerSocketChannel.open()) {
            peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            String[] properties = { "processhub.distribution.strategy=custom",
                    "processhub.partition-tolerance.strategy=majority-quorum",
                    "processhub.cluster.join.members=127.0.0.1:" + peer.socket().getLocalPort() };

            String without = train(0, properties);
            String with = train(ENOUGH_SECONDS, properties);

            assertThat(without).doesNotContain("rehearsing");
            assertThat(with).contains("Rehearsed").doesNotContain("ERROR");
            assertThat(calls(with)).isNotEmpty().isEqualTo(calls(without));
            assertThat(peer.accept()).as("connection to the application's cluster").isNull();
            assertThat(RecordingFile.readAllEvents(recording(ENOUGH_SECONDS))
                .stream()
                .filter((event) -> event.getEventType().getName().startsWith("jdk.Socket"))
                .map((event) -> event.getString("address"))
                .distinct()).containsExactly("127.0.0.1");
        }
    }

    @Tag("long")
    @Test
    void finishesUnderOtherStrategies() throws Exception {
        assertThat(train(ENOUGH_SECONDS, "processhub.distribution.strategy=guided",
                "processhub.redundancy.strategy=replication", "processhub.migration.strategy=hot-swap",
                "processhub.synchronization.strategy=gossip", "processhub.cluster.join.mode=single"))
            .contains("Rehearsed");
    }

    @Tag("long")
    @Test
    void aTimeoutOnlyLogsAWarning() throws Exception {
        assertThat(train(1, "processhub.cluster.join.mode=single"))
            .containsPattern("WARN.*The rehearsal did not finish.*TimeoutException");
    }

    @Tag("long")
    @Test
    void aSmallHeapOnlyLogsAWarning() throws Exception {
        try (TestJvm jvm = TestJvm.of(Application.class)
            .options("-Xms48m", "-Xmx48m", "-XX:+ExitOnOutOfMemoryError", "-Dspring.context.exit=onRefresh")
            .start("spring.main.web-application-type=none", "test.recording=" + recording(0))) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
            assertThat(jvm.log()).containsPattern("WARN.*The rehearsal is skipped");
        }
    }

    /** Pass system properties, because an ordinary nested context would inherit them. */
    private String train(int seconds, String... properties) throws IOException {
        try (TestJvm jvm = TestJvm.of(Application.class)
            .options("-Xmx512m", "-Dspring.context.exit=onRefresh", "-D" + Rehearsal.SECONDS + "=" + seconds)
            .options(Stream.of(properties).map("-D"::concat).toArray(String[]::new))
            .start("spring.main.web-application-type=none", "logging.level.io.processhub=info",
                    "test.recording=" + recording(seconds))) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
            return jvm.log();
        }
    }

    private Path recording(int seconds) {
        return this.directory.resolve(seconds + ".jfr");
    }

    private static List<String> calls(String log) {
        return log.lines().filter((line) -> line.startsWith(CALLED)).sorted().toList();
    }

    @PlainApplication
    static class Application {

        private static final Recording sockets = new Recording();

        static void main(String[] arguments) {
            sockets.enable("jdk.SocketWrite").withoutThreshold().withoutStackTrace();
            sockets.enable("jdk.SocketRead").withoutThreshold().withoutStackTrace();
            sockets.start();
            SpringApplication.run(Application.class, arguments);
        }

        private static void report(String call) {
            System.out.println(CALLED + call);
        }

        private static <T> T reporting(Class<T> type, T target) {
            ProxyFactory proxy = new ProxyFactory(target);
            proxy.addAdvice((MethodInterceptor) (call) -> {
                report(type.getSimpleName() + "." + call.getMethod().getName());
                return call.proceed();
            });
            return type.cast(proxy.getProxy());
        }

        /** Save the recording directly before Spring halts the JVM. */
        @Bean
        DefaultLifecycleProcessor lifecycleProcessor(@Value("${test.recording}") String file) {
            return new DefaultLifecycleProcessor() {

                @Override
                public void onRefresh() {
                    report("lifecycle processor");
                    try {
                        sockets.dump(Path.of(file));
                        sockets.close();
                    }
                    catch (IOException ex) {
                        throw new UncheckedIOException(ex);
                    }
                    super.onRefresh();
                }

            };
        }

        @Bean
        @HubProcess("feed")
        ChildProcess<Void> feed() {
            report("child factory");
            return (_) -> report("child");
        }

        @Bean
        ChildSource source() {
            return reporting(ChildSource.class, () -> Stream.of(ChildSpec.of("feed", "feed", null)));
        }

        @Bean
        ChildSpecCustomizer customizer() {
            return reporting(ChildSpecCustomizer.class, (spec) -> spec);
        }

        @Bean
        DistributionStrategy custom() {
            return reporting(DistributionStrategy.class, new ConsistentHashing());
        }

        @Bean
        StateSerializer serializer() {
            return reporting(StateSerializer.class, new JsonStateSerializer());
        }

        @Bean
        Hook<ProcessHubEvent.RegistryInserted> hook() {
            return Hook.of("inserted", ProcessHubEvent.RegistryInserted.class, (_) -> report("hook"));
        }

        @Bean
        ApplicationListener<ApplicationEvent> listener() {
            return (event) -> report("listener of " + event.getClass().getName());
        }

        @Bean
        ContextRegistry propagation() {
            return ContextRegistry.getInstance().<String>registerThreadLocalAccessor("tenant", () -> {
                report("context getter");
                return "tenant";
            }, (_) -> report("context setter"), () -> report("context reset"));
        }

    }

}
