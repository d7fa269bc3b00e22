package io.processhub.internal.execution.type;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Set;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.internal.support.startup.HubStartException;
import org.jspecify.annotations.Nullable;

import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.NoRollbackRuleAttribute;
import org.springframework.transaction.interceptor.RuleBasedTransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Rejects a child's {@code @Transactional} if it would not commit what it declares.
 * Requires {@code spring-tx}.
 */
final class TransactionAttributeCheck {

    private static final Method RUN = ClassUtils.getMethod(ChildProcess.class, "run", ChildContext.class);

    private static final Set<Integer> BEGINNING = Set.of(TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_REQUIRES_NEW, TransactionDefinition.PROPAGATION_NESTED);

    private TransactionAttributeCheck() {
    }

    static void check(ChildType type, Class<?> beanClass) {
        for (TransactionAttributeSource source : type.beans().getBeanProvider(TransactionAttributeSource.class)) {
            if (ChildProcess.class.isAssignableFrom(beanClass)) {
                checkRun(type, beanClass, source);
            }
            if (type.stateType() != null) {
                checkRollbackRules(type, beanClass, source);
            }
        }
    }

    private static void checkRun(ChildType type, Class<?> beanClass, TransactionAttributeSource source) {
        if (beginsTransaction(source.getTransactionAttribute(RUN, beanClass))) {
            throw new HubStartException(
                    "Child type '" + type.name() + "': @Transactional applies to " + beanClass.getName()
                            + ".run, so nothing that it writes would commit until the child ends.",
                    "Annotate only the methods that are called through the hub, and use a TransactionTemplate for each step of run.");
        }
    }

    private static void checkRollbackRules(ChildType type, Class<?> beanClass, TransactionAttributeSource source) {
        for (Method method : ReflectionUtils.getUniqueDeclaredMethods(beanClass,
                TransactionAttributeCheck::isAdvisable)) {
            if (commitsAfterException(source.getTransactionAttribute(method, beanClass))) {
                throw new HubStartException(
                        "Child type '" + type.name() + "': @Transactional declares noRollbackFor on "
                                + beanClass.getName() + "." + method.getName()
                                + ", but any exception rolls back the transaction of a child that has a State.",
                        "Remove noRollbackFor. To keep the changes of a rejected request, such as a count of failed attempts, return a result value instead of throwing an exception.");
            }
        }
    }

    private static boolean isAdvisable(Method method) {
        return ReflectionUtils.USER_DECLARED_METHODS.matches(method) && !Modifier.isPrivate(method.getModifiers())
                && !Modifier.isStatic(method.getModifiers());
    }

    private static boolean commitsAfterException(@Nullable TransactionAttribute attribute) {
        return attribute instanceof RuleBasedTransactionAttribute rules && beginsTransaction(rules)
                && !rules.isReadOnly()
                && rules.getRollbackRules().stream().anyMatch(NoRollbackRuleAttribute.class::isInstance);
    }

    private static boolean beginsTransaction(@Nullable TransactionAttribute attribute) {
        return attribute != null && BEGINNING.contains(attribute.getPropagationBehavior());
    }

}
