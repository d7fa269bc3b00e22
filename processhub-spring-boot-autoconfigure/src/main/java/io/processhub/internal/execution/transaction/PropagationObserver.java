package io.processhub.internal.execution.transaction;

import java.lang.reflect.Method;
import java.util.Arrays;

import org.aopalliance.aop.Advice;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAspectSupport;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;

/**
 * Reports to the current call that a method declares {@code REQUIRES_NEW}. Spring passes
 * the propagation to no listener, but its advice looks it up directly before it begins
 * the transaction.
 */
final class PropagationObserver implements TransactionAttributeSource {

    private final TransactionAttributeSource source;

    PropagationObserver(TransactionAttributeSource source) {
        this.source = source;
    }

    /** Observe a bean that is or has transaction advice, as a repository has its own. */
    static void observe(Object bean) {
        if (bean instanceof Advised proxy) {
            Arrays.stream(proxy.getAdvisors()).<Advice>map(Advisor::getAdvice).forEach(PropagationObserver::observe);
        }
        else if (bean instanceof TransactionAspectSupport advice) {
            TransactionAttributeSource source = advice.getTransactionAttributeSource();
            if (source != null && !(source instanceof PropagationObserver)) {
                advice.setTransactionAttributeSource(new PropagationObserver(source));
            }
        }
    }

    @Override
    public boolean isCandidateClass(Class<?> targetClass) {
        return this.source.isCandidateClass(targetClass);
    }

    @Override
    public boolean hasTransactionAttribute(Method method, @Nullable Class<?> targetClass) {
        return this.source.hasTransactionAttribute(method, targetClass);
    }

    @Override
    public @Nullable TransactionAttribute getTransactionAttribute(Method method, @Nullable Class<?> targetClass) {
        TransactionAttribute attribute = this.source.getTransactionAttribute(method, targetClass);
        UnitOfWork unit = CurrentWork.unit();
        if (unit != null && attribute != null) {
            unit.transaction()
                .setNextSeparate(attribute.getPropagationBehavior() == TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        }
        return attribute;
    }

}
