/**
 * <b>How does a value travel?</b> As JSON, by a mapper that has nothing to do with that
 * of the application. What would arrive changed or empty is refused where it is sent.
 *
 * <p>
 * <b>Begin here</b>
 * <ul>
 * <li>{@link ValueJson}: writes and reads arguments, messages, answers and states</li>
 * <li>{@link JsonStateSerializer}: the same for states alone</li>
 * <li>{@link SharedValues}: which values need not be copied</li>
 * </ul>
 *
 * <p>
 * <b>What Jackson would do otherwise</b>
 * <ul>
 * <li>{@link ValueModule}: all of it</li>
 * <li>{@link AmbiguousConstants}, {@link LossySerializationGuard}, {@link ObjectKeys},
 * {@link SealedKinds}: its parts</li>
 * </ul>
 *
 * <p>
 * <b>Types</b>
 * <ul>
 * <li>{@link DeclaredTypes}, {@link PerType}: what generics stand for, found out
 * once</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.json;

import org.jspecify.annotations.NullMarked;
