/**
 * A hub's two Hazelcast maps: the registry ({@link HazelcastRegistryMap}) and the states
 * of children ({@link HazelcastStateStore}). Commands are sent to the member that owns
 * the entry and are executed there by entry processors. For a durable hub, map stores
 * persist both maps.
 */
@NullMarked
package io.processhub.internal.hazelcast.map;

import org.jspecify.annotations.NullMarked;
