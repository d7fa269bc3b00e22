package io.processhub.internal.type;

import java.lang.reflect.Method;
import java.util.Set;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.internal.runtime.HubStartException;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;

/** Rejects a {@code run} method that begins a transaction. Requires {@code spring-tx}. */
final class TransactionalRunCheck {

    private static final Method RUN = ClassUtils.getMethod(ChildProcess.class, "run", ChildContext.class);

    private static final Set<Integer> BEGINNING = Set.of(TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_REQUIRES_NEW, TransactionDefinition.PROPAGATION_NESTED);

    private TransactionalRunCheck() {
    }

    static void check(ChildType type, Class<?> beanClass) {
        for (TransactionAttributeSource source : type.beans().getBeanProvider(TransactionAttributeSource.class)) {
            TransactionAttribute attribute = source.getTransactionAttribute(RUN, beanClass);
            if (attribute != null && BEGINNING.contains(attribute.getPropagationBehavior())) {
                throw new HubStartException(
                        "Child type '" + type.name() + "': @Transactional applies to " + beanClass.getName()
                                + ".run, so nothing that it writes would commit until the child ends.",
                        "Annotate only the methods that are called through the hub, and use a TransactionTemplate for each step of run.");
            }
        }
    }

}
