package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.execution.type.Violations;

import org.springframework.beans.factory.BeanRegistrar;
import org.springframework.beans.factory.BeanRegistry;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;

/**
 * Registers the handlers that turn the hub's exceptions into problem details. Unlike a
 * condition, it reads its property again after ahead-of-time processing.
 */
public final class ProblemDetailsRegistrar implements BeanRegistrar {

    @Override
    public void register(BeanRegistry registry, Environment environment) {
        if (environment.getProperty("processhub.calls.problem-details", "").equalsIgnoreCase("true")
                && ClassUtils.isPresent("org.springframework.http.ProblemDetail", null)) {
            registry.registerBean("processHubProblemDetails", CallProblemDetails.class,
                    (spec) -> spec.supplier((_) -> new CallProblemDetails()));
            if (Violations.IS_PRESENT) {
                registry.registerBean("processHubViolationProblemDetails", ViolationProblemDetails.class,
                        (spec) -> spec.supplier((_) -> new ViolationProblemDetails()));
            }
        }
    }

}
