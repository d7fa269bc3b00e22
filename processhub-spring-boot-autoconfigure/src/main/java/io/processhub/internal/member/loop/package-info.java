/**
 * The event loop: the single thread that runs the coordinator. Start reading at
 * {@link HubLoop}.
 */
@NullMarked
package io.processhub.internal.member.loop;

import org.jspecify.annotations.NullMarked;
