package io.processhub.redundancy;

import io.processhub.RedundancyStrategy;
import io.processhub.internal.core.settings.HubSettings;
import io.processhub.redundancy.Replication.Factor;
import io.processhub.redundancy.Replication.Model;
import io.processhub.redundancy.Replication.Signal;
import io.processhub.support.TestApplications;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.boot.test.context.assertj.AssertableApplicationContext;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("replicas")
@Tag("configuration")
class ReplicationContextClusterTest {

    private final ApplicationContextRunner runner = TestApplications
        .runner("processhub.redundancy.strategy=replication");

    @Test
    void twoReplicasAreActiveUnlessSetOtherwise() {
        this.runner.run((context) -> assertThat(redundancy(context))
            .isEqualTo(new Replication(new Factor(2), Model.ACTIVE_ACTIVE, Signal.ALL)));
    }

    @Test
    void factorModelAndSignalAreBound() {
        this.runner
            .withPropertyValues("processhub.redundancy.replication.factor=cluster-size",
                    "processhub.redundancy.replication.model=active-passive",
                    "processhub.redundancy.replication.signal=none")
            .run((context) -> assertThat(redundancy(context))
                .isEqualTo(new Replication(Factor.CLUSTER_SIZE, Model.ACTIVE_PASSIVE, Signal.NONE)));
    }

    private static RedundancyStrategy redundancy(AssertableApplicationContext context) {
        return context.getBean(HubSettings.class).redundancy();
    }

}
