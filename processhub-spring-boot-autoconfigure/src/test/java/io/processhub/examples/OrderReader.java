package io.processhub.examples;

import io.processhub.ChildContext;
import io.processhub.ChildProcess;
import io.processhub.Handover;

/** A child that resumes from its last checkpoint. */
class OrderReader implements ChildProcess<Void>, Handover<OrderReader.Position> {

    record Position(long sequence) {
    }

    private volatile long sequence;

    public void run(ChildContext<Void> child) throws Exception {
        while (child.isActive()) {
            this.sequence = readAfter(this.sequence);
            child.checkpoint(new Position(this.sequence));
        }
    }

    public Position exportState() {
        return new Position(this.sequence);
    }

    public void importState(Position position) {
        this.sequence = position.sequence();
    }

    private long readAfter(long sequence) throws InterruptedException {
        Thread.sleep(100);
        return sequence + 1;
    }

}
