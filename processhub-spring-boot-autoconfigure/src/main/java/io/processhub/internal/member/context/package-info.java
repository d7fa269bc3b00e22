/**
 * What the parts of one start of a hub share.
 */
@NullMarked
package io.processhub.internal.member.context;

import org.jspecify.annotations.NullMarked;
