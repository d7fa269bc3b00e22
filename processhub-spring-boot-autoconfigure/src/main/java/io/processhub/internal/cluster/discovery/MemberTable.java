package io.processhub.internal.cluster.discovery;

import java.time.Duration;
import java.util.List;

/**
 * A table in which each running member keeps one row. All methods block, and throw a
 * runtime exception if the database fails.
 */
public interface MemberTable {

    /** Insert or overwrite a member's row, with a new timestamp. */
    void write(Entry entry);

    List<Row> read();

    /**
     * Renew the timestamp of a member's row if it exists, and read all rows. Unlike
     * {@link #write} and {@link #read}, this may commit only after it has read.
     */
    List<Row> refresh(Entry entry);

    void delete(List<String> ids);

    /**
     * Return whether the table exists only in this JVM's memory, and so has no backups.
     */
    boolean isInMemory();

    /** Return for how long the table has certainly not been restored from a backup. */
    Duration unrestoredFor();

    /**
     * What a member publishes about itself.
     *
     * @param id identifies the row, and is never reused
     * @param address {@code host:port}, or an empty string until the member listens
     * @param node the ID of its Hazelcast node, or an empty string until it has joined or
     * formed a cluster
     * @param certificates its public certificates in Base64, separated by spaces
     */
    record Entry(String id, String address, String node, boolean callOnly, String certificates) {
    }

    /** An entry with its timestamp and its age, both on the database's clock. */
    record Row(Entry entry, long seenAt, Duration age) {
    }

}
