/**
 * What this member knows about the hub, for threads other than the event loop: where
 * children are, and whether requests are accepted.
 */
@NullMarked
package io.processhub.internal.member.view;

import org.jspecify.annotations.NullMarked;
