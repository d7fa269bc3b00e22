/**
 * Auto-configuration for one hub or for several named hubs. See {@code
 * docs/reference/configuration.md}.
 */
@NullMarked
package io.processhub.autoconfigure;

import org.jspecify.annotations.NullMarked;
