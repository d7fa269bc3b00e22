package io.processhub.internal.child;

import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

import io.processhub.ChildCallException.Reason;
import io.processhub.internal.type.ChildMethods;
import io.processhub.internal.type.ReactiveReturnAdapter;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;

/**
 * The bean of an incarnation as its calls see it, and the replies that it has promised.
 * Safe for many threads; no lock is held while the bean is called or anybody is told.
 */
final class Callee {

    private final Object bean;

    private final ChildMethods methods;

    private final Consumer<byte[]> merging;

    private final BooleanSupplier stopped;

    private final Runnable promising;

    /** Calls whose replies are futures that are not complete. */
    private final Map<Object, IncomingCall> promised = new LinkedHashMap<>();

    /**
     * Bean that is built.
     * @param merging unites the state of the bean with another one
     * @param stopped whether an interrupt means that the child has to stop
     * @param promising called when a method has returned a future
     */
    Callee(Object bean, ChildMethods methods, Consumer<byte[]> merging, BooleanSupplier stopped, Runnable promising) {
        this.promising = promising;
        this.bean = bean;
        this.methods = methods;
        this.merging = merging;
        this.stopped = stopped;
    }

    /** Whether calls are carried out beside each other. */
    boolean isConcurrent() {
        return this.methods.isConcurrent();
    }

    /** Answers what went wrong, null if nothing did. */
    @Nullable Throwable carryOut(IncomingCall call) {
        if (call.replies() instanceof LocalTask task) {
            return task.run(call.key(), this.bean);
        }
        ChildMethods.Target target = this.methods.find(call.method());
        boolean merges = call.method().equals(ChildMethods.MERGE);
        if (target == null && !merges) {
            call.fail(Reason.NOT_SUPPORTED, this.methods.missing(call.method()));
            return null;
        }
        try {
            Object reply = (target != null) ? target.call(this.bean, call.args().values(target.types())) : merge(call);
            Type declared = (target != null) ? target.reply() : void.class;
            CompletionStage<?> stage = ReactiveReturnAdapter.future(reply, call.timeLeft());
            if (stage != null) {
                promise(call, stage, declared);
            }
            else {
                call.succeed(reply, declared);
            }
            return null;
        }
        catch (JacksonException ex) {
            call.fail(Reason.NOT_SERIALIZABLE, "the arguments do not fit: " + ex.getOriginalMessage());
            return ex;
        }
        catch (Throwable ex) {
            failed(call, ex);
            return ex;
        }
        finally {
            Thread.interrupted();
        }
    }

    private @Nullable Object merge(IncomingCall call) {
        if (call.args().values(new Type[] { byte[].class })[0] instanceof byte[] theirs) {
            this.merging.accept(theirs);
        }
        return null;
    }

    private void failed(IncomingCall call, Throwable thrown) {
        if (thrown instanceof InterruptedException && this.stopped.getAsBoolean()) {
            call.fail(Reason.CHILD_STOPPED, "it was stopped, and the call interrupted");
        }
        else {
            call.threw(thrown);
        }
    }

    private void promise(IncomingCall call, CompletionStage<?> stage, Type declared) {
        // The child may keep its future for ever; that must not keep the arguments.
        Object token = new Object();
        synchronized (this) {
            this.promised.put(token, call);
        }
        stage.whenComplete((reply, failure) -> {
            IncomingCall open = takePromised(token);
            if (open == null) {
                return;
            }
            if (failure == null) {
                open.succeed(reply, declared);
            }
            else {
                Throwable cause = failure.getCause();
                open.threw((failure instanceof CompletionException && cause != null) ? cause : failure);
            }
        });
        this.promising.run();
    }

    private synchronized @Nullable IncomingCall takePromised(Object token) {
        return this.promised.remove(token);
    }

    /** Forget the calls whose callers have timed out; return whether any are left. */
    synchronized boolean dropExpiredPromises() {
        this.promised.values().removeIf(IncomingCall::isExpired);
        return !this.promised.isEmpty();
    }

    /** The child has stopped: nobody keeps its promises. */
    void failPromised() {
        List<IncomingCall> broken;
        synchronized (this) {
            broken = List.copyOf(this.promised.values());
            this.promised.clear();
        }
        broken.forEach((call) -> call.fail(Reason.CHILD_STOPPED, "it was stopped before its reply was complete"));
    }

}
