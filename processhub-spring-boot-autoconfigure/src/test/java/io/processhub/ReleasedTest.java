package io.processhub;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;

import io.processhub.internal.autoconfigure.properties.ProcessHubProperties;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.json.JsonMapper;

import org.springframework.beans.BeanUtils;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Checks that all released classes, members and properties still exist. Replaced API must
 * remain, marked as deprecated. At release time, run with {@code
 * -Dprocesshub.release=true} to add the new API to the lists.
 */
@Tag("upgrades")
@Tag("project")
class ReleasedTest {

    private static final Path LISTS = Path.of("src/test/resources/released");

    /** Modifiers that are ignored when signatures are compared. */
    private static final String MODIFIERS = "\\b(abstract|final|default|synchronized|native|strictfp|"
            + "transient|volatile) ";

    /**
     * Return the released API. Each line names a class, or a class and one of its
     * members.
     */
    private static List<String> released() throws IOException {
        List<String> released = Files.readAllLines(LISTS.resolve("api.txt"));
        assertThat(released).hasSizeGreaterThan(1000);
        return released;
    }

    private static List<String> releasedClasses() throws IOException {
        return released().stream().filter((line) -> !line.contains(" :: ")).toList();
    }

    private static List<String> releasedMembers() throws IOException {
        return released().stream().filter((line) -> line.contains(" :: ")).map(ReleasedTest::normalize).toList();
    }

    @BeforeAll
    static void release() throws IOException {
        if (Boolean.getBoolean("processhub.release")) {
            Set<String> api = new TreeSet<>(released());
            Set<String> known = new HashSet<>(releasedMembers());
            for (Class<?> type : publicClasses()) {
                api.add(type.getName());
                members(type).map((member) -> type.getName() + " :: " + member)
                    .filter((line) -> known.add(normalize(line)))
                    .forEach(api::add);
            }
            api.removeIf(ReleasedTest::isInternal);
            Files.write(LISTS.resolve("api.txt"), api);
            Set<String> uses = new TreeSet<>(Files.readAllLines(LISTS.resolve("uses.txt")));
            publicClasses().forEach((type) -> uses.addAll(uses(type)));
            uses.removeIf(ReleasedTest::isInternal);
            Files.write(LISTS.resolve("uses.txt"), uses);
            Files.write(LISTS.resolve("properties.txt"), new TreeSet<>(settings()));
        }
    }

    /** Return whether a line mentions an internal class, which may change at any time. */
    private static boolean isInternal(String line) {
        return line.contains(".internal.");
    }

    /** Return all public classes outside the {@code internal} packages. */
    private static Set<Class<?>> publicClasses() throws IOException {
        Set<Class<?>> types = new LinkedHashSet<>();
        Path sources = Path.of("src/main/java");
        try (Stream<Path> files = Files.walk(sources)) {
            files.map((file) -> sources.relativize(file).toString().replace(File.separatorChar, '.'))
                .filter((file) -> file.endsWith(".java") && !file.endsWith("-info.java")
                        && !file.contains(".internal."))
                .forEach((file) -> addPublic(type(file.replaceFirst("\\.java$", "")), types));
        }
        return types;
    }

    private static void addPublic(Class<?> type, Set<Class<?>> types) {
        if (Modifier.isPublic(type.getModifiers())) {
            types.add(type);
            Arrays.stream(type.getDeclaredClasses()).forEach((part) -> addPublic(part, types));
        }
    }

    @Test
    void releasedClassesAndMembersStillExist() throws IOException {
        assertThat(publicClasses()).extracting(Class::getName).containsAll(releasedClasses());
        Set<String> removed = new TreeSet<>(releasedMembers());
        removed.removeAll(currentMembers(releasedClasses()));
        assertThat(removed).as("released members that no longer exist").isEmpty();
    }

    private static Set<String> currentMembers(List<String> classes) {
        Set<String> members = new HashSet<>();
        for (String name : classes) {
            assertThat(Modifier.isPublic(type(name).getModifiers())).as(name).isTrue();
            members(type(name)).forEach((member) -> members.add(normalize(name + " :: " + member)));
        }
        return members;
    }

    /** A new component would break record patterns, even if the old constructor stays. */
    @Test
    void recordsHaveNoNewComponents() throws IOException {
        assertThat(releasedClasses().stream()
            .map(ReleasedTest::type)
            .filter(Class::isRecord)
            .map((type) -> type.getName() + " :: " + BeanUtils.getResolvableConstructor(type).toGenericString())
            .filter((constructor) -> !isInternal(constructor))
            .map(ReleasedTest::normalize)).isNotEmpty().isSubsetOf(releasedMembers());
    }

