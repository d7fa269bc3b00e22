/**
 * What members send: the {@link Message messages} between them, and the commands for the
 * registry map. A registry record is changed only by a {@link RegistryCommand}, each of
 * which is a single compare-and-set.
 * <p>
 * To add a field to a message, add a component to its Java record in this package, and
 * raise {@link Message#PROTOCOL}. The wire format numbers these records in the order of
 * their qualified names, so renaming or moving one can change it too.
 */
@NullMarked
package io.processhub.internal.core.protocol;

import org.jspecify.annotations.NullMarked;
