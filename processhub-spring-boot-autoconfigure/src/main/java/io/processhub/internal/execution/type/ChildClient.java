package io.processhub.internal.execution.type;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.BaseStream;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

import io.processhub.CallOptions;
import io.processhub.CallTimeout;
import io.processhub.ChildCallException;
import io.processhub.ChildKey;
import io.processhub.ChildPausedException;
import io.processhub.HubNotRunningException;
import io.processhub.IdempotencyConflictException;
import io.processhub.internal.ClassCache;
import io.processhub.internal.Values;
import io.processhub.internal.support.json.DeclaredTypes;
import io.processhub.internal.support.json.ValueJson;
import io.processhub.internal.support.thread.EventLoops;
import org.jspecify.annotations.Nullable;

import org.springframework.boot.convert.DurationStyle;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;

/**
 * A proxy for one of a child's interfaces. Each invocation becomes a call to the child,
 * on whichever member it runs.
 */
public final class ChildClient implements InvocationHandler {

    public static final Duration TIMEOUT = Duration.ofSeconds(10);

    /**
     * Caches the callable methods of each interface. A proxy for an entity is often
     * created for a single call, so inspecting the interface for each proxy would be
     * slow.
     */
    private static final ClassValue<Map<Method, Target>> TARGETS = new ClassCache<>(
            (api) -> Arrays.stream(api.getMethods())
                .filter((method) -> !method.isBridge() && Target.canReply(method))
                .collect(Collectors.toMap(Function.identity(), (method) -> Target.of(api, method))));

    private final Class<?> api;

    private final ChildKey key;

    private final Caller calls;

    private final ValueJson json;

    private final Map<Method, Target> targets;

    private final CallOptions options;

    private ChildClient(Class<?> api, ChildKey key, CallOptions options, Caller calls, ValueJson json) {
        this.json = json;
        this.api = api;
        this.key = key;
        this.calls = calls;
        this.options = options;
        this.targets = TARGETS.get(api);
        if (this.targets.isEmpty()) {
            // None of the methods has a supported return type, so fail now instead of at
            // the first call.
            Arrays.stream(api.getMethods()).filter((method) -> !method.isDefault()).findFirst().ifPresent((method) -> {
                throw new IllegalArgumentException(Target.unsupportedReturnTypeMessage(method));
            });
        }
    }

    /**
     * Create a proxy for a child.
     * @param json the codec for arguments and replies
     * @throws IllegalArgumentException if {@code api} is not an interface, or a timeout
     * is not a valid duration
     */
    public static <T> T of(Class<T> api, ChildKey key, CallOptions options, Caller calls, ValueJson json) {
        Values.check(api.isInterface(), "api", api.getName(), "an interface");
        return api.cast(Proxy.newProxyInstance(api.getClassLoader(), new Class<?>[] { api },
                new ChildClient(api, key, options, calls, json)));
    }

    /** Sends calls to children. */
    public interface Caller {

        /** Call a method of a child. */
        public CompletableFuture<@Nullable Object> call(ChildKey key, Signature method, @Nullable Object[] args,
                Duration timeout);

    }

    /**
     * The signature of a child's method, as seen by its callers.
     *
     * @param id the method ID; see {@link ChildMethods#id}
     * @param parameters the declared parameter types
     * @param reply the type to which the reply is deserialized
     * @param exceptions the exceptions that the caller receives as their own type
     */
    public record Signature(String id, Type[] parameters, Type reply, List<Class<?>> exceptions) {

        public Signature(String id, Type[] parameters, Type reply) {
            this(id, parameters, reply, List.of());
        }

    }

    /** Describes how an interface method is called on the child. */
    private record Target(Signature signature, boolean async, Duration timeout) {

        static Target of(Class<?> api, Method method) {
            ResolvableType owner = ResolvableType.forClass(api).as(method.getDeclaringClass());
            return new Target(
                    new Signature(ChildMethods.id(api, method), ChildMethods.parameters(method, owner),
                            ChildMethods.reply(method, owner), DeclaredExceptions.of(method)),
                    returnsFuture(method) || ReactiveReturnAdapter.isKnown(method.getReturnType()),
                    timeout(api, method));
        }

