package io.processhub.internal.spring.actuate;

import java.util.Collection;
import java.util.List;
import java.util.Map;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.support.TestApplications;
import io.processhub.support.WebMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

import static org.assertj.core.api.Assertions.assertThat;

/** Tests the endpoint while a custom distribution strategy throws exceptions. */
@Tag("actuator")
@Tag("distribution")
@Tag("extended")
class BrokenDistributionClusterTest {

    private static volatile boolean broken;

    /** Selected by its bean name. Throws while {@code broken} is set. */
    static class BreakableStrategy implements DistributionStrategy {

        private final ConsistentHashing hashing = new ConsistentHashing();

        @Override
        public Map<ChildKey, List<Member>> owners(Collection<ChildSpec> specs, List<Member> members, int copies) {
            failIfBroken();
            return this.hashing.owners(specs, members, copies);
        }

        @Override
        public Map<MemberId, Double> shares(List<Member> members) {
            failIfBroken();
            return this.hashing.shares(members);
        }

        private static void failIfBroken() {
            if (broken) {
                throw new IllegalStateException("no idea");
            }
        }

    }

    @Test
    void childAndRingAreStillShownAndFailureIsReported() {
        String beanName = StringUtils.uncapitalize(ClassUtils.getShortName(BreakableStrategy.class));
        try (WebMember member = WebMember.startWith(BreakableStrategy.class, new TestApplications(),
                "processhub.distribution.strategy=" + beanName)) {
            member.hub().start(ChildSpec.of("child", "idle", new WebMember.Idle.Args("s3cret", 1))).join().orThrow();
            broken = true;
            WebMember.Response child = member.get("/processhub/default/child?id=child");
            WebMember.Response ring = member.get("/processhub/default/ring");
            broken = false;
            assertThat(child.body().path("why").asString())
                .contains("failed (java.lang.IllegalStateException: no idea)", "The child is on " + member.id());
            assertThat(ring.list("members")).hasSize(1);
        }
    }

}
