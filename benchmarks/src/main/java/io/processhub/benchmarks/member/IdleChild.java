package io.processhub.benchmarks.member;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.HubProcess;
import io.processhub.MessageReceiver;
import org.jspecify.annotations.Nullable;

/** A child that only records its start and stop, and echoes calls. */
@HubProcess("idle")
class IdleChild implements ChildProcess<@Nullable Object>, MessageReceiver<String>, Echo {

    private final Journal journal;

    IdleChild(Journal journal) {
        this.journal = journal;
    }

    @Override
    public void run(ChildContext<@Nullable Object> child) throws InterruptedException {
        this.journal.begun(child.key().value());
        try {
            Thread.sleep(Long.MAX_VALUE);
        }
        finally {
            this.journal.ended(child.key().value());
        }
    }

    @Override
    public String echo(String text) {
        return text;
    }

    @Override
    public String receive(String message) {
        return message;
    }

}
