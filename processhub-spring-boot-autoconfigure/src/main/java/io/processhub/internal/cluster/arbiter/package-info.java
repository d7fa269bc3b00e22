/**
 * Access to the {@link Arbiter}, which decides from outside the cluster which members may
 * continue.
 */
@NullMarked
package io.processhub.internal.cluster.arbiter;

import org.jspecify.annotations.NullMarked;
