package io.processhub.internal.type;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;

import io.processhub.internal.runtime.HubStartException;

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

    private UnsafeAnnotations() {
    }

    static void check(Class<?> type) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            MergedAnnotations own = annotations(method);
            MergedAnnotations inherited = Modifier.isPublic(method.getModifiers()) && !method.isDefault()
                    ? annotations(method.getDeclaringClass()) : own;
            String name = type.getName() + "." + method.getName();
            boolean hasGenerator = hasText(annotations(type).get(CacheConfig.class), "keyGenerator");
            Stream.of(own, inherited)
                .flatMap(UnsafeAnnotations::cacheWrites)
                .filter((annotation) -> !hasGenerator && !hasText(annotation, "key")
                        && !hasText(annotation, "keyGenerator"))
                .forEach((annotation) -> {
                    throw new HubStartException("@" + annotation.getType().getSimpleName() + " on " + name
                            + " has no key. All children of this type share the cache, so one child would receive another's result.",
                            "Move the method to a singleton bean that takes the child's ID. Alternatively, give the class a public getId() method,"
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
        return Stream.concat(Stream.concat(annotations.stream(Cacheable.class), annotations.stream(CachePut.class)),
                annotations.stream(Caching.class)
                    .flatMap((group) -> Stream.concat(Stream.of(group.getAnnotationArray("cacheable", Cacheable.class)),
                            Stream.of(group.getAnnotationArray("put", CachePut.class)))));
    }

    private static boolean hasText(MergedAnnotation<?> annotation, String attribute) {
        return !annotation.getValue(attribute, String.class).orElse("").isBlank();
    }

}
