package io.processhub.internal.spring.schedule;

import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

import io.processhub.ScheduledRun;
import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.chain.Execution;
import io.processhub.internal.execution.chain.Kind;
import io.processhub.internal.support.context.BackgroundScope;

import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.annotation.MergedAnnotations;

/**
 * One invocation of a scheduled method, as background work. If the method's own
 * transaction gets no connection, the method has not begun, and can be invoked again.
 */
final class RunAttempt extends Execution {

    private static final List<String> TRANSACTIONAL = List
        .of("org.springframework.transaction.annotation.Transactional", "jakarta.transaction.Transactional");

    private final Schedule schedule;

    private int connections;

    private boolean beforeMethod;

    /** How an invocation has ended without a failure of the method. */
    enum Result {

        RETURNED,

        /** Other background work holds this schedule's share of the connections. */
        DEFERRED,

        /** The child had to stop while the transaction waited for its connection. */
        NOT_BEGUN

    }

    RunAttempt(Schedule schedule, CodeOwner owner) {
        super(Kind.HUB_SCHEDULED_ATTEMPT, owner, schedule.name());
        this.schedule = schedule;
    }

    Result invoke(BeanFactory beans, ScheduledRun run, BooleanSupplier active) throws Throwable {
        try (Execution _ = begin()) {
            this.schedule.invoke(beans, run);
            return Result.RETURNED;
        }
        catch (RuntimeException ex) {
            // The class is named, because spring-tx is optional.
            if (!this.beforeMethod || !ex.getClass().getSimpleName().equals("CannotCreateTransactionException")) {
                throw ex;
            }
            if (!active.getAsBoolean()) {
                return Result.NOT_BEGUN;
            }
            BackgroundScope scope = background();
            if (scope != null && scope.isDenial(ex)) {
                return Result.DEFERRED;
            }
            throw ex;
        }
    }

    @Override
    protected BooleanSupplier deferrable() {
        return this::isBeforeMethod;
    }

    /** Called for each request of a connection. */
    private boolean isBeforeMethod() {
        Method method = this.schedule.method();
        this.beforeMethod = this.connections++ == 0
                && Stream.<AnnotatedElement>of(method, method.getDeclaringClass())
                    .anyMatch((element) -> TRANSACTIONAL.stream()
                        .anyMatch(MergedAnnotations.from(element,
                                MergedAnnotations.SearchStrategy.TYPE_HIERARCHY)::isPresent))
                && StackWalker.getInstance()
                    .walk((frames) -> frames.noneMatch((frame) -> frame.getMethodName().equals(method.getName())
                            && frame.getClassName().equals(method.getDeclaringClass().getName())));
        return this.beforeMethod;
    }

}
