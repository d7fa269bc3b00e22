package io.processhub.internal.execution.type;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

import io.processhub.ProcessHubException;
import kotlin.Result;
import kotlin.Unit;
import kotlin.coroutines.Continuation;
import kotlin.coroutines.ContinuationKt;
import kotlin.coroutines.CoroutineContext;
import kotlin.coroutines.intrinsics.IntrinsicsKt;
import kotlin.jvm.functions.Function1;
import kotlinx.coroutines.BuildersKt;
import kotlinx.coroutines.CoroutineScopeKt;
import kotlinx.coroutines.CoroutineStart;
import kotlinx.coroutines.Job;
import kotlinx.coroutines.ThreadContextElementKt;
import kotlinx.coroutines.future.FutureKt;
import kotlinx.coroutines.reactor.ReactorContext;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;

import org.springframework.aop.Advisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.aop.support.AopUtils;
import org.springframework.aop.support.DefaultPointcutAdvisor;
import org.springframework.core.KotlinDetector;
import org.springframework.core.ResolvableType;
import org.springframework.util.Assert;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Supports Kotlin's {@code suspend} functions. A child's function runs in an event loop
 * on the virtual thread of its call, which it occupies until it returns. It therefore has
 * the order and the transaction of a blocking method.
 */
public final class Coroutines {

    private static final boolean IS_PRESENT = ClassUtils.isPresent("kotlinx.coroutines.reactor.MonoKt",
            Coroutines.class.getClassLoader());

    /** The call whose coroutine the current thread is running. */
    private static final ThreadLocal<@Nullable Call> CALL = new ThreadLocal<>();

    /** Bound while a coroutine that may have lost its user makes a call. */
    private static final ScopedValue<Boolean> WITHOUT_CONTEXT = ScopedValue.newInstance();

    /**
     * Completes a function within the advice of its bean. Spring would only create a
     * publisher there, so a JDBC transaction would end before the function begins. Other
     * invocations of that bean are not affected.
     */
    private static final Advisor INNERMOST = new DefaultPointcutAdvisor(onCallThread((invocation) -> {
        Method method = invocation.getMethod();
        return isInvokedByHub(method) ? call(method, Objects.requireNonNull(invocation.getThis()),
                Arrays.copyOf(invocation.getArguments(), KotlinMethods.parameterCount(method)),
                DeferringAdvice.contextOf(invocation)) : invocation.proceed();
    }));

    private static final Advisor OUTERMOST = new DefaultPointcutAdvisor(
            (MethodInterceptor) (invocation) -> isInvokedByHub(invocation.getMethod())
                    ? DeferringAdvice.observe(invocation) : invocation.proceed());

    /**
     * The invocation of a suspend function by the hub.
     *
     * @param inAdvice whether it has not yet reached the proxy's target
     */
    private record Call(Thread thread, boolean inAdvice) {
    }

    private Coroutines() {
    }

    private static boolean isInvokedByHub(Method method) {
        return KotlinDetector.isSuspendingFunction(method) && new Call(Thread.currentThread(), true).equals(CALL.get());
    }

    /**
     * Wrap an interceptor that follows the application's advice, so that it runs on the
     * call's thread and sees the function's result even behind {@link DeferringAdvice}.
     */
    public static MethodInterceptor onCallThread(MethodInterceptor interceptor) {
        return (invocation) -> (IS_PRESENT && KotlinDetector.isSuspendingFunction(invocation.getMethod()))
                ? DeferringAdvice.proceed(invocation, interceptor) : interceptor.invoke(invocation);
    }

    /** Return why a suspend function cannot be called, or {@code null} if it can. */
    static @Nullable String findProblem(Method method) {
        if (!IS_PRESENT) {
            return " is a suspend function. Add org.jetbrains.kotlinx:kotlinx-coroutines-reactor to the class path.";
        }
        return ChildMethods.isAsync(resultClass(method))
                ? " is a suspend function that returns a Flow, a publisher or a future. Remove suspend, or return the value."
                : null;
    }

    /** Return the declared result of a suspend function, with void for Unit. */
    public static Type resultType(Method method) {
        Type last = method.getGenericParameterTypes()[method.getParameterCount() - 1];
        Type type = (last instanceof ParameterizedType continuation) ? continuation.getActualTypeArguments()[0]
                : Object.class;
        if (type instanceof WildcardType wildcard) {
            type = (wildcard.getLowerBounds().length > 0) ? wildcard.getLowerBounds()[0] : Object.class;
        }
        return type.getTypeName().equals("kotlin.Unit") ? void.class : type;
    }

