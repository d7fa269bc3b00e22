package io.processhub.internal.spring.actuate;

import org.jspecify.annotations.Nullable;

import org.springframework.aot.hint.BindingReflectionHintsRegistrar;
import org.springframework.aot.hint.MemberCategory;
import org.springframework.aot.hint.RuntimeHints;
import org.springframework.aot.hint.RuntimeHintsRegistrar;

/** Registers the dashboard's files and reflective calls for ahead-of-time processing. */
public final class DashboardHints implements RuntimeHintsRegistrar {

    @Override
    public void registerHints(RuntimeHints hints, @Nullable ClassLoader classLoader) {
        hints.resources().registerPattern(Dashboard.RESOURCES + "*");
        hints.reflection()
            .registerTypeIfPresent(classLoader, CsrfTokens.SERVLET, MemberCategory.INVOKE_PUBLIC_METHODS)
            .registerTypeIfPresent(classLoader, CsrfTokens.REACTIVE, MemberCategory.INVOKE_PUBLIC_METHODS);
        new BindingReflectionHintsRegistrar().registerReflectionHints(hints.reflection(), Dashboard.Session.class,
                HubSummary.class, BusiestChildren.class, StateView.class, ProgressView.class, EntityView.Page.class,
                MessageOperations.Page.class, EndpointResponses.Written.class, EndpointResponses.WrittenMap.class);
    }

}
