/**
 * <b>What should run, as the application declares it.</b> Begin with
 * {@link ChildSources}.
 *
 * <p>
 * <ul>
 * <li>{@link ChildSources}: all sources of a hub</li>
 * <li>{@link FirstStart}: starts the children of the configuration with each member</li>
 * <li>{@link SourceLoop}: asks one of them again and again, and acts on the
 * difference</li>
 * <li>{@link Answer}, {@link Difference}: what it said, and by what that differs from
 * what runs</li>
 * <li>{@link MissingChildren}: which removals are applied at once, and which have to be
 * confirmed</li>
 * <li>{@link PollPermission}, {@link PollerElection}: whether it is up to this member,
 * and what it may do</li>
 * <li>{@link SourceSettings}: when to ask, and how much to believe</li>
 * </ul>
 *
 * <p>
 * <b>Why it is so</b>
 * <ul>
 * <li>What runs is read before a source is asked. A child that was started meanwhile may
 * be missing from the answer, and must not be stopped for it.</li>
 * <li>An answer may be wrong: a query that fails halfway, a table that is being filled
 * anew. To run a child too long is harmless, mostly; to stop thousands is not. So only
 * stops are withheld until further polls confirm them, and starts are not.</li>
 * <li>While members run two versions of the application, sources are asked on one of the
 * older version: what it says can be read by both.</li>
 * <li>Of the configuration the newest version counts, as people expect. But a child gets
 * its new arguments when it runs on a member that knows them.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.source;

import org.jspecify.annotations.NullMarked;
