package io.processhub.internal.type;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

import org.jspecify.annotations.Nullable;

import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.core.KotlinDetector;
import org.springframework.util.ClassUtils;

/**
 * Recognizes the coroutines that a call starts with its own {@code runBlocking}. They
 * inherit no context from the call, so the stacks of the two threads are compared: Kotlin
 * names the class of a coroutine after the class and function that declare it.
 */
public final class NestedCoroutines {

    private static final String BUILDERS = "kotlinx.coroutines.BuildersKt";

    private static final boolean IS_PRESENT = ClassUtils.isPresent(BUILDERS, NestedCoroutines.class.getClassLoader());

    /** The threads of the running calls, and the classes of their Kotlin beans. */
    private static final Map<Thread, Class<?>> CALLS = new ConcurrentHashMap<>();

    private NestedCoroutines() {
    }

    /** Record that the current thread runs a call of a bean, until {@link #exit()}. */
    public static void enter(Object bean) {
        Class<?> type = IS_PRESENT ? AopProxyUtils.ultimateTargetClass(bean) : null;
        if (type != null && KotlinDetector.isKotlinType(type)) {
            CALLS.put(Thread.currentThread(), type);
        }
    }

    public static void exit() {
        if (IS_PRESENT) {
            CALLS.remove(Thread.currentThread());
        }
    }

    /**
     * Return whether a call on another thread waits for the current thread's coroutine.
     */
    static boolean isAwaitedByCall() {
        if (CALLS.isEmpty() || CALLS.containsKey(Thread.currentThread())) {
            return false;
        }
        List<String> coroutines = StackWalker.getInstance()
            .walk((frames) -> frames.filter((frame) -> frame.getMethodName().equals("invokeSuspend"))
                .map(StackFrame::getClassName)
                .toList());
        return !coroutines.isEmpty() && CALLS.entrySet()
            .stream()
            .anyMatch((call) -> coroutines.stream().anyMatch((name) -> awaits(call.getKey(), call.getValue(), name)));
    }

    private static boolean awaits(Thread call, Class<?> bean, String coroutine) {
        for (Class<?> owner = bean; owner != null; owner = owner.getSuperclass()) {
            String function = declaringFunction(coroutine, owner);
            if (function != null) {
                List<String> waiting = functionsInRunBlocking(call, owner);
                // Any of the waiting functions may have called a suspend function.
                return waiting.contains(function) || !waiting.isEmpty() && suspends(owner, function);
            }
        }
        return false;
    }

    private static List<String> functionsInRunBlocking(Thread call, Class<?> owner) {
        List<String> functions = new ArrayList<>();
        StackTraceElement[] frames = call.getStackTrace();
        for (int i = 1; i < frames.length; i++) {
            if (frames[i - 1].getClassName().startsWith(BUILDERS)
                    && frames[i - 1].getMethodName().startsWith("runBlocking")) {
                String caller = frames[i].getClassName();
                Stream.ofNullable(caller.equals(owner.getName()) ? sourceName(frames[i].getMethodName())
                        : declaringFunction(caller, owner))
                    .forEach(functions::add);
            }
        }
        return functions;
    }

    private static boolean suspends(Class<?> owner, String function) {
        return Stream.of(owner.getDeclaredMethods())
            .filter(KotlinDetector::isSuspendingFunction)
            .map(Method::getName)
            .anyMatch((name) -> sourceName(name).equals(function));
    }

    /** Return the function of a class that declares a lambda, if there is one. */
    private static @Nullable String declaringFunction(String lambda, Class<?> owner) {
        String prefix = owner.getName() + '$';
        return lambda.startsWith(prefix) ? sourceName(lambda.substring(prefix.length())) : null;
    }

    /** Remove what the compiler appends to a name for lambdas and value classes. */
    private static String sourceName(String name) {
        return name.replaceFirst("[$-].*", "");
    }

}
