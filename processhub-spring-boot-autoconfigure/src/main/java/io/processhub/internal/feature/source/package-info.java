/**
 * Keeps the running children in line with those that the application declares in its
 * configuration and child sources. Start with {@link ChildSources}.
 * <p>
 * <b>Design notes</b>
 * <ul>
 * <li>The registry is read before a source is polled. A child that was started in the
 * meantime may be missing from the result and must not be stopped for that reason.</li>
 * <li>A result may be wrong, for example while a table is being reloaded. Running a child
 * for too long is usually harmless, but stopping thousands is not. Suspicious stops are
 * therefore withheld until further polls confirm them. Starts never are.</li>
 * <li>While two versions of the application run, a member of the older version polls the
 * sources, because both versions can read its specs.</li>
 * <li>For the configuration, the newest version wins, as users expect. However, a child
 * receives its new arguments only when it runs on a member of that version.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.feature.source;

import org.jspecify.annotations.NullMarked;
