package io.processhub.internal.execution.event;

import io.processhub.ErasureResult;
import io.processhub.ErasureSelector;

/** Reports an erasure that the application has requested, for the audit trail. */
public record CompletedErasure(String hub, ErasureSelector selector, ErasureResult result) {
}
