package io.processhub.internal.feature.message.limit;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.Member;
import io.processhub.MemberId;
import io.processhub.internal.cluster.transport.SharedTexts;
import io.processhub.internal.core.protocol.Allowance;
import io.processhub.internal.support.time.Time;
import io.processhub.support.TestApplications;
import org.jspecify.annotations.NullUnmarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import static org.assertj.core.api.Assertions.assertThat;

@Tag("messages")
@NullUnmarked
class PermitsTest {

    private static final Allowance ONE = new Allowance(1, 0);

    private final CompletableFuture<ConcurrentMap<String, String>> tables = new CompletableFuture<>();

    private final Permits permits = new Permits(new Members(new MemberId("a#1"), new FixedView(List.of()), null, null),
            SharedTexts.of(this.tables::join));

    @AfterEach
    void close() {
        this.permits.close();
        this.tables.complete(new ConcurrentHashMap<>());
    }

    @Test
    void aReceiversThreadDoesNotWaitForAnUnresponsiveTable() {
        assertThat(CompletableFuture.supplyAsync(
                () -> this.permits.tryAcquire("limit", "", ONE, Time.after(Duration.ofMillis(50))),
                Thread::startVirtualThread))
            .succeedsWithin(TestApplications.LONG)
            .isNull();

        this.tables.complete(new ConcurrentHashMap<>());

        assertThat(this.permits.acquire("limit", "", ONE, Time.after(TestApplications.LONG))).isNotNull();
    }

    @Test
    @Tag("variation")
    void aDistantMemberGetsAPermitWhileAnotherKeepsChangingTheTable() {
        Allowance ample = new Allowance(1_000_000, 0);
        ConcurrentMap<String, String> shared = new ConcurrentHashMap<>();
        Permits near = new Permits(members("near"), SharedTexts.of(() -> shared));
        Permits distant = new Permits(members("distant"), SharedTexts.of(() -> {
            // The other member writes during each round trip, unless it gives way.
            var _ = near.tryAcquire("limit", "", ample, Time.after(Duration.ofMillis(200)));
            return shared;
        }));
        try {
            assertThat(distant.tryAcquire("limit", "", ample, Time.after(TestApplications.LONG))).isNotNull();
            assertThat(shared).containsOnlyKeys("limit/limit");
            assertThat(near.tryAcquire("limit", "", ample, Time.after(TestApplications.LONG))).isNotNull();
        }
        finally {
            distant.close();
            near.close();
        }
    }

    private static Members members(String self) {
        List<Member> all = Stream.of("near", "distant")
            .map((name) -> new Member(new MemberId(name), name, name))
            .toList();
        return new Members(new MemberId(self), new FixedView(all), null, null);
    }

    private record FixedView(List<Member> members) implements Members.View {

        @Override
        public boolean knowsAllNodes() {
            return true;
        }

        @Override
        public @Nullable MemberId responsibleFor(ChildKey receiver) {
            return null;
        }

        @Override
        public boolean isReady() {
            return true;
        }

        @Override
        public boolean isLeaving() {
            return false;
        }

    }

}
