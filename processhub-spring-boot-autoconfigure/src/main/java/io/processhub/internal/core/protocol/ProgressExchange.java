package io.processhub.internal.core.protocol;

import java.util.List;

import io.processhub.ChildKey;
import io.processhub.ChildProgress;
import io.processhub.Json;
import org.jspecify.annotations.Nullable;

/**
 * The content of a {@link Message.Progress}, which concerns running work.
 *
 * @param watched children whose progress the sender watches; each requests a snapshot
 * @param ended children whose progress the sender no longer watches
 * @param batch the number of these snapshots, if there are any
 * @param acknowledged the number of the last batch that the sender has received
 */
public record ProgressExchange(List<ChildKey> watched, List<ChildKey> ended, long batch, List<Snapshot> snapshots,
        long acknowledged) {

    /**
     * A child's running work on the sender, and work that has ended since the previous
     * snapshot, oldest first.
     */
    public record Snapshot(ChildKey key, List<Report> reports) {
    }

    /**
     * The progress of one execution.
     *
     * @param json the value, or {@code null} if it cannot be sent
     */
    public record Report(String workId, String method, ChildProgress.Status status, @Nullable Json json) {

        public boolean isRunning() {
            return this.status == ChildProgress.Status.RUNNING;
        }

        public Report lost() {
            return new Report(this.workId, this.method, ChildProgress.Status.LOST, this.json);
        }

    }

}
