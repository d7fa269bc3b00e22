/**
 * The coordinator's record of the children on this member: their phases, roles and
 * owners. Start reading at {@link LocalChild}.
 */
@NullMarked
package io.processhub.internal.core.local;

import org.jspecify.annotations.NullMarked;
