package io.processhub.internal.execution.child;

import java.util.ArrayList;
import java.util.List;

import io.processhub.ChildSpec;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("supervision")
class LifecycleNotifierTest {

    /**
     * Otherwise the start callback would stay in memory for as long as the child runs.
     */
    @Test
    void startCallbackIsReleasedAfterUse() {
        List<String> ends = new ArrayList<>();
        LifecycleNotifier observation = new LifecycleNotifier((hub, step, spec) -> (failure) -> ends.add(step.name()),
                "hub", ChildSpec.of("a", "type", null));
        observation.starting();
        observation.started(null);
        observation.started(null);
        assertThat(ends).containsExactly("START");
    }

}
