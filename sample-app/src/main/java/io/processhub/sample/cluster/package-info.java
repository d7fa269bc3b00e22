/** Describes the cluster, as seen by this member, for clients of the REST API. */
@NullMarked
package io.processhub.sample.cluster;

import org.jspecify.annotations.NullMarked;
