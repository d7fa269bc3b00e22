package io.processhub.internal.type;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * What methods of children answer as Reactor's types, or as others that Spring turns into
 * these. A call is made when somebody subscribes, and gives all values at once, when the
 * last one is there.
 */
public final class ReactiveReturnAdapter {

    private static final boolean HAS_REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
            ReactiveReturnAdapter.class.getClassLoader());

    private ReactiveReturnAdapter() {
    }

    /** Whether this is a type of values to come. Futures are others' business. */
    static boolean isKnown(Class<?> type) {
        return HAS_REACTOR && Reactor.adapter(type) != null;
    }

    /** As what the values of such a type travel. */
    static ResolvableType content(ResolvableType type) {
        return Reactor.content(type);
    }

    /**
     * The future of an answer that is to come; null if it is there.
     * @param limit how long a publisher may take
     */
    public static @Nullable CompletionStage<?> future(@Nullable Object answer, Duration limit) {
        if (answer instanceof CompletionStage<?> stage) {
            return stage;
        }
        return (HAS_REACTOR && answer != null) ? Reactor.future(answer, limit) : null;
    }

    /** Makes a call for whoever subscribes. */
    static Object of(Class<?> type, Supplier<CompletableFuture<@Nullable Object>> call) {
        return Reactor.publisher(type, call);
    }

    /** Apart from the rest, which runs without these classes. */
    private static final class Reactor {

        static @Nullable ReactiveAdapter adapter(Class<?> type) {
            return CompletionStage.class.isAssignableFrom(type) ? null
                    : ReactiveAdapterRegistry.getSharedInstance().getAdapter(type);
        }

        static ResolvableType content(ResolvableType type) {
            ReactiveAdapter adapter = adapter(type.toClass());
            if (adapter == null || adapter.isNoValue()) {
                return ResolvableType.forClass(Void.class);
            }
            ResolvableType value = type.getGeneric(0);
            return adapter.isMultiValue() ? ResolvableType.forClassWithGenerics(List.class, value) : value;
        }

        static @Nullable CompletionStage<?> future(Object answer, Duration limit) {
            ReactiveAdapter adapter = adapter(answer.getClass());
            if (adapter == null) {
                return null;
            }
            Publisher<?> publisher = adapter.toPublisher(answer);
            Mono<?> all = adapter.isMultiValue() ? Flux.from(publisher).collectList() : Mono.from(publisher);
            // whoever waits gives up first, and says so
            return all.timeout(limit.plusSeconds(1)).toFuture();
        }

        static Object publisher(Class<?> type, Supplier<CompletableFuture<@Nullable Object>> call) {
            ReactiveAdapter adapter = Objects.requireNonNull(adapter(type));
            Mono<Object> answer = Mono.fromFuture(call);
            return adapter
                .fromPublisher(adapter.isMultiValue() ? answer.flatMapIterable((values) -> (List<?>) values) : answer);
        }

    }

}