        static String unsupportedReturnTypeMessage(Method method) {
            String problem = KotlinMethods.findProblem(method);
            return (problem != null) ? problem
                    : "return type of " + method + " is not supported (expected: a value, void, CompletableFuture, "
                            + "CompletionStage or Future, or a reactive type if Reactor is on the class path)";
        }

        /** Return whether the method's return type is supported for remote calls. */
        static boolean canReply(Method method) {
            Class<?> type = method.getReturnType();
            if (KotlinMethods.findProblem(method) != null) {
                return false;
            }
            return returnsFuture(method) ? type.isAssignableFrom(CompletableFuture.class)
                    : !isStream(type) || ReactiveReturnAdapter.isKnown(type);
        }

        /** Return whether the type is a stream or a publisher, such as a Reactor type. */
        private static boolean isStream(Class<?> type) {
            return BaseStream.class.isAssignableFrom(type) || Flow.Publisher.class.isAssignableFrom(type)
                    || DeclaredTypes.interfaces(type)
                        .stream()
                        .anyMatch((api) -> api.getName().equals("org.reactivestreams.Publisher"));
        }

        private static boolean returnsFuture(Method method) {
            return Future.class.isAssignableFrom(method.getReturnType())
                    || CompletionStage.class == method.getReturnType();
        }

        private static Duration timeout(Class<?> api, Method method) {
            CallTimeout own = method.getAnnotation(CallTimeout.class);
            CallTimeout all = (own != null) ? own : api.getAnnotation(CallTimeout.class);
            Duration timeout = (all == null) ? TIMEOUT : DurationStyle.detectAndParse(all.value());
            Values.check(timeout.isPositive(), "@CallTimeout of " + method, timeout, "more than 0");
            return timeout;
        }

    }

    @Override
    public @Nullable Object invoke(Object proxy, Method method, @Nullable Object @Nullable [] arguments)
            throws Throwable {
        @Nullable Object[] args = (arguments != null) ? arguments : new Object[0];
        if (method.getDeclaringClass() == Object.class) {
            return invokeObjectMethod(proxy, method, args, this.api.getSimpleName(), this.key);
        }
        Target target = this.targets.get(method);
        if (target == null && !method.isDefault()) {
            throw new UnsupportedOperationException(Target.unsupportedReturnTypeMessage(method));
        }
        if (target == null) {
            return runDefaultLocally(proxy, method, args);
        }
        boolean keyed = this.options.idempotencyKey() != null;
        if (KotlinDetector.isSuspendingFunction(method)) {
            return Coroutines.suspendFor(() -> invokeAsync(proxy, method, args, target), keyed, method, args);
        }
        if (!target.async()) {
            EventLoops.warnIfBlocked(this.api, method.getName());
            return method.isDefault() ? callOrRunDefault(proxy, method, args, target)
                    : await(call(target, args), target);
        }
        return ReactiveReturnAdapter.isKnown(method.getReturnType()) ? ReactiveReturnAdapter.of(method.getReturnType(),
                keyed, () -> invokeAsync(proxy, method, args, target)) : invokeAsync(proxy, method, args, target);
    }

    private CompletableFuture<@Nullable Object> invokeAsync(Object proxy, Method method, @Nullable Object[] args,
            Target target) {
        if (!method.isDefault()) {
            return call(target, args);
        }
        if (!isSerializable(args, target)) {
            return runDefaultAsFuture(proxy, method, args, target);
        }
        CompletableFuture<@Nullable Object> answer = call(target, args);
        return answer.exceptionallyCompose(
                (failure) -> isNotSupported(failure) ? runDefaultAsFuture(proxy, method, args, target) : answer);
    }

    private CompletableFuture<@Nullable Object> call(Target target, @Nullable Object[] args) {
        Signature signature = target.signature();
        // The last argument of a suspend function is its continuation.
        int count = signature.parameters().length;
        return this.calls.call(this.key, signature, (args.length > count) ? Arrays.copyOf(args, count) : args,
                timeout(target));
    }

    private Duration timeout(Target target) {
        return Objects.requireNonNullElse(this.options.timeout(), target.timeout());
    }

