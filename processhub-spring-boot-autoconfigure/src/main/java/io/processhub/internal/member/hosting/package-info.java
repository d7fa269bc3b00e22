/**
 * Runs children on this member as the coordinator decides, and hands them over when the
 * member leaves.
 */
@NullMarked
package io.processhub.internal.member.hosting;

import org.jspecify.annotations.NullMarked;
