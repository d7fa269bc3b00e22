package io.processhub.internal.execution.type;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

import io.processhub.ChildCallException;
import org.jspecify.annotations.Nullable;
import org.reactivestreams.Publisher;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

import org.springframework.core.ReactiveAdapter;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.core.ResolvableType;
import org.springframework.util.ClassUtils;

/**
 * Supports child methods that return a Reactor type, or another reactive type that Spring
 * can adapt. The call is made on subscription, and all values are emitted together once
 * the child has produced the last one.
 */
public final class ReactiveReturnAdapter {

    private static final boolean HAS_REACTOR = ClassUtils.isPresent("reactor.core.publisher.Flux",
            ReactiveReturnAdapter.class.getClassLoader());

    private static final String STREAM_ADVICE = "A Flux or Flow is sent only when it has completed, so it must not be"
            + " endless. To follow the changes of a state, use ProcessHubOperations.watch.";

    private ReactiveReturnAdapter() {
    }

    /** Return whether the type is a supported reactive type. Futures are not included. */
    static boolean isKnown(Class<?> type) {
        return HAS_REACTOR && Reactor.adapter(type) != null;
    }

    /**
     * Return the type that is sent to the caller in place of a reactive type, such as
     * {@code List<T>} for {@code Flux<T>}.
     */
    static ResolvableType content(ResolvableType type) {
        return Reactor.content(type);
    }

    /**
     * Return a future for an asynchronous result, or {@code null} for a plain value.
     * @param limit the time for which the caller waits for a publisher
     */
    public static @Nullable CompletionStage<?> future(@Nullable Object answer, Duration limit) {
        if (answer instanceof CompletionStage<?> stage) {
            return stage;
        }
        return (HAS_REACTOR && answer != null) ? Reactor.future(answer, limit) : null;
    }

    /**
     * Return a publisher of the given type that makes the call on each subscription.
     * @param keyed whether the call has an idempotency key, and so needs its user
     */
    static Object of(Class<?> type, boolean keyed, Supplier<CompletableFuture<@Nullable Object>> call) {
        return Reactor.publisher(type, keyed, call);
    }

    /**
     * Pass each subscription to a {@code Mono} or {@code Flux} through a function. Any
     * other result is returned as it is.
     */
    public static @Nullable Object aroundSubscription(@Nullable Object result,
            Function<Supplier<CompletableFuture<?>>, CompletableFuture<?>> around) {
        return (HAS_REACTOR && result != null) ? Reactor.aroundSubscription(result, around) : result;
    }

    /**
     * Pass the completion of an asynchronous result to an observer, and return the result
     * to use instead.
     */
    static Object observe(Object result, Consumer<CompletionStage<?>> observer) {
        if (result instanceof CompletionStage<?> stage) {
            observer.accept(stage);
        }
        return isKnown(result.getClass()) ? Reactor.observe(result, observer) : result;
    }

    /** Inner class that avoids a hard dependency on Reactor. */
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
            // The extra second lets the caller time out first and report the timeout.
            return all.timeout(limit.plusSeconds(1), Mono.error(() -> new TimeoutException(
                    "The reply did not complete within the call's timeout. " + STREAM_ADVICE)))
                .toFuture();
        }

        static Object aroundSubscription(Object result,
                Function<Supplier<CompletableFuture<?>>, CompletableFuture<?>> around) {
            return switch (result) {
                case Mono<?> mono -> Mono.deferContextual(
                        (context) -> Mono.fromFuture(around.apply(() -> mono.contextWrite(context).toFuture())));
                case Flux<?> flux -> ((Mono<?>) aroundSubscription(flux.collectList(), around))
                    .flatMapIterable((values) -> (List<?>) values);
                default -> result;
            };
        }

        static Object observe(Object result, Consumer<CompletionStage<?>> observer) {
            CompletableFuture<Object> end = new CompletableFuture<>();
            observer.accept(end);
            return Flux.from(Objects.requireNonNull(adapter(result.getClass())).toPublisher(result))
                .doOnError(end::completeExceptionally)
                .doFinally(end::complete);
        }

        static Object publisher(Class<?> type, boolean keyed, Supplier<CompletableFuture<@Nullable Object>> call) {
            ReactiveAdapter adapter = Objects.requireNonNull(adapter(type));
            Mono<Object> answer = keyed ? Mono.deferContextual((context) -> ReactiveUser.call(context, call))
                    : Mono.fromFuture(call);
            return adapter.fromPublisher(adapter.isMultiValue()
                    ? answer.onErrorMap(Reactor::explainTimeout).flatMapIterable((values) -> (List<?>) values)
                    : answer);
        }

        private static Throwable explainTimeout(Throwable failure) {
            return (failure instanceof ChildCallException call && call.reason() == ChildCallException.Reason.TIMED_OUT
                    && !call.wasNotExecuted())
                            ? new ChildCallException(call.key(), call.reason(),
                                    call.getMessage() + ". The reply did not complete. " + STREAM_ADVICE, call.thrown(),
                                    false, call.isRetrySafe())
                            : failure;
        }

    }

}
