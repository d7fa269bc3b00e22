/**
 * Built-in redundancy strategies, which determine the number and roles of a child's
 * replicas.
 */
@NullMarked
package io.processhub.redundancy;

import org.jspecify.annotations.NullMarked;
