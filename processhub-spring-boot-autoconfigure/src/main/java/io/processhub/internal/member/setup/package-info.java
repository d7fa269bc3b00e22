/**
 * What the application provides to every start of a hub.
 */
@NullMarked
package io.processhub.internal.member.setup;

import org.jspecify.annotations.NullMarked;
