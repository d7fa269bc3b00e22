package io.processhub.internal.storage.state;

/**
 * The checkpoint statistics of this member since its hub was created.
 *
 * @param taken the checkpoints that children submitted
 * @param written the checkpoints that were stored and backed up; can be fewer than {@code
 * taken}, because only the latest of several pending checkpoints is written
 * @param refused the checkpoints that were rejected because a newer claim owns the child
 * or because they could not be serialized
 * @param failed the write attempts that failed or timed out; each is retried
 * @param missing the reports of states of which no copy was left
 * @param conflicts the reports of changes that a merge discarded
 */
public record CheckpointCounts(long taken, long written, long refused, long failed, long missing, long conflicts) {
}
