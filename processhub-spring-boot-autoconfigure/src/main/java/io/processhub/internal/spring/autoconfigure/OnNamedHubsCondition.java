package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.spring.autoconfigure.properties.HubNames;

import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.core.type.AnnotatedTypeMetadata;

/** Matches if {@code processhub.hubs} names any hubs. */
public final class OnNamedHubsCondition implements Condition {

    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
        return !HubNames.of(context.getEnvironment()).isEmpty();
    }

    /** Matches if there are no named hubs, which means that there is a single hub. */
    public static final class None implements Condition {

        @Override
        public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
            return HubNames.of(context.getEnvironment()).isEmpty();
        }

    }

}