    private static Class<?> resultClass(Method method) {
        return ResolvableType.forType(resultType(method)).toClass();
    }

    /**
     * Run a suspend function to its end on the current thread.
     * @param args the arguments without a continuation
     * @return the result, which is {@code null} for Unit
     * @throws Throwable what the function throws
     */
    public static @Nullable Object call(Method method, Object bean, @Nullable Object[] args) throws Throwable {
        return call(method, bean, args, null);
    }

    private static @Nullable Object call(Method method, Object bean, @Nullable Object[] args,
            @Nullable Object reactorContext) throws Throwable {
        Assert.state(IS_PRESENT, () -> method + findProblem(method));
        completeWithinAdvice(bean);
        ReflectionUtils.makeAccessible(method);
        Object result = Kotlin.runBlocking(new Call(Thread.currentThread(), bean instanceof Advised), reactorContext,
                (continuation) -> KotlinMethods.invoke(method, bean, args, continuation));
        Class<?> type = resultClass(method);
        if (result == null || result.equals(KotlinMethods.nullResult(method, type))) {
            return null;
        }
        // A function that has not suspended returns the content of a value class.
        return (KotlinDetector.isInlineClass(type) && !type.isInstance(result)) ? KotlinMethods.box(type, result)
                : result;
    }

    /** Run a suspend function of a bean that may be a proxy, for use as a callback. */
    static @Nullable Object callUnchecked(Method method, Object bean, @Nullable Object... args) {
        try {
            return call(AopUtils.selectInvocableMethod(method, bean.getClass()), bean, args);
        }
        catch (Throwable ex) {
            ReflectionUtils.rethrowRuntimeException(ex);
            return null;
        }
    }

    private static void completeWithinAdvice(Object bean) {
        if (AopProxyUtils.getSingletonTarget(bean) instanceof Advised inner) {
            completeWithinAdvice(inner);
        }
        else if (bean instanceof Advised proxy && !proxy.isFrozen()) {
            synchronized (proxy) {
                if (proxy.indexOf(INNERMOST) < 0) {
                    proxy.addAdvisor(0, OUTERMOST);
                    proxy.addAdvisor(INNERMOST);
                }
            }
        }
    }

    /** Reject a change that a call's coroutine makes on another thread. */
    public static void requireCallThread() {
        Call call = IS_PRESENT ? CALL.get() : null;
        if ((call != null) ? !call.thread().equals(Thread.currentThread()) : NestedCoroutines.isAwaitedByCall()) {
            throw new ProcessHubException(
                    "The state and messages cannot be used on another dispatcher, because the call's transaction belongs to its"
                            + " own thread. Return the result from withContext, and use the state or send the message after it.");
        }
    }

    /**
     * Make a call, and suspend the caller of a proxy until its reply arrives.
     * @param keyed whether the call has an idempotency key, and so needs its user
     * @return the value that the proxy's method has to return
     */
    static Object suspendFor(Supplier<CompletableFuture<@Nullable Object>> call, boolean keyed, Method method,
            @Nullable Object[] args) {
        Object caller = Objects.requireNonNull(args[args.length - 1]);
        CompletableFuture<@Nullable Object> reply = keyed ? Kotlin.callWithUser(call, caller) : call.get();
        Class<?> type = resultClass(method);
        return Kotlin.suspendUntil(reply, type == void.class, KotlinMethods.nullResult(method, type), caller);
    }

    /**
     * Return whether the current thread is making a call for a coroutine that may serve a
     * user, and that does not keep its thread-local values when it resumes.
     */
    public static boolean mayHaveLostContext() {
        return WITHOUT_CONTEXT.isBound();
    }

    /** Start a function in the context of a caller's continuation. */
    static CompletableFuture<@Nullable Object> start(@Nullable Object[] args, Body body) {
        return Kotlin.start(Objects.requireNonNull(args[args.length - 1]), body);
    }

    /** The invocation of a suspend function. */
    @FunctionalInterface
    interface Body {

        @Nullable Object run(Object continuation) throws Throwable;

    }

    /** Inner class that avoids a hard dependency on Kotlin. */
    @SuppressWarnings("unchecked")
    private static final class Kotlin {

