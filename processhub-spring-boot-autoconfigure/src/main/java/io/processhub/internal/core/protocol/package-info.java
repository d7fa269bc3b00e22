/**
 * The types that all decision logic shares: the coordinator's inputs
 * ({@code CoordinatorInput}) and outputs ({@code Effect}), the messages between members,
 * the registry commands, and the state of the {@code LocalMember}. The package uses no
 * threads, clock, randomness, Spring or Hazelcast. A registry record is changed only by a
 * {@link RegistryCommand}, each of which is a single compare-and-set.
 * <p>
 * To add a field to a message, add a component to its Java record in this package, and
 * raise {@link Message#PROTOCOL}.
 */
@NullMarked
package io.processhub.internal.core.protocol;

import org.jspecify.annotations.NullMarked;
