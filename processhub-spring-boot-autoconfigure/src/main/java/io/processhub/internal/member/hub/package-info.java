/**
 * Starts and stops a hub with its application, and assembles the parts of each start.
 * Start reading at {@link LocalHub}, and then at {@link HubRun}.
 */
@NullMarked
package io.processhub.internal.member.hub;

import org.jspecify.annotations.NullMarked;
