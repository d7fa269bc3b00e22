package io.processhub.internal.spring.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.tools.ToolProvider;

import io.processhub.support.TestCluster;
import io.processhub.support.TestJvm;
import io.processhub.support.TwoHubsApplication;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import org.springframework.boot.SpringApplicationAotProcessor;
import org.springframework.context.aot.AbstractAotProcessor.Settings;

import static org.assertj.core.api.Assertions.assertThat;

/** Runs an application that was processed ahead of time in a separate JVM. */
@Tag("configuration")
@Tag("long")
class AotJvmTest {

    @TempDir
    private Path directory;

    private Path part(String name) {
        return this.directory.resolve(name);
    }

    static Stream<List<String>> hubs() {
        return Stream.of(List.of("processhub.hub-id=only"), List.of(TwoHubsApplication.HUBS));
    }

    @ParameterizedTest
    @MethodSource("hubs")
    void childrenRunAndRespond(List<String> hubs) throws Exception {
        String[] properties = new TestCluster().properties(
                TestCluster.merge(hubs, "processhub.cluster.join.mode=single", "spring.cloud.refresh.enabled=false"));
        List<String> arguments = Stream.of(properties).map("--"::concat).toList();
        process(arguments);
        compile();
        List<String> classPath = new ArrayList<>(List.of(part("classes").toString(), part("resources").toString()));
        classPath.addAll(TestJvm.classPath());
        try (TestJvm application = TestJvm.of(AotApplication.class)
            .options("-Dspring.aot.enabled=true")
            .classPath(classPath)
            .start(arguments)) {
            application.exitCode();
            assertThat(application.log()).contains("Starting AOT-processed AotApplication")
                .contains((hubs.size() == 1) ? "only" : "games", "answers Answer[sum=42]", "a function has heard")
                .doesNotContain("ERROR");
        }
    }

    private void process(List<String> arguments) throws IOException {
        Settings settings = Settings.builder()
            .sourceOutput(part("sources"))
            .resourceOutput(part("resources"))
            .classOutput(part("classes"))
            .groupId("test")
            .artifactId("test")
            .build();
        new SpringApplicationAotProcessor(AotApplication.class, settings, arguments.toArray(String[]::new)).process();
        try (Stream<Path> metadata = Files.walk(part("resources"))) {
            assertThat(metadata.filter((file) -> file.toString().endsWith(".json"))).singleElement()
                .satisfies((file) -> assertThat(file).content()
                    .contains("Account$Args", "Account$Balance", "Account$Question", "Account$Answer", "AccountApi",
                            "AotApplication$Word"));
        }
    }

    private void compile() throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", part("classes").toString(),
                "-cp", part("classes") + File.pathSeparator + System.getProperty("java.class.path")));
        try (Stream<Path> sources = Files.walk(part("sources"))) {
            sources.map(Path::toString).filter((file) -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
            .isZero();
    }

}
