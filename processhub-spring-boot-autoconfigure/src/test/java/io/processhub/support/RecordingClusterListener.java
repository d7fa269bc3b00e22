package io.processhub.support;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

import io.processhub.internal.cluster.transport.Cluster;
import io.processhub.internal.core.protocol.Message;

/** A cluster listener that records its notifications. */
public class RecordingClusterListener implements Cluster.Listener {

    private final List<List<String>> changes = new CopyOnWriteArrayList<>();

    private final List<String> selves = new CopyOnWriteArrayList<>();

    public final List<Message> undelivered = new CopyOnWriteArrayList<>();

    public final List<String> absent = new CopyOnWriteArrayList<>();

    public final List<String> ends = new CopyOnWriteArrayList<>();

    public final List<Message> messages = Collections.synchronizedList(new ArrayList<>());

    @Override
    public void nodesChanged(String self, List<String> nodes) {

        this.selves.add(self);
        this.changes.add(nodes);
    }

    @Override
    public void repartitioning(boolean on) {
        // Not needed by these tests.
    }

    @Override
    public void received(Message message) {
        this.messages.add(message);
    }

    @Override
    public void undelivered(Message message) {
        this.undelivered.add(message);
    }

    @Override
    public void absent(String node) {
        this.absent.add(node);
    }

    @Override
    public void ended(String reason) {
        this.ends.add(reason);
    }

    public String self() {
        return this.selves.getLast();
    }

    public List<String> nodes() {
        return this.changes.getLast();
    }

}
