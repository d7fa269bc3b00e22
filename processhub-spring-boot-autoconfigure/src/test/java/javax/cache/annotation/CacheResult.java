package javax.cache.annotation;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;

/**
 * Stands in for JCache's annotation. With the real API on the class path, Hazelcast would
 * start its cache service in every test.
 */
@Retention(RetentionPolicy.RUNTIME)
public @interface CacheResult {

    Class<? extends CacheKeyGenerator> cacheKeyGenerator() default CacheKeyGenerator.class;

}
