/**
 * Messaging between members ({@link Cluster}), and the matching of responses to requests.
 */
@NullMarked
package io.processhub.internal.cluster.transport;

import org.jspecify.annotations.NullMarked;
