package io.processhub.internal.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

/** Makes strategies throw now and then, from any of their methods. */
final class Moods {

    private final Scheduler scheduler;

    /** Methods that have thrown. */
    private final Set<String> thrown;

    private boolean over;

    private boolean asleep;

    Moods(Scheduler scheduler, Set<String> thrown) {
        this.scheduler = scheduler;
        this.thrown = thrown;
    }

    /** What a strategy throws. */
    private static final class MoodException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        MoodException(String method) {
            super(method);
        }

    }

    /** A strategy in a mood. */
    <T> T moody(Class<T> contract, T strategy) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] { contract },
                (proxy, method, arguments) -> {
                    if (!this.over && !this.asleep && this.scheduler.chance(0.1)) {
                        String name = contract.getSimpleName() + "." + method.getName();
                        this.thrown.add(name);
                        throw new MoodException(name);
                    }
                    try {
                        return method.invoke(strategy, arguments);
                    }
                    catch (InvocationTargetException ex) {
                        throw ex.getTargetException();
                    }
                }));
    }

    /** An application whose strategies throw before its hub runs does not start. */
    <T> T duringStart(Supplier<T> start) {
        this.asleep = true;
        T started = start.get();
        this.asleep = false;
        return started;
    }

    /** From now on strategies answer. */
    void end() {
        this.over = true;
    }

    static boolean isToBlame(Throwable failure) {
        return failure instanceof MoodException;
    }

}
