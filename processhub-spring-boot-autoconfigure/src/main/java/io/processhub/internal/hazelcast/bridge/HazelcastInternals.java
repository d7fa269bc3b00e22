package io.processhub.internal.hazelcast.bridge;

import java.lang.reflect.Method;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import com.hazelcast.instance.GeneratedBuildProperties;
import com.hazelcast.internal.util.ThreadUtil;

/** Static functions that Hazelcast offers only in non-public classes. */
public final class HazelcastInternals {

    /**
     * The name of the class whose static initializer warns about missing JVM flags. It is
     * also the name of the logger for that warning.
     */
    public static final String INSTANCE_FACTORY = "com.hazelcast.instance.impl.HazelcastInstanceFactory";

    private static final Map<String, Method> METHODS = new ConcurrentHashMap<>();

    private HazelcastInternals() {
    }

    /**
     * Return the version of Hazelcast on the class path. A shaded jar has the
     * application's manifest, and the compiler would inline a direct use of the constant.
     */
    public static String version() {
        try {
            return String.valueOf(GeneratedBuildProperties.class.getField("VERSION").get(null));
        }
        catch (ReflectiveOperationException ex) {
            throw new IllegalStateException("Failed to read the version of Hazelcast", ex);
        }
    }

    public static boolean isPartitionThread() {
        return ThreadUtil.isRunningOnPartitionThread();
    }

    /** Call a method that is not public and not overloaded. */
    static Object invoke(Class<?> type, Object target, String name, Object... arguments) {
        try {
            Method method = METHODS.computeIfAbsent(type.getName() + "." + name,
                    (_) -> Stream.of(type.getDeclaredMethods())
                        .filter((found) -> found.getName().equals(name) && found.trySetAccessible())
                        .findFirst()
                        .orElseThrow());
            return method.invoke(target, arguments);
        }
        catch (ReflectiveOperationException | NoSuchElementException ex) {
            throw new IllegalStateException(
                    "Failed to call " + type.getSimpleName() + "." + name + " in Hazelcast " + version(), ex);
        }
    }

}
