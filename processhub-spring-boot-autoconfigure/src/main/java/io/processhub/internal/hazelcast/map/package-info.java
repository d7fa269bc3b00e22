/**
 * <b>The two maps:</b> the registry, and the states of children. Commands travel to where
 * the row is and are carried out there.
 *
 * <p>
 * <b>The registry</b>
 * <ul>
 * <li>{@link HazelcastRegistryMap}: sends commands</li>
 * <li>{@link RegistryBucket}: rows of many children in one entry</li>
 * <li>{@link RegistryEntryProcessor}, {@link RowList}, {@link RegistryBackupProcessor}:
 * carry out, answer, and back up</li>
 * <li>{@link GatheredRows}: answers of several buckets</li>
 * <li>{@link RegistryScan}, {@link ReadIfDifferent}: compare with a view</li>
 * </ul>
 *
 * <p>
 * <b>States</b>
 * <ul>
 * <li>{@link HazelcastStateStore}: sends commands</li>
 * <li>{@link StateMap}, {@link StateKey}, {@link StateEntry}: the map</li>
 * <li>{@link StateQueue}, {@link StateBatch}: many at a time</li>
 * <li>{@link StateEntryProcessor}, {@link StateBackupProcessor}: carry out, and back
 * up</li>
 * </ul>
 *
 * <p>
 * <b>Durable children</b>
 * <ul>
 * <li>{@link RegistryMapStore}, {@link BucketChange}, {@link StateMapStore}: keep both
 * maps in a store</li>
 * <li>{@link StoreRefusal}: when it refuses</li>
 * <li>{@link ShutdownFlush}: what is left when the last member ends</li>
 * </ul>
 *
 * <p>
 * <b>Splits</b>
 * <ul>
 * <li>{@link HigherEpochMergePolicy}, {@link NewerStateMergePolicy}: unite both
 * sides</li>
 * <li>{@link RefusedWrites}, {@link HazelcastHeartbeat}: too few nodes are together</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.hazelcast.map;

import org.jspecify.annotations.NullMarked;
