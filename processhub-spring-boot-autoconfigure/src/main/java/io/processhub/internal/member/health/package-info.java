/**
 * Measures this member's load, and detects its pauses, its stalled work and the loss of
 * its address.
 */
@NullMarked
package io.processhub.internal.member.health;

import org.jspecify.annotations.NullMarked;