    /**
     * Invoke a default method. Only the child's member knows whether the child overrides
     * it, so the call is sent there first. The default implementation runs locally if the
     * child does not override it, or if the arguments cannot be serialized.
     */
    private @Nullable Object callOrRunDefault(Object proxy, Method method, @Nullable Object[] args, Target target)
            throws Throwable {
        if (!isSerializable(args, target)) {
            return runDefaultLocally(proxy, method, args);
        }
        try {
            return await(call(target, args), target);
        }
        catch (ChildCallException ex) {
            if (isNotSupported(ex)) {
                return runDefaultLocally(proxy, method, args);
            }
            throw ex;
        }
    }

    /** Run a default implementation locally, even if its interface is not public. */
    public static @Nullable Object runDefaultLocally(Object proxy, Method method, @Nullable Object[] args)
            throws Throwable {
        Class<?> api = method.getDeclaringClass();
        if (Modifier.isPublic(api.getModifiers())) {
            // Avoid the private lookup below, which JDK interfaces do not allow.
            return InvocationHandler.invokeDefault(proxy, method, args);
        }
        return MethodHandles.privateLookupIn(api, MethodHandles.lookup())
            .unreflectSpecial(method, api)
            .bindTo(proxy)
            .invokeWithArguments(args);
    }

    private boolean isSerializable(@Nullable Object[] args, Target target) {
        return IntStream.range(0, target.signature().parameters().length)
            .allMatch((i) -> this.json.isWritable(args[i], target.signature().parameters()[i]));
    }

    private static boolean isNotSupported(Throwable failure) {
        return failure instanceof ChildCallException call && call.reason() == ChildCallException.Reason.NOT_SUPPORTED
                && call.thrown() == null && !(call instanceof IdempotencyConflictException)
                || failure instanceof CompletionException && failure.getCause() != null
                        && isNotSupported(failure.getCause());
    }

    @SuppressWarnings("unchecked")
    private CompletableFuture<@Nullable Object> runDefaultAsFuture(Object proxy, Method method, @Nullable Object[] args,
            Target target) {
        if (KotlinDetector.isSuspendingFunction(method)) {
            return Coroutines.start(args, (continuation) -> {
                @Nullable Object[] own = args.clone();
                own[own.length - 1] = continuation;
                return runDefaultLocally(proxy, method, own);
            });
        }
        try {
            CompletionStage<?> answer = ReactiveReturnAdapter.future(runDefaultLocally(proxy, method, args),
                    timeout(target));
            return (answer != null) ? ((CompletionStage<@Nullable Object>) answer).toCompletableFuture()
                    : CompletableFuture.completedFuture(null);
        }
        catch (Throwable ex) {
            return CompletableFuture.failedFuture(ex);
        }
    }

    public static Object invokeObjectMethod(Object proxy, Method method, @Nullable Object[] args, String name,
            ChildKey key) {
        return switch (method.getName()) {
            case "equals" -> proxy == args[0];
            case "hashCode" -> System.identityHashCode(proxy);
            default -> name + " of child '" + key + "'";
        };
    }

    /**
     * Wait for the reply. A {@link ChildCallException} is recreated so that its stack
     * trace shows the caller.
     */
    private static @Nullable Object await(CompletableFuture<@Nullable Object> answer, Target target) throws Throwable {
        try {
            return answer.get();
        }
        catch (InterruptedException ex) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("Interrupted while waiting for a child's reply", ex);
        }
        catch (ExecutionException ex) {
            throw switch (ex.getCause()) {
                case ChildPausedException paused -> new ChildPausedException(paused.key());
                case IdempotencyConflictException conflict -> new IdempotencyConflictException(conflict.key());
case ChildCallException call ->
                    new ChildCallException(call.key(), call.reason(), String.valueOf(call.getMessage()), call.thrown(), call.wasNotExecuted(), call.isRetrySafe());
                case HubNotRunningException closed -> closed;
                case Throwable invalid when Violations.areReportedBy(invalid) -> invalid.fillInStackTrace();
                case Throwable declared when target.signature().exceptions().stream().anyMatch((type) -> type.isInstance(declared)) ->
 declared.fillInStackTrace();
                case null, default -> new IllegalStateException(ex.getCause());
            };
        }
    }

}
