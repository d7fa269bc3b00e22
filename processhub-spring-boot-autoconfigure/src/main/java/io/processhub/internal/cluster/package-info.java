/**
 * The interfaces through which a member reaches other members and shared data. The
 * packages {@code hazelcast} and {@code storage.jdbc} implement them, so that the code in
 * between depends on neither.
 */
@NullMarked
package io.processhub.internal.cluster;

import org.jspecify.annotations.NullMarked;
