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
 * <b>Design decisions</b>
 * <ul>
 * <li>The member that writes to the map notifies the others, with one message per batch.
 * Map listeners would need one event per record and member, and some events are lost when
 * members crash. If the writer dies before it has notified the others,
 * {@link DigestComparison} finds the change.</li>
 * <li>The versions of a record are totally ordered by epoch, version number, removal and
 * claiming members. An older version never replaces a newer one, however it arrives.</li>
 * <li>A spec has its own revision number. Epochs determine which member may run a child,
 * and revisions determine what should run. When one version of a record replaces another,
 * for example after a partition or a restore, the spec with the higher revision is
 * kept.</li>
 * <li>Each member compares its view only with the oldest member and with the next member
 * in the member list.</li>
 * <li>A map with one backup loses records when both of their nodes die together. The
 * records are restored from the views. A view may have missed the latest epochs, which
 * must not be reused. The epoch therefore advances by 1,024, or to the clock-based epoch
 * (see below) if that is greater.</li>
 * <li>The first epoch of an unknown child is the number of milliseconds since 2025,
 * multiplied by 1,024. It stays below 2<sup>53</sup>, so JSON parsers can represent it
 * exactly.</li>
 * <li>Gossip messages carry no hop counter: each member counts gossip rounds from when it
 * received the record. A record is also sent directly to the members that have a claim in
 * it, so that moves and stops do not wait for gossip. Records from a comparison are not
 * forwarded, because a joining member would otherwise spread the entire copy that it
 * received.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.core.registry;

import org.jspecify.annotations.NullMarked;
