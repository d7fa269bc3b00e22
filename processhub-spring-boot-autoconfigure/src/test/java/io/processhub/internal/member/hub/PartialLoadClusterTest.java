package io.processhub.internal.member.hub;

import io.processhub.ChildSpec;
import io.processhub.ProcessHubException;
import io.processhub.ProcessHubTemplate;
import io.processhub.support.Children;
import io.processhub.support.Counters.Worker;
import io.processhub.support.H2Databases;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.awaitility.Awaitility.await;

/** Tests a member that can load only some of the stored children. */
@Tag("cluster")
@Tag("database")
@Tag("extended")
class PartialLoadClusterTest {

    @Test
    void childInAnUnreadableBucketIsNotReportedAsMissing() {
        try (TestApplications cluster = TestApplications.withPreset(H2Databases.url())) {
            ProcessHubTemplate first = cluster.startHub(Worker.class);
            Children.start(first, ChildSpec.of("a", "meter", null), ChildSpec.of("b", "meter", null));
            cluster.context(first).close();
            cluster.jdbc().execute("update PROCESSHUB_CHILD set child_key = '' where child_key = 'a'");

            ProcessHubTemplate hub = cluster.startHub(Worker.class);

            assertThat(hub.find("b")).isPresent();
            assertThat(hub.find("c")).isEmpty();
            assertThatExceptionOfType(ProcessHubException.class).isThrownBy(() -> hub.find("a"))
                .withMessageContaining("Failed to read the registry record");

            cluster.jdbc().execute("update PROCESSHUB_CHILD set child_key = 'a' where child_key = ''");
            await().ignoreException(ProcessHubException.class).until(() -> hub.find("a").isPresent());
        }
    }

}
