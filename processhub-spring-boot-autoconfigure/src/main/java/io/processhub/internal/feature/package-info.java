/**
 * Features that build on running children: stored messages with their retries and limits,
 * ranges of entities, erasure, and child sources. The execution of a child does not
 * depend on them.
 */
@NullMarked
package io.processhub.internal.feature;

import org.jspecify.annotations.NullMarked;
