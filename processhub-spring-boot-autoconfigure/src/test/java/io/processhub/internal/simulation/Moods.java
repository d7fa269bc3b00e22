package io.processhub.internal.simulation;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

/** Wraps strategies so that any of their methods throws at random. */
final class Moods {

    private final Scheduler scheduler;

    /** The names of the methods that have thrown. */
    private final Set<String> thrown;

    private boolean over;

    private boolean asleep;

    Moods(Scheduler scheduler, Set<String> thrown) {
        this.scheduler = scheduler;
        this.thrown = thrown;
    }

    /** The injected exception. */
    private static final class MoodException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        MoodException(String method) {
            super(method);
        }

    }

    /** Return a proxy that fails 10% of the calls to the strategy. */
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

    /**
     * Suspend the faults while a member is created, because a strategy that throws at
     * that point fails application startup.
     */
    <T> T duringStart(Supplier<T> start) {
        this.asleep = true;
        T started = start.get();
        this.asleep = false;
        return started;
    }

    /** Stop injecting faults. */
    void end() {
        this.over = true;
    }

    static boolean isToBlame(Throwable failure) {
        return failure instanceof MoodException;
    }

}
