package io.processhub.internal.member.setup;

import io.processhub.internal.execution.mailbox.ChildObserver;
import io.processhub.internal.execution.monitor.ExecutionSettings;
import io.processhub.internal.execution.type.ChildTypes;
import io.processhub.internal.storage.state.StateSettings;

/**
 * What a hub needs to run the application's children.
 *
 * @param states how the state of children is stored
 * @param observer observes children and calls
 * @param execution how the code of children is run
 */
public record ChildEnvironment(ChildTypes types, StateSettings states, ChildObserver observer,
        ExecutionSettings execution) {
}
