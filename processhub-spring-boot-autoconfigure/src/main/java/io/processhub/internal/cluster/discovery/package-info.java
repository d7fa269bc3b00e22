/**
 * How members find each other: their addresses, and the directories and tables that list
 * them.
 */
@NullMarked
package io.processhub.internal.cluster.discovery;

import org.jspecify.annotations.NullMarked;
