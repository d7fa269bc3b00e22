/**
 * Built-in migration strategies, which determine how a child moves to another member.
 */
@NullMarked
package io.processhub.migration;

import org.jspecify.annotations.NullMarked;
