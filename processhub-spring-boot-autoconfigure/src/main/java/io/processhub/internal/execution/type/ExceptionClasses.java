package io.processhub.internal.execution.type;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.core.io.Resource;
import org.springframework.core.io.support.PathMatchingResourcePatternResolver;
import org.springframework.core.type.classreading.SimpleMetadataReaderFactory;
import org.springframework.util.ClassUtils;
import org.springframework.util.ConcurrentReferenceHashMap;

/**
 * Finds the class of a business exception by name. The name may have been stored under an
 * idempotency key before the class was moved to another package or enclosing class.
 */
final class ExceptionClasses {

    /** The results of class path searches, by declared exception and former name. */
    private static final Map<Search, List<Class<?>>> SEARCHES = new ConcurrentReferenceHashMap<>();

    private record Search(Class<?> base, String name) {
    }

    private ExceptionClasses() {
    }

    /**
     * Return the subtype of a declared exception that has this name. If no class has the
     * name, return the only subtype with the same simple name, if any.
     */
    static @Nullable Class<?> find(String name, List<Class<?>> declared) {
        List<Class<?>> found = declared.stream().flatMap((base) -> load(name, base)).toList();
        if (found.isEmpty()) {
            found = declared.stream().filter((base) -> base.getSimpleName().equals(simpleName(name))).toList();
        }
        if (found.isEmpty()) {
            found = declared.stream()
                .flatMap((base) -> SEARCHES.computeIfAbsent(new Search(base, name), ExceptionClasses::search).stream())
                .toList();
        }
        found = found.stream()
            .filter((type) -> declared.stream().anyMatch((base) -> base.isAssignableFrom(type)))
            .distinct()
            .toList();
        return (found.size() == 1) ? found.getFirst() : null;
    }

    /**
     * Search below the top two package levels of the former name and the declared type.
     */
    private static List<Class<?>> search(Search search) {
        String simpleName = simpleName(search.name());
        List<Class<?>> found = new ArrayList<>();
        var resolver = new PathMatchingResourcePatternResolver(loader(search.base()));
        var readers = new SimpleMetadataReaderFactory(resolver);
        try {
            for (String root : Set.copyOf(List.of(root(search.name()), root(search.base().getName())))) {
                for (Resource file : resolver.getResources("classpath*:" + root + "/**/*" + simpleName + ".class")) {
                    String name = readers.getMetadataReader(file).getClassMetadata().getClassName();
                    if (simpleName(name).equals(simpleName)) {
                        load(name, search.base()).forEach(found::add);
                    }
                }
            }
            return found;
        }
        catch (IOException ex) {
            throw new UncheckedIOException(ex);
        }
    }

    private static String root(String name) {
        return String.join("/", Arrays.stream(ClassUtils.getPackageName(name).split("\\.", -1)).limit(2).toList());
    }

    private static String simpleName(String name) {
        return name.replaceFirst(".*[.$]", "");
    }

    private static Stream<Class<?>> load(String name, Class<?> base) {
        try {
            return Stream.of(Class.forName(name, false, loader(base)));
        }
        catch (ClassNotFoundException | LinkageError ex) {
            return Stream.empty();
        }
    }

    /** Prefer the application's loader, because a library's cannot see all subclasses. */
    private static @Nullable ClassLoader loader(Class<?> base) {
        ClassLoader application = ClassUtils.getDefaultClassLoader();
        return ClassUtils.isVisible(base, application) ? application : base.getClassLoader();
    }

}
