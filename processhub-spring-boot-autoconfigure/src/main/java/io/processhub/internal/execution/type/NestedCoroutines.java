package io.processhub.internal.execution.type;

import java.lang.StackWalker.StackFrame;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;

import io.processhub.internal.support.logging.EscapingLogger;
import io.processhub.internal.support.logging.LogThrottle;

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

    /** Each level of lambdas appends a number to the class name. */
    private static final Pattern NESTED = Pattern.compile("\\$\\d+\\$.*\\d$");

    private static final LogThrottle warnings = new LogThrottle(EscapingLogger.of(NestedCoroutines.class));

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
     * Return whether the current thread runs a coroutine that is part of a call's
     * {@code runBlocking} on another thread.
     */
    static boolean isAwaitedByCall() {
        if (CALLS.isEmpty() || CALLS.containsKey(Thread.currentThread())) {
            return false;
        }
        List<String> coroutines = StackWalker.getInstance()
            .walk((frames) -> frames.filter((frame) -> frame.getMethodName().equals("invokeSuspend"))
                .map(StackFrame::getClassName)
                .toList());
        // Only the outermost one shows where the coroutine was started or resumed.
        return !coroutines.isEmpty() && CALLS.entrySet()
            .stream()
            .anyMatch((call) -> awaits(call.getKey(), call.getValue(), coroutines.getLast()));
    }

    private static boolean awaits(Thread call, Class<?> bean, String coroutine) {
        Class<?> owner = bean;
        while (owner != null && !coroutine.startsWith(owner.getName() + '$')) {
            owner = owner.getSuperclass();
        }
        if (owner == null) {
            return false;
        }
        String function = functionOf(coroutine, owner);
        StackTraceElement[] frames = call.getStackTrace();
        for (int i = 1; i < frames.length; i++) {
            String caller = frames[i].getClassName();
            if (!frames[i - 1].getClassName().startsWith(BUILDERS)
                    || !frames[i - 1].getMethodName().startsWith("runBlocking")
                    || !(caller + '$').startsWith(owner.getName() + '$')) {
                continue;
            }
            // Without a dispatcher, the lambda of runBlocking stays on the call's thread,
            // so one that is not nested in another lambda belongs to another scope.
            boolean hasDispatcher = !frames[i - 1].getMethodName().endsWith("$default");
            if (function.equals(caller.equals(owner.getName()) ? sourceName(frames[i].getMethodName())
                    : functionOf(caller, owner))) {
                return hasDispatcher || NESTED.matcher(coroutine).find();
            }
            if (suspends(owner, function)) {
                warnings.warn(coroutine, "The suspend function {}.{} uses the state or sends a message on another"
                        + " dispatcher. If the function that is now in runBlocking has called it, that change is not part"
                        + " of the call, and remains if the call fails. Declare that function suspend instead.",
                        owner.getName(), function);
            }
        }
        return false;
    }

    private static boolean suspends(Class<?> owner, String function) {
        return Stream.of(owner.getDeclaredMethods())
            .filter(KotlinDetector::isSuspendingFunction)
            .map(Method::getName)
            .anyMatch((name) -> sourceName(name).equals(function));
    }

    /** Return the function of a class that declares a lambda. */
    private static String functionOf(String lambda, Class<?> owner) {
        return sourceName(lambda.substring(owner.getName().length() + 1));
    }

    /** Remove what the compiler appends to a name for lambdas and value classes. */
    private static String sourceName(String name) {
        return name.replaceFirst("[$-].*", "");
    }

}
