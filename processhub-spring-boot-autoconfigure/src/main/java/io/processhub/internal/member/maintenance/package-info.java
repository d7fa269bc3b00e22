/**
 * The periodic jobs that keep the registry, the states and the database consistent with
 * each other.
 */
@NullMarked
package io.processhub.internal.member.maintenance;

import org.jspecify.annotations.NullMarked;
