/**
 * The types that all decision logic shares: the coordinator's inputs
 * ({@link CoordinatorInput}) and outputs ({@link Effect}), the messages between members,
 * the registry commands, and the state of the {@link LocalMember}. The package uses no
 * threads, clock, randomness, Spring or Hazelcast. A registry record is changed only by a
 * {@link RegistryCommand}, each of which is a single compare-and-set.
 * <p>
 * Members of different versions exchange these messages. The documentation of the {@code
 * hazelcast.wire} package describes which changes are compatible. To add a field to a
 * message, append a component to its Java record in this package; no other code needs to
 * change.
 */
@NullMarked
package io.processhub.internal.protocol;

import org.jspecify.annotations.NullMarked;
