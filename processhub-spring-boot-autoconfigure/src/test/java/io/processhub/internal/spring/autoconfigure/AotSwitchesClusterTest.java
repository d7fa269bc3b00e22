package io.processhub.internal.spring.autoconfigure;

import java.io.File;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

import javax.sql.DataSource;
import javax.tools.ToolProvider;

import io.processhub.ProcessHubTemplate;
import io.processhub.autoconfigure.ProcessHubAutoConfiguration;
import io.processhub.autoconfigure.SeveralHubsAutoConfiguration;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.internal.support.startup.HubStartException;
import io.processhub.runtime.RegistryStore;
import io.processhub.support.H2Databases;
import io.processhub.support.TestCluster;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import org.springframework.aot.generate.DefaultGenerationContext;
import org.springframework.aot.generate.FileSystemGeneratedFiles;
import org.springframework.aot.generate.NameGenerator;
import org.springframework.beans.BeanUtils;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.ApplicationContextInitializer;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.aot.ApplicationContextAotGenerator;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.javapoet.ClassName;
import org.springframework.web.bind.annotation.ControllerAdvice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatRuntimeException;

/**
 * A property that selects beans and differs from its value during ahead-of-time
 * processing either takes effect or fails the start.
 */
@Tag("configuration")
@Tag("extended")
class AotSwitchesClusterTest {

    @TempDir
    private static Path directory;

    private static Class<?> withDefaults;

    @BeforeAll
    static void processWithDefaults() throws Exception {
        withDefaults = process("Defaults");
    }

    @ParameterizedTest
    @CsvSource({ "processhub.enabled=false, processhub.enabled",
            "processhub.hubs.prices.hub-id=prices, processhub.hubs",
            "processhub.routing.enabled=false, processhub.routing.enabled",
            "spring.cloud.discovery.enabled=false, spring.cloud.discovery.enabled",
            "spring.cloud.discovery.blocking.enabled=false, spring.cloud.discovery.blocking.enabled",
            "spring.hazelcast.config=classpath:own-hazelcast.xml, spring.hazelcast.config",
            "management.health.processhub.enabled=false, management.health.processhub.enabled",
            "management.health.defaults.enabled=false, management.health.processhub.enabled",
            "management.info.processhub.enabled=false, management.info.processhub.enabled",
            "management.endpoints.web.exposure.include=processhub, management.endpoints.web.exposure.include" })
    void changedSwitchFailsStartupAndNamesProperty(String property, String named) {
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> run(withDefaults, property).close())
            .withMessageContaining(named)
            .withMessageContaining("ahead-of-time");
    }

    @Test
    void otherPropertiesAndOtherSpellingsMayDiffer() throws Exception {
        try (GenericApplicationContext context = run(withDefaults, "processhub.enabled=TRUE",
                "processhub.durability.store=none", "processhub.hub-id=other",
                "management.endpoints.web.exposure.include=info")) {
            assertThat(context.getBean(HubSettings.class).hubId()).isEqualTo("other");
        }
    }

    @Test
    void problemDetailsAreEnabledAtRunTime() {
        try (GenericApplicationContext context = run(withDefaults, "processhub.calls.problem-details=true")) {
            assertThat(context.getBeanNamesForAnnotation(ControllerAdvice.class)).contains("processHubProblemDetails");
        }
    }

    @Test
    void durabilityIsReadAtRunTime() {
        try (GenericApplicationContext context = run(withDefaults, "processhub.durability.store=jdbc")) {
            assertThat(context.getBeanNamesForType(RegistryStore.class)).containsExactly("processHubRegistryStore");
        }
    }

    @Test
    void aHubThatWasDisabledDuringProcessingCannotBeEnabled() throws Exception {
        Class<?> disabled = process("Disabled", "processhub.enabled=false");
        assertThatExceptionOfType(HubStartException.class).isThrownBy(() -> run(disabled).close())
            .withMessageContaining("processhub.enabled");
        run(disabled, "processhub.enabled=false", "processhub.durability.store=jdbc").close();
    }

    @Test
    void namesPrimaryAndDurabilityOfSeveralHubsAreReadAtRunTime() throws Exception {
        Class<?> several = process("Several", "processhub.hubs.prices.hub-id=prices");
        try (GenericApplicationContext context = run(several, "processhub.hubs.games.hub-id=games",
                "processhub.hubs.chess.hub-id=chess", "processhub.hubs.off.enabled=false", "processhub.primary=chess",
                "processhub.durability.store=jdbc")) {
            assertThat(context.getBeanNamesForType(ProcessHubTemplate.class)).containsOnly("games", "chess");
            assertThat(context.getBean(ProcessHubTemplate.class)).isSameAs(context.getBean("chess"));
            assertThat(context.getBeanNamesForType(RegistryStore.class)).contains("gamesRegistryStore");
            assertThat(context.containsBean("pricesHubSettings")).isFalse();
        }
        assertThatRuntimeException().isThrownBy(() -> run(several).close()).withMessageContaining("processhub.hubs");
    }

    /** Generate and compile the initializer of an application. */
    private static Class<?> process(String name, String... properties) throws Exception {
        Path output = directory.resolve(name);
        DefaultGenerationContext generation = new DefaultGenerationContext(
                new NameGenerator(ClassName.get(AotSwitchesClusterTest.class), name),
                new FileSystemGeneratedFiles((kind) -> output));
        ClassName initializer;
        try (AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext()) {
            TestPropertyValues.of(properties).applyTo(context);
            context.register(ProcessHubAutoConfiguration.class, SeveralHubsAutoConfiguration.class);
            initializer = new ApplicationContextAotGenerator().processAheadOfTime(context, generation);
            generation.writeGeneratedContent();
        }
        compile(output);
        define(output);
        return Class.forName(initializer.reflectionName());
    }

    /** Generated classes use package-private members, so they need the same loader. */
    private static void define(Path output) throws Exception {
        try (Stream<Path> files = Files.walk(output)) {
            for (Path file : files.filter((each) -> each.toString().endsWith(".class")).toList()) {
                String name = output.relativize(file).toString().replace(File.separatorChar, '.');
                Class<?> target = Class.forName(name.substring(0, name.indexOf("__")));
                MethodHandles.privateLookupIn(target, MethodHandles.lookup()).defineClass(Files.readAllBytes(file));
            }
        }
    }

    private static void compile(Path output) throws IOException {
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", output.toString(), "-cp",
                System.getProperty("java.class.path")));
        try (Stream<Path> sources = Files.walk(output)) {
            sources.map(Path::toString).filter((file) -> file.endsWith(".java")).forEach(arguments::add);
        }
        assertThat(ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments.toArray(String[]::new)))
            .isZero();
    }

    @SuppressWarnings("unchecked")
    private static GenericApplicationContext run(Class<?> initializer, String... properties) {
        GenericApplicationContext context = new GenericApplicationContext();
        TestPropertyValues.of(new TestCluster().properties("processhub.cluster.join.mode=single"))
            .and(properties)
            .applyTo(context);
        context.registerBean(DataSource.class, H2Databases::inMemory);
        ((ApplicationContextInitializer<GenericApplicationContext>) BeanUtils.instantiateClass(initializer))
            .initialize(context);
        context.refresh();
        return context;
    }

}
