/**
 * <b>What does this member know of the registry?</b> Each member has a copy of all rows,
 * its view, which every lookup reads. This package changes the registry map, and keeps
 * the views alike though news may be lost.
 *
 * <p>
 * <b>Who may change a row:</b> any member, by a
 * {@link io.processhub.internal.protocol.RegistryCommand}. The map carries it out where
 * the row is, and does not ask who sent it: each command says what the row has to be.
 * <ul>
 * <li>Whoever carries out a start, mostly the owner, creates it, if there is none or only
 * what a stop has left ({@code coordination.StartRequestHandler}). A start that has
 * failed is withdrawn by its id.</li>
 * <li>The holder of a claim reports on it, completes it or gives it away, naming the
 * claim's epoch. Whoever restarts it by hand, or frees it when its member is gone, names
 * that epoch, too ({@code coordination.Reconciler}, {@code Claims},
 * {@code Restarts}).</li>
 * <li>An owner takes a claim, and a holder promotes its own or that of its heir, naming
 * the row's epoch ({@code coordination.Claims}, {@code Promotions}).</li>
 * <li>Whoever is asked stops the child, or changes its spec with a higher revision
 * ({@code coordination.StopRequests}, {@link UpdateRequests}).</li>
 * <li>{@link MapCalls} restores rows that the map has lost, and {@link Synchronizer}
 * purges those of children that were stopped long ago.</li>
 * </ul>
 * The map itself only loads durable rows, and keeps the newer of two when the parts of a
 * split meet again.
 *
 * <p>
 * Begin with {@link Registry}.
 *
 * <p>
 * <b>Knowing and changing</b>
 * <ul>
 * <li>{@link Registry}: all parts together</li>
 * <li>{@link RegistryView}: the copy: one thread writes, any thread reads</li>
 * <li>{@link RegistryUpdates}: takes in rows, and tells the application what they
 * change</li>
 * <li>{@link RowChange}, {@link MigrationLogger}: find moves in two rows of a child, and
 * have the log tell of them</li>
 * <li>{@link MapCalls}: sends commands to the registry map, one for a child at a
 * time</li>
 * <li>{@link UpdateRequests}: changes of specs that the application on this member has
 * asked for</li>
 * </ul>
 *
 * <p>
 * <b>Keeping up with the others</b>
 * <ul>
 * <li>{@link RegistryBroadcaster}, {@link Rumours}: tell the others what has changed, at
 * once or round by round</li>
 * <li>{@link Synchronizer}, {@link Comparison}: find what was missed</li>
 * <li>{@link FirstSync}: gives a newcomer everything</li>
 * <li>{@link Retention}: says how long stopped children are remembered</li>
 * <li>{@link MembershipHandshake}, {@link Scoreboard}: hellos and goodbyes, and how busy
 * each member is</li>
 * <li>{@link SynchronizationCalls}: ask the strategy</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>Whoever writes to the map tells the others, in one message for a batch. Events of
 * the map would be one for each row and member, and some are lost when members crash.
 * What a dying writer did not tell is found by comparison.</li>
 * <li>Rows have a total order: epoch, version, removal, holders. An older row never
 * replaces a newer one, however it comes.</li>
 * <li>A spec has a revision of its own. Who may run a child follows from epochs; what
 * should run, from whoever changed it last. So a row that wins after a split, or is
 * restored from an old copy, takes over the later spec of the one that loses.</li>
 * <li>Each member compares with the eldest one and its successor, not with all.</li>
 * <li>A map with one backup loses rows when both their nodes die together. They are
 * restored from the views, and their epochs skip 1,024, or go on with the clock if that
 * is more: no epoch that was granted unseen is granted again.</li>
 * <li>The epoch of a child that nobody knows begins with the clock, in milliseconds since
 * 2025 times 1,024. That stays below 2<sup>53</sup>, which JSON readers can hold.</li>
 * <li>Rumours carry no counter: each member counts rounds from when it heard the row. A
 * row also goes straight to whoever holds a claim in it, so that moves and stops do not
 * wait for rounds. Rows from a comparison are not passed on, or a newcomer would spread
 * the whole copy it was given.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.registry;

import org.jspecify.annotations.NullMarked;
