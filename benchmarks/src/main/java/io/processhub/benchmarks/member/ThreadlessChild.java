package io.processhub.benchmarks.member;

import io.processhub.ChildContext;
import io.processhub.ChildLifecycle;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;

/** Like {@link IdleChild}, but without a {@code run} method and therefore a thread. */
@HubProcess("threadless")
class ThreadlessChild implements ChildLifecycle, MessageReceiver<String> {

    private final Journal journal;

    private final ChildContext<Void> child;

    ThreadlessChild(Journal journal, ChildContext<Void> child) {
        this.journal = journal;
        this.child = child;
    }

    @Override
    public void onActivate() {
        this.journal.begun(this.child.key().value());
    }

    @Override
    public void onDeactivate() {
        this.journal.ended(this.child.key().value());
    }

    @Override
    public String receive(String message) {
        return message;
    }

}
