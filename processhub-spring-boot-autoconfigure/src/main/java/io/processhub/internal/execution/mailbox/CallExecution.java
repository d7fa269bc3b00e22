package io.processhub.internal.execution.mailbox;

import java.lang.reflect.Type;

import io.processhub.internal.execution.chain.CodeOwner;
import io.processhub.internal.execution.type.ChildMethods;
import io.processhub.internal.storage.store.Lineage;
import org.jspecify.annotations.Nullable;

/** Executes a call or a {@link HubCommand}, and replies to its caller. */
final class CallExecution extends InvocationExecution {

    private final IncomingCall call;

    CallExecution(IncomingCall call, Callee callee, CodeOwner owner, RunningWork.Piece piece) {
        super(call, callee, owner, piece);
        this.call = call;
    }

    @Override
    ChildMethods.@Nullable Target findTarget(ChildMethods methods) {
        return methods.find(this.call.method());
    }

    @Override
    void invoke() throws Throwable {
        MailboxOwner child = this.callee.owner();
        switch (this.call.command()) {
            case null -> super.invoke();
            case DELETE -> unit().transaction().delete();
            case MERGE -> {
                @Nullable Object[] offer = this.call.args().values(new Type[] { byte[].class, Long.class, Integer.class });
                if (offer[0] instanceof byte[] theirs && offer[1] instanceof Long origin
                        && offer[2] instanceof Integer cluster) {
                    child.merge(theirs, new Lineage(origin, 0, 0, cluster, false));
                }
            }
            case MAINTAIN -> child.maintain(this.call);
            case ACTIVATE -> this.call.reply(new CallResult.Shared(null));
            case DELIVER -> {
                child.gate().touch();
                child.deliver();
                this.call.reply(new CallResult.Shared(null));
            }
        }
    }

}
