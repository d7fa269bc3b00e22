package io.processhub.internal.spring.autoconfigure;

import java.util.List;
import java.util.Set;

import io.processhub.HookRegistry;
import io.processhub.HubCallOperations;
import io.processhub.HubChildOperations;
import io.processhub.HubClusterOperations;
import io.processhub.ProcessHubOperations;
import io.processhub.ProcessHubTemplate;
import io.processhub.internal.Hub;
import io.processhub.internal.spring.autoconfigure.properties.HubNames;
import org.jspecify.annotations.Nullable;

import org.springframework.beans.factory.NoUniqueBeanDefinitionException;
import org.springframework.boot.diagnostics.FailureAnalysis;
import org.springframework.boot.diagnostics.analyzer.AbstractInjectionFailureAnalyzer;
import org.springframework.core.annotation.Order;
import org.springframework.core.env.Environment;

/**
 * Lists the hubs if an injection point does not specify which hub it needs. Runs before
 * Spring Boot's analyzer, which would list only bean names.
 */
@Order(0)
final class AmbiguousHubFailureAnalyzer extends AbstractInjectionFailureAnalyzer<NoUniqueBeanDefinitionException> {

    private static final Set<Class<?>> OF_A_HUB = Set.of(ProcessHubTemplate.class, ProcessHubOperations.class,
            HubChildOperations.class, HubCallOperations.class, HubClusterOperations.class, HookRegistry.class,
            Hub.class);

    private final Environment environment;

    AmbiguousHubFailureAnalyzer(Environment environment) {
        this.environment = environment;
    }

    @Override
    protected @Nullable FailureAnalysis analyze(Throwable rootFailure, NoUniqueBeanDefinitionException cause,
            @Nullable String description) {
        Class<?> type = cause.getBeanType();
        List<String> hubs = HubNames.of(this.environment);
        return (type != null && OF_A_HUB.contains(type) && hubs.size() > 1)
                ? analysis(type.getSimpleName(), hubs, (description != null) ? description : "The application", cause)
                : null;
    }

    private static FailureAnalysis analysis(String type, List<String> hubs, String who,
            NoUniqueBeanDefinitionException cause) {
        return new FailureAnalysis(
                who + " needs a " + type + ", but this application has one for each of its hubs: "
                        + String.join(", ", hubs) + ".",
                "Add a qualifier to the injection point: @Qualifier(\"" + hubs.getFirst() + "\") " + type
                        + " hub. Or set " + HubRegistrar.PRIMARY + " to the name of the hub to inject by default.",
                cause);
    }

}
