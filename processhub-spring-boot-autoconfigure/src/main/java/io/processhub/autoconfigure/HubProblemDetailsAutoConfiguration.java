package io.processhub.autoconfigure;

import io.processhub.internal.spring.autoconfigure.ProblemDetailsRegistrar;

import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * Auto-configuration that converts the hub's exceptions in controllers to problem
 * details, if {@code processhub.calls.problem-details} is {@code true}. It needs no hub,
 * so it also applies in a {@code @WebMvcTest} or {@code @WebFluxTest}.
 */
@AutoConfiguration
@Import(ProblemDetailsRegistrar.class)
public final class HubProblemDetailsAutoConfiguration {

}