        /** Named, because the class needs Micrometer's context propagation. */
        private static final String PROPAGATION = "org.springframework.core.PropagationContextElement";

        /**
         * Spring starts its coroutines, such as those of controllers, through Reactor.
         */
        private static boolean losesThreadLocals(Object caller) {
            CoroutineContext context = ((Continuation<?>) caller).getContext();
            Call call = CALL.get();
            ReactorContext reactor = context.get(ReactorContext.Key);
            boolean propagates = context.fold(false,
                    (found, element) -> found || element.getClass().getName().equals(PROPAGATION));
            return !propagates && ((call != null) ? !call.thread().equals(Thread.currentThread()) : reactor != null);
        }

        static CompletableFuture<@Nullable Object> callWithUser(Supplier<CompletableFuture<@Nullable Object>> call,
                Object caller) {
            ReactorContext reactor = ((Continuation<?>) caller).getContext().get(ReactorContext.Key);
            if (reactor != null && ReactiveUser.isIn(reactor.getContext())) {
                return ReactiveUser.call(reactor.getContext(), call).toFuture();
            }
            return losesThreadLocals(caller) ? ScopedValue.where(WITHOUT_CONTEXT, true).call(call::get) : call.get();
        }

        static @Nullable Object runBlocking(Call call, @Nullable Object reactorContext, Body body)
                throws InterruptedException {
            CoroutineContext context = ThreadContextElementKt.asContextElement(CALL, call);
            CompletableFuture<@Nullable Object> returned = new CompletableFuture<>();
            try {
                BuildersKt.<Object>runBlocking(
                        (reactorContext instanceof ReactorContext reactor) ? context.plus(reactor) : context,
                        (_, continuation) -> runAndRecord(body, continuation, returned));
            }
            catch (InterruptedException ex) {
                // A canceled coroutine discards its result, but a function that has
                // ignored the interrupt must commit.
                if (!returned.isDone()) {
                    throw ex;
                }
            }
            Object result = returned.resultNow();
            return (result instanceof Unit) ? null : result;
        }

        private static Object runAndRecord(Body body, Continuation<Object> caller,
                CompletableFuture<@Nullable Object> returned) {
            Function1<Continuation<? super Object>, @Nullable Object> function = (continuation) -> run(body,
                    continuation);
            IntrinsicsKt.createCoroutineUnintercepted(
                    (Function1<Continuation<? super Object>, Object>) (Object) function, new Continuation<Object>() {

                        @Override
                        public CoroutineContext getContext() {
                            return caller.getContext();
                        }

                        @Override
                        public void resumeWith(Object result) {
                            if (!(result instanceof Result.Failure)) {
                                returned.complete(result);
                            }
                            caller.resumeWith(result);
                        }

                    })
                .resumeWith(Unit.INSTANCE);
            return IntrinsicsKt.getCOROUTINE_SUSPENDED();
        }

        static CompletableFuture<@Nullable Object> start(Object caller, Body body) {
            CoroutineContext context = ((Continuation<?>) caller).getContext().minusKey(Job.Key);
            return FutureKt.<@Nullable Object>future(CoroutineScopeKt.CoroutineScope(context), context,
                    CoroutineStart.DEFAULT, (_, continuation) -> run(body, continuation));
        }

        /**
         * Always suspend, because a proxy would wrap a checked exception that it throws
         * directly.
         */
        static Object suspendUntil(CompletableFuture<@Nullable Object> reply, boolean unit, @Nullable Object ifNull,
                Object caller) {
            CompletableFuture<@Nullable Object> result = reply
                .<@Nullable Object>thenApply((value) -> unit ? Unit.INSTANCE : (value != null) ? value : ifNull);
            Function1<Continuation<@Nullable Object>, @Nullable Object> await = (continuation) -> FutureKt.await(result,
                    continuation);
            ContinuationKt.startCoroutine((Function1<Continuation<? super Object>, Object>) (Object) await,
                    IntrinsicsKt.intercepted((Continuation<Object>) caller));
            return IntrinsicsKt.getCOROUTINE_SUSPENDED();
        }

        /** Kotlin has no checked exceptions, so any exception is passed on as it is. */
        private static <E extends Throwable> @Nullable Object run(Body body, Object continuation) throws E {
            try {
                return body.run(continuation);
            }
            catch (InvocationTargetException ex) {
                throw (E) ex.getTargetException();
            }
            catch (Throwable ex) {
                throw (E) ex;
            }
        }

    }

}
