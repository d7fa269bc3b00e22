/**
 * Spring Cloud support: member discovery and routing of HTTP requests to the member that
 * runs a child.
 */
@NullMarked
package io.processhub.cloud;

import org.jspecify.annotations.NullMarked;
