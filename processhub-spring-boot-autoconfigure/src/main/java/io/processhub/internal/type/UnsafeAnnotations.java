package io.processhub.internal.type;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.stream.Stream;

import io.processhub.internal.logging.EscapingLogger;
import org.slf4j.Logger;

import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachePut;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cache.annotation.Caching;
import org.springframework.core.annotation.MergedAnnotation;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.scheduling.annotation.Async;
import org.springframework.util.ReflectionUtils;

/** Warns about Spring annotations that break the isolation of children. */
final class UnsafeAnnotations {

    private static final Logger log = EscapingLogger.of(UnsafeAnnotations.class);

    private UnsafeAnnotations() {
    }

    static void warn(Class<?> type) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(type, ReflectionUtils.USER_DECLARED_METHODS)) {
            MergedAnnotations own = annotations(method);
            MergedAnnotations inherited = Modifier.isPublic(method.getModifiers()) && !method.isDefault()
                    ? annotations(method.getDeclaringClass()) : own;
            String name = type.getName() + "." + method.getName();
            Stream.of(Cacheable.class, CachePut.class, CacheEvict.class, Caching.class)
                .map((kind) -> own.isPresent(kind) ? own.get(kind) : inherited.get(kind))
                .filter((annotation) -> annotation.isPresent() && !hasKeyPerChild(annotation))
                .forEach((annotation) -> log
                    .warn("@{} on {}: all children of this type share the cache, so one child can read or change another's entries."
                            + " Add the child's id to the key, as in key = \"#root.target.id\", or move the method to a singleton bean that takes the id.",
                            annotation.getType().getSimpleName(), name));
            if (own.isPresent(Async.class) || inherited.isPresent(Async.class)) {
                log.warn(
                        "@Async on {}: the method runs concurrently with the child's calls and may continue after the child has stopped or moved."
                                + " Remove @Async, because calls and events are already asynchronous, or move the method to a singleton bean.",
                        name);
            }
        }
    }

    private static MergedAnnotations annotations(AnnotatedElement element) {
        return MergedAnnotations.from(element, MergedAnnotations.SearchStrategy.TYPE_HIERARCHY);
    }

    private static boolean hasKeyPerChild(MergedAnnotation<?> annotation) {
        return annotation.getValue("key", String.class).orElse("").contains("root.target.");
    }

}
