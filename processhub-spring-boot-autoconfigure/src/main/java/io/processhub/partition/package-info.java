/**
 * Built-in partition tolerance strategies, which determine how many members must be
 * connected to run children. The default, {@link Divergence}, has no minimum. The other
 * strategies require a quorum of voters.
 * <p>
 * <strong>Zones.</strong> To survive the loss of a zone, set
 * {@code processhub.cluster.zone} on every member. These rules apply under every
 * strategy:
 * <ul>
 * <li>The member gets the label {@code zone}, which children can require, and the
 * reserved label {@code placement-zone}. Setting only the label {@code zone} affects
 * neither backups nor replicas.</li>
 * <li>Replicas are spread evenly over the zones. Required labels and bindings to members
 * take precedence over zones, and zones over weights and load bounds. To find members in
 * other zones, the hub calls the distribution strategy again and requests as many owners
 * as there are members.</li>
 * <li>If all members are in one zone, backups and replicas are placed on different
 * members. If some members have no zone, zones are ignored, and the others log a
 * warning.</li>
 * <li>With several zones, but no more than {@code processhub.cluster.backups}, each zone
 * holds one copy. Two zones therefore allow only one backup.</li>
 * <li>The zone is added to the application's Hazelcast {@code Config} bean or
 * configuration file, and applies to all data in that instance.</li>
 * <li>An application that creates the {@code HazelcastInstance} must also set the member
 * attribute {@code processhub.zone}, or startup fails.</li>
 * <li>If the application enables Hazelcast's partition groups, those place the backups,
 * and the zone places only replicas.</li>
 * </ul>
 */
@NullMarked
package io.processhub.partition;

import org.jspecify.annotations.NullMarked;
