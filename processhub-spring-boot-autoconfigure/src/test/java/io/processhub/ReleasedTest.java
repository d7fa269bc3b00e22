package io.processhub;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.processhub.internal.spring.autoconfigure.properties.ProcessHubProperties;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.util.ClassUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that the recorded classes, members and properties still exist. Additions pass,
 * including abstract methods and record components. Run with
 * {@code -Dprocesshub.record=true} to record the list again.
 */
@Tag("upgrades")
@Tag("project")
class ReleasedTest {

    private static final Path LIST = Path.of("src/test/resources/released/api.txt");

    /** The modifiers that a caller does not depend on. */
    private static final String MODIFIERS = "\\b(public|abstract|final|default|synchronized|transient|volatile) ";

    @Test
    void recordedApiStillExists() throws IOException {
        Set<String> current = new TreeSet<>(properties());
        publicClasses().forEach((type) -> Stream.concat(members(type), uses(type))
            .map((fact) -> type.getName() + " " + fact)
            .filter((line) -> !line.contains(".internal."))
            .forEach(current::add));
        if (Boolean.getBoolean("processhub.record")) {
            Files.write(LIST, current);
        }
        List<String> recorded = Files.readAllLines(LIST);
        assertThat(recorded).hasSizeGreaterThan(1000);
        assertThat(recorded.stream().filter((line) -> !current.contains(line)))
            .as("API that no longer exists. If users gain from that, add a step to CHANGELOG.md,"
                    + " and run this test with -Dprocesshub.record=true")
            .isEmpty();
    }

    private static List<Class<?>> publicClasses() throws IOException {
        Path sources = Path.of("src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            return files.map((file) -> sources.relativize(file).toString().replace(File.separatorChar, '.'))
                .filter((file) -> file.endsWith(".java") && !file.endsWith("-info.java")
                        && !file.contains(".internal."))
                .map((file) -> ClassUtils.resolveClassName(file.replaceFirst("\\.java$", ""), null))
                .flatMap(ReleasedTest::withPublicNestedClasses)
                .toList();
        }
    }

    private static Stream<Class<?>> withPublicNestedClasses(Class<?> type) {
        return !Modifier.isPublic(type.getModifiers()) ? Stream.empty() : Stream.concat(Stream.of(type),
                Arrays.stream(type.getDeclaredClasses()).flatMap(ReleasedTest::withPublicNestedClasses));
    }

    /** Return the signatures of a class's members, without their declaring class. */
    private static Stream<String> members(Class<?> type) {
        return Stream
            .of(Arrays.stream(type.getDeclaredConstructors())
                .filter((constructor) -> isReachable(constructor) && !isCanonical(constructor))
                .map(Constructor::toGenericString),
                    Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
                        .filter(ReleasedTest::isReachable)
                        .filter((method) -> method.getDeclaringClass().getName().startsWith("io.processhub."))
                        .map(Method::toGenericString),
                    Arrays.stream(type.getFields()).map(Field::toGenericString))
            .flatMap((some) -> some)
            .map((member) -> ":: " + member.replaceAll(MODIFIERS, "")
                .replaceFirst("[\\w.$]+\\.([\\w$]+" + (member.contains("(") ? "\\()" : ")$"), "$1"));
    }

    /** A record's canonical constructor changes with each new component. */
    private static boolean isCanonical(Constructor<?> constructor) {
        Class<?> type = constructor.getDeclaringClass();
        return type.isRecord() && Arrays.equals(constructor.getParameterTypes(),
                Arrays.stream(type.getRecordComponents()).map(RecordComponent::getType).toArray());
    }

    private static boolean isReachable(java.lang.reflect.Member member) {
        return Modifier.isPublic(member.getModifiers()) || Modifier.isProtected(member.getModifiers());
    }

    /** Describe the uses of a class that its signatures do not show. */
    private static Stream<String> uses(Class<?> type) {
        Stream.Builder<String> uses = Stream.<String>builder().add("is public");
        supertypes(type).filter((above) -> above != Object.class && Modifier.isPublic(above.getModifiers()))
            .forEach((above) -> uses.add("is a " + above.getName()));
        if (!Modifier.isAbstract(type.getModifiers())) {
            uses.add("is not abstract");
        }
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
            uses.add("can be extended");
            Arrays.stream(type.getDeclaredMethods())
                .filter((method) -> !type.isInterface() && isReachable(method)
                        && (method.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) == 0)
                .forEach((method) -> uses
                    .add("lets override " + method.getName() + Arrays.toString(method.getParameterTypes())));
        }
        Arrays.stream(type.getDeclaredMethods())
            .filter((method) -> method.getDefaultValue() != null)
            .forEach((method) -> uses.add("has a default for " + method.getName()));
        return uses.build();
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
            .flatMap((above) -> Stream.concat(Stream.of(above), supertypes(above)));
    }

    private static Set<String> properties() throws IOException {
        try (InputStream stream = ProcessHubProperties.class
            .getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            return JsonMapper.shared()
                .readTree(Objects.requireNonNull(stream))
                .path("properties")
                .valueStream()
                .map((property) -> property.path("name").asString())
                .collect(Collectors.toSet());
        }
    }

}