    /** A new abstract method would break existing implementations in applications. */
    @Test
    void interfacesHaveNoNewAbstractMethods() throws IOException {
        Set<String> wanted = new TreeSet<>();
        for (String name : releasedClasses()) {
            Class<?> type = type(name);
            if (type.isInterface() && !type.isSealed() && !type.isAnnotation()) {
                Arrays.stream(type.getMethods())
                    .filter((method) -> Modifier.isAbstract(method.getModifiers())
                            && method.getDeclaringClass().getName().startsWith("io.processhub."))
                    .forEach((method) -> wanted.add(normalize(name + " :: " + method.toGenericString())));
            }
        }
        released().stream()
            .filter((line) -> line.contains(" abstract "))
            .map(ReleasedTest::normalize)
            .forEach(wanted::remove);
        assertThat(wanted).isEmpty();
    }

    @Test
    void classesStillSupportReleasedUses() throws IOException {
        Set<String> uses = new HashSet<>();
        releasedClasses().forEach((name) -> uses.addAll(uses(type(name))));
        assertThat(Files.readAllLines(LISTS.resolve("uses.txt"))).hasSizeGreaterThan(100).isSubsetOf(uses);
    }

    /**
     * Describe the permitted uses of a class that its member signatures do not show, such
     * as subclassing.
     */
    private static Set<String> uses(Class<?> type) {
        Set<String> uses = new TreeSet<>();
        supertypes(type).filter((above) -> above != Object.class && Modifier.isPublic(above.getModifiers()))
            .forEach((above) -> uses.add(type.getName() + " is a " + above.getName()));
        if (!Modifier.isAbstract(type.getModifiers())) {
            uses.add(type.getName() + " is not abstract");
        }
        if (!Modifier.isFinal(type.getModifiers()) && !type.isSealed()) {
            uses.add(type.getName() + " can be extended");
            Arrays.stream(type.getDeclaredMethods())
                .filter((method) -> !type.isInterface() && isReachable(method)
                        && (method.getModifiers() & (Modifier.FINAL | Modifier.STATIC)) == 0)
                .forEach((method) -> uses.add(type.getName() + " lets override " + method.getName()
                        + Arrays.toString(method.getParameterTypes())));
        }
        Arrays.stream(type.getDeclaredMethods())
            .filter((method) -> method.getDefaultValue() != null)
            .forEach((method) -> uses.add(type.getName() + " has a default for " + method.getName()));
        return uses;
    }

    private static Stream<Class<?>> supertypes(Class<?> type) {
        return Stream.<Class<?>>concat(Stream.ofNullable(type.getSuperclass()), Arrays.stream(type.getInterfaces()))
            .flatMap((above) -> Stream.concat(Stream.of(above), supertypes(above)));
    }

    private static Class<?> type(String name) {
        try {
            return Class.forName(name);
        }
        catch (ClassNotFoundException ex) {
            throw new AssertionError("class " + name + " no longer exists", ex);
        }
    }

    private static Stream<String> members(Class<?> type) {
        return Stream
            .of(Arrays.stream(type.getDeclaredConstructors())
                .filter(ReleasedTest::isReachable)
                .map(Constructor::toGenericString),
                    Stream.concat(Arrays.stream(type.getMethods()), Arrays.stream(type.getDeclaredMethods()))
                        .filter(ReleasedTest::isReachable)
                        .filter((method) -> method.getDeclaringClass().getName().startsWith("io.processhub."))
                        .map(Method::toGenericString),
                    Arrays.stream(type.getFields()).map(Field::toGenericString))
            .flatMap((some) -> some);
    }

    private static boolean isReachable(java.lang.reflect.Member member) {
        return Modifier.isPublic(member.getModifiers()) || Modifier.isProtected(member.getModifiers());
    }

    /**
     * Normalize a signature by removing the ignored modifiers and the declaring class.
     */
    private static String normalize(String line) {
        String[] parts = line.replaceAll(MODIFIERS, "").replaceAll(";$", "").replace(", ", ",").split(" :: ");
        String name = "[\\w.$]+\\.([\\w$]+" + (parts[1].contains("(") ? "\\()" : ")$");
        return parts[0] + " " + parts[1].replaceFirst(name, "$1");
    }

    private static List<String> settings() throws IOException {
        try (InputStream stream = ProcessHubProperties.class
            .getResourceAsStream("/META-INF/spring-configuration-metadata.json")) {
            return JsonMapper.shared()
                .readTree(Objects.requireNonNull(stream))
                .path("properties")
                .valueStream()
                .map((property) -> property.path("name").asString())
                .toList();
        }
    }

    @Test
    void releasedPropertiesStillExist() throws IOException {
        assertThat(settings()).containsAll(Files.readAllLines(LISTS.resolve("properties.txt")));
    }

}
