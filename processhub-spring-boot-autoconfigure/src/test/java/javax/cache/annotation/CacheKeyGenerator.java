package javax.cache.annotation;

/** See {@link CacheResult}. */
public interface CacheKeyGenerator {

}
