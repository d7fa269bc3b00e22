package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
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
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.support.json.JsonStateSerializer;
import io.processhub.internal.support.json.ValueJson;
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
@Tag("configuration")
@Tag("cluster")
@Tag("extended")
class TrainingIsolationJvmTest {

    private static final String CALLED = "Called bean: ";

    private static final String RECORDING = "sockets.jfr";

    @TempDir
    Path directory;

    @Test
    void staysOnLoopbackAndCallsNoAdditionalBean() throws Exception {
        try (ServerSocketChannel peer = ServerSocketChannel.open()) {
            peer.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0)).configureBlocking(false);
            String[] properties = { "processhub.distribution.strategy=custom",
                    "processhub.partition-tolerance.strategy=majority-quorum",
                    "processhub.cluster.join.members=127.0.0.1:" + peer.socket().getLocalPort() };

            assertThat(calls(train(properties))).containsExactly("lifecycle processor");
            assertThat(peer.accept()).as("connection to the application's cluster").isNull();
            assertThat(RecordingFile.readAllEvents(this.directory.resolve(RECORDING))
                .stream()
                .filter((event) -> event.getEventType().getName().startsWith("jdk.Socket"))
                .map((event) -> event.getString("address"))
                .distinct()).containsExactly("127.0.0.1");
        }
    }

    private String train(String... properties) throws IOException {
        try (TestJvm jvm = TestJvm.of(Application.class)
            .options("-Dspring.context.exit=onRefresh", "-Dspring.main.web-application-type=none",
                    "-Dtest.recording=" + this.directory.resolve(RECORDING))
            .start(properties)) {
            assertThat(jvm.exitCode()).withFailMessage(jvm::ending).isZero();
            return jvm.log();
        }
    }

    private static List<String> calls(String log) {
        return log.lines()
            .filter((line) -> line.startsWith(CALLED))
            .map((line) -> line.substring(CALLED.length()))
            .distinct()
            .sorted()
            .toList();
    }

    @PlainApplication
    static class Application {

        private static final Recording sockets = new Recording();

        static void main(String[] arguments) throws IOException {
            sockets.enable("jdk.SocketWrite").withoutThreshold().withoutStackTrace();
            sockets.enable("jdk.SocketRead").withoutThreshold().withoutStackTrace();
            sockets.start();
            // This write shows that the recording works.
            InetAddress loopback = InetAddress.getLoopbackAddress();
            try (ServerSocket server = new ServerSocket(0, 1, loopback);
                    Socket client = new Socket(loopback, server.getLocalPort())) {
                client.getOutputStream().write(1);
            }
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
            return reporting(StateSerializer.class, new JsonStateSerializer(ValueJson.PLAIN));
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
