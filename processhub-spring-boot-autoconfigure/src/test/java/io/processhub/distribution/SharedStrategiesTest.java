package io.processhub.distribution;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

import io.processhub.ChildKey;
import io.processhub.ChildSpec;
import io.processhub.DistributionStrategy;
import io.processhub.Member;
import io.processhub.internal.core.distribution.ConsistentHashing;
import io.processhub.internal.core.distribution.Guided;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import static org.assertj.core.api.Assertions.assertThat;

/**
 * Tests concurrent use of one strategy instance, as by hubs and by operators who request
 * plans.
 */
@Tag("distribution")
@Tag("variation")
class SharedStrategiesTest {

    private static final List<ChildSpec> SPECS = IntStream.range(0, 40)
        .mapToObj((i) -> ChildSpec.of("c" + i, "idle", null))
        .map((spec) -> spec.key().value().endsWith("3") ? spec.requireLabel("zone", "a") : spec)
        .toList();

    static Stream<Supplier<DistributionStrategy>> builtIn() {
        return Stream.of(() -> new ConsistentHashing(8), () -> new BoundedLoad(8, 0.1), () -> new Guided(true),
                LoadBalancer::new);
    }

    private static StubDistributionContext context(int count) {
        return new StubDistributionContext(IntStream.rangeClosed(1, count)
            .mapToObj((number) -> StubDistributionContext.member(number, 1,
                    Map.of("zone", (number % 2 == 0) ? "a" : "b")))
            .toList(), 1);
    }

    @ParameterizedTest
    @MethodSource("builtIn")
    void concurrentCallersGetOwnersForTheirOwnMembers(Supplier<DistributionStrategy> kind) {
        DistributionStrategy shared = kind.get();
        try (ExecutorService threads = Executors.newFixedThreadPool(4)) {
            List<CompletableFuture<Void>> callers = IntStream.range(2, 6)
                .mapToObj((count) -> CompletableFuture
                    .runAsync(() -> callRepeatedly(shared, kind.get(), context(count)), threads))
                .toList();
            callers.forEach(CompletableFuture::join);
        }
    }

    private static void callRepeatedly(DistributionStrategy shared, DistributionStrategy own,
            StubDistributionContext context) {
        Map<ChildKey, List<Member>> expected = own.owners(SPECS, context);
        for (int i = 0; i < 500; i++) {
            assertThat(shared.owners(SPECS, context)).isEqualTo(expected);
        }
    }

}
