package io.processhub.internal.core.loop;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

import io.processhub.ChildError;
import io.processhub.ChildKey;
import io.processhub.ChildRecord;
import io.processhub.Claim;
import io.processhub.internal.core.protocol.Message;
import io.processhub.internal.support.size.Size;

/**
 * Collects the {@link Effect actions} that one iteration of the event loop requests.
 * Registry records to publish are combined into batches, as are responses to the same
 * start request.
 */
public final class Outbox {

    /**
     * Maximum number of records, commands or specs in a batch, so that one batch does not
     * delay all subsequent work.
     */
    public static final Size BATCH = new Size("Outbox.BATCH", 5000, 2);

    private final List<Effect> effects = new ArrayList<>();

    private final Map<ChildKey, ChildRecord> records = new LinkedHashMap<>();

    private final Map<Caller, StartOutcomes> responses = new LinkedHashMap<>();

    private record Caller(String node, long request) {
    }

    private static final class StartOutcomes {

        private final Map<ChildKey, Claim> started = new LinkedHashMap<>();

        private final List<ChildError> errors = new ArrayList<>();

        Map<ChildKey, Claim> started() {
            return this.started;
        }

        List<ChildError> errors() {
            return this.errors;
        }

    }

    public void add(Effect effect) {
        this.effects.add(effect);
    }

    /** Publish a record that this member has written or discovered. */
    public void publish(ChildRecord row) {
        this.records.put(row.key(), row);
    }

    public void started(String node, long request, ChildKey key, Claim claim) {
        responseFor(node, request).started().put(key, claim);
    }

    public void failed(String node, long request, ChildError error) {
        responseFor(node, request).errors().add(error);
    }

    private StartOutcomes responseFor(String node, long request) {
        return this.responses.computeIfAbsent(new Caller(node, request), (caller) -> new StartOutcomes());
    }

    /**
     * Remove and return all actions that were collected since the last call. Registry
     * records come first, so that a member that receives a response or a goodbye message
     * already has the records that it refers to. Start responses come next, so that they
     * are sent together with the records.
     * @param publisher creates the actions that publish records; called only if there are
     * records
     */
    public List<Effect> take(Function<List<ChildRecord>, List<Effect>> publisher) {
        List<Effect> taken = new ArrayList<>();
        if (!this.records.isEmpty()) {
            taken.addAll(publisher.apply(List.copyOf(this.records.values())));
        }
        this.responses.forEach((caller, answer) -> taken.add(new Effect.Send(caller.node(),
                new Message.StartResponse(caller.request(), answer.started(), answer.errors()))));
        taken.addAll(this.effects);
        this.effects.clear();
        this.records.clear();
        this.responses.clear();
        return taken;
    }

    public static <T> List<List<T>> chunks(List<T> all) {
        List<List<T>> chunks = new ArrayList<>();
        for (int from = 0; from < all.size(); from += BATCH.get()) {
            chunks.add(all.subList(from, Math.min(all.size(), from + BATCH.get())));
        }
        return chunks;
    }

}
