/**
 * Maintains a member's copy of all registry records: its <em>view</em>, which every
 * lookup reads. This package sends commands to the Hazelcast map that stores the
 * registry, and keeps the views consistent even if updates are lost. The record of a
 * stopped child is kept for a while as a <em>tombstone</em>. Start reading at
 * {@link Registry}.
 * <p>
 * <b>Any member may change a record</b> with a
 * {@link io.processhub.internal.core.protocol.RegistryCommand}. The map executes the
 * command on the node that stores the record. It does not check the sender: each command
 * states its own preconditions.
 * <ul>
 * <li>The member that executes a start, usually the owner, creates the record if there is
 * none or only a tombstone. A failed start is undone by specifying the ID of its
 * request.</li>
 * <li>The member that has a claim updates, completes or transfers it, specifying the
 * claim's epoch. A manual restart and the release of a departed member's claim also
 * specify that epoch.</li>
 * <li>An owner takes a claim by specifying the record's epoch. A standby is promoted in
 * the same way, either by its own member or by the member that gives up the active
 * role.</li>
 * <li>The member on which the application requests it stops a child or changes its spec.
 * Each change of the spec has a higher revision number than the previous one.</li>
 * <li>{@link MapCalls} restores records that the map has lost, and {@link Synchronizer}
 * purges expired tombstones.</li>
 * </ul>
 * The map itself only loads durable records, and keeps the newer of two records when a
 * network partition heals.
 * <p>
 * {@code docs/contributing/protocols.md} explains how the versions of a record are
 * ordered and spread.
 */
@NullMarked
package io.processhub.internal.core.registry;

import org.jspecify.annotations.NullMarked;
