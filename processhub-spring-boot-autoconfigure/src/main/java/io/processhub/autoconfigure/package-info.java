/**
 * Auto-configuration for one hub or for several named hubs.
 */
@NullMarked
package io.processhub.autoconfigure;

import org.jspecify.annotations.NullMarked;
