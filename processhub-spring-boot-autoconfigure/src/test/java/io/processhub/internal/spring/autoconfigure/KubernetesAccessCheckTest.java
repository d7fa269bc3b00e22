package io.processhub.internal.spring.autoconfigure;

import java.io.IOException;
import java.util.Map;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("cloud")
class KubernetesAccessCheckTest {

    @Test
    void namespaceIsResolvedInTheOrderOfHazelcast() throws IOException {
        Map<String, String> both = Map.of("KUBERNETES_NAMESPACE", "pod", "OPENSHIFT_BUILD_NAMESPACE", "build");
        KubernetesAccessCheck check = new KubernetesAccessCheck(Map.of());

        assertThat(new KubernetesAccessCheck(Map.of("namespace", "configured")).namespace(both))
            .isEqualTo("configured");
        assertThat(check.namespace(both)).isEqualTo("pod");
        assertThat(check.namespace(Map.of("OPENSHIFT_BUILD_NAMESPACE", "build"))).isEqualTo("build");
    }

}
