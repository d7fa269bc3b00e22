/**
 * Maintains a member's copy of all registry records: its <em>view</em>, which every
 * lookup reads. This package sends commands to the registry map and keeps the views
 * consistent even if updates are lost. Start reading at {@link Registry}.
 * <p>
 * <b>Any member may change a record</b> with a
 * {@link io.processhub.internal.protocol.RegistryCommand}. The map executes the command
 * on the node that stores the record. It does not check the sender: each command states
 * its own preconditions.
 * <ul>
 * <li>The member that executes a start, usually the owner, creates the record if there is
 * none or only a tombstone. A failed start is withdrawn by its ID.</li>
 * <li>The holder of a claim updates, completes or transfers it, specifying the claim's
 * epoch. A manual restart and the release of a departed member's claim also specify that
 * epoch.</li>
 * <li>An owner takes a claim, and a holder promotes its own or its successor's claim,
 * specifying the record's epoch.</li>
 * <li>The member that receives the request stops a child, or changes its spec with a
 * higher revision.</li>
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
 * members crash. Digest comparison finds the changes that a dying writer did not
 * broadcast.</li>
 * <li>Records are totally ordered by epoch, version, removal and holders. An older record
 * never replaces a newer one, however it arrives.</li>
 * <li>A spec has its own revision. Epochs determine which member may run a child, and the
 * latest change determines what should run. A record that wins after a partition, or is
 * restored from an old copy, therefore adopts the losing record's spec if that is
 * newer.</li>
 * <li>Each member compares digests only with the oldest member and with its own
 * successor.</li>
 * <li>A map with one backup loses records when both of their nodes die together. The
 * records are restored from the views. Their epochs advance by 1,024, or to the
 * clock-based epoch if that is greater, so that no epoch is reused that may have been
 * granted unnoticed.</li>
 * <li>The first epoch of an unknown child is the number of milliseconds since 2025,
 * multiplied by 1,024. It stays below 2<sup>53</sup>, which JSON parsers can represent
 * exactly.</li>
 * <li>Gossip messages carry no hop counter: each member counts rounds from when it
 * received the record. A record is also sent directly to its holders, so that moves and
 * stops do not wait for gossip rounds. Records from a comparison are not forwarded,
 * because a joining member would otherwise spread the entire copy that it received.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.registry;

import org.jspecify.annotations.NullMarked;
