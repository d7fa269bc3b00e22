package io.processhub.internal.execution.type;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.internal.support.startup.HubStartException;

import org.springframework.cache.annotation.CacheConfig;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** Rejects Spring annotations that break the isolation of children. */
final class UnsafeAnnotations {

    private static final String JCACHE = "javax.cache.annotation.";

    private static final Set<String> CACHE_WRITES = Set.of(Cacheable.class.getName(), CachePut.class.getName(),
            JCACHE + "CacheResult", JCACHE + "CachePut");

    /** Finds the property {@code target} of an expression's root, but not its class. */
    private static final Pattern TARGET = Pattern
        .compile("(#root\\??\\.|(?<![\\w#@.]))(target\\b|getTarget\\(\\))(?!\\??\\.(class|getClass)\\b)");

    private UnsafeAnnotations() {
    }

    static void check(Class<?> type) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            MergedAnnotations own = annotations(method);
            MergedAnnotations inherited = Modifier.isPublic(method.getModifiers()) && !method.isDefault()
                    ? annotations(method.getDeclaringClass()) : own;
            String name = type.getName() + "." + method.getName();
            Stream.of(own, inherited)
                .flatMap(UnsafeAnnotations::cacheWrites)
                .filter((annotation) -> !isPerChild(annotation, annotations(type)))
                .forEach((annotation) -> {
                    throw new HubStartException("@" + annotation.getType().getSimpleName() + " on " + name
                            + " has no key that identifies the child. All children of this type share the cache, so one child would receive another's result.",
                            "Move the method to a singleton bean that takes the child's ID. Alternatively, name a key generator that uses the target, or give the class a public getId() method"
                                    + " and add a key with the ID and all arguments, as in key = \"{#root.target.id, #p0}\".");
                });
            if (own.isPresent(Async.class) || inherited.isPresent(Async.class)) {
                throw new HubStartException("@Async on " + name
                        + " would let the method run beside the child's calls, and continue after the child has moved to another member.",
                        "Remove @Async, because the child's calls and events already run on its own thread, or move the method to a singleton bean.");
            }
        }
    }

    private static MergedAnnotations annotations(AnnotatedElement element) {
        return MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
    }

    private static Stream<MergedAnnotation<?>> cacheWrites(MergedAnnotations annotations) {
        return annotations.stream().flatMap((annotation) -> {
            if (annotation.getType().equals(Caching.class)) {
                return Stream.concat(Stream.of(annotation.getAnnotationArray("cacheable", Cacheable.class)),
                        Stream.of(annotation.getAnnotationArray("put", CachePut.class)));
            }
            return CACHE_WRITES.contains(annotation.getType().getName()) ? Stream.of(annotation) : Stream.empty();
        });
    }

    /** Spring ignores the class's key generator if a method has a key. */
    private static boolean isPerChild(MergedAnnotation<?> write, MergedAnnotations ofClass) {
        if (write.getType().getName().startsWith(JCACHE)) {
            return Stream.of(write, ofClass.get(JCACHE + "CacheDefaults"))
                .anyMatch((one) -> one.isPresent() && one.hasNonDefaultValue("cacheKeyGenerator"));
        }
        return hasText(write, "key")
                ? TARGET.matcher(write.getString("key").replaceAll("'[^']*'|\"[^\"]*\"|\\s", "")).find()
                : hasText(write, "keyGenerator") || hasText(ofClass.get(CacheConfig.class), "keyGenerator");
    }

    private static boolean hasText(MergedAnnotation<?> annotation, String attribute) {
        return !annotation.getValue(attribute, String.class).orElse("").isBlank();
    }

}
