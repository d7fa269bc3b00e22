package io.processhub.internal.simulation;

import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.Supplier;

import org.springframework.aop.support.AopUtils;

/** Wraps strategies so that any of their methods throws at random. */
final class StrategyFaults {

    private final Scheduler scheduler;

    /** The names of the methods that have thrown. */
    private final Set<String> thrown;

    private boolean ended;

    private boolean suspended;

    StrategyFaults(Scheduler scheduler, Set<String> thrown) {
        this.scheduler = scheduler;
        this.thrown = thrown;
    }

    /** The injected exception. */
    private static final class InjectedException extends RuntimeException {

        private static final long serialVersionUID = 1L;

        InjectedException(String method) {
            super(method);
        }

    }

    /** Return a proxy that fails 10% of the calls to the strategy. */
    <T> T wrap(Class<T> contract, T strategy) {
        return contract.cast(Proxy.newProxyInstance(contract.getClassLoader(), new Class<?>[] { contract },
                (proxy, method, arguments) -> {
                    if (!this.ended && !this.suspended && this.scheduler.chance(0.1)) {
                        String name = contract.getSimpleName() + "." + method.getName();
                        this.thrown.add(name);
                        throw new InjectedException(name);
                    }
                    return AopUtils.invokeJoinpointUsingReflection(strategy, method, arguments);
                }));
    }

    /**
     * Suspend the faults while a member is created, because a strategy that throws at
     * that point fails application startup.
     */
    <T> T duringStart(Supplier<T> start) {
        this.suspended = true;
        T started = start.get();
        this.suspended = false;
        return started;
    }

    /** Stop injecting faults. */
    void end() {
        this.ended = true;
    }

    static boolean isInjected(Throwable failure) {
        return failure instanceof InjectedException;
    }

}
