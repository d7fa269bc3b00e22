package io.processhub.internal.spring.autoconfigure;

import io.processhub.internal.support.startup.HubStartException;

import org.springframework.boot.diagnostics.AbstractFailureAnalyzer;
import org.springframework.boot.diagnostics.FailureAnalysis;

/** Reports a {@link HubStartException} with its suggested action. */
final class HubStartFailureAnalyzer extends AbstractFailureAnalyzer<HubStartException> {

    @Override
    protected FailureAnalysis analyze(Throwable rootFailure, HubStartException cause) {
        return new FailureAnalysis(cause.getMessage(), cause.action(), cause);
    }

}
