/**
 * <b>Which children are there?</b> Beans of the application that carry
 * {@link io.processhub.HubProcess}.
 *
 * <p>
 * <b>Types</b>
 * <ul>
 * <li>{@link ChildTypes}: what a hub asks of them</li>
 * <li>{@link SpringChildTypes}, {@link ChildType}: the beans</li>
 * <li>{@link ChildDependencies}: beans that they lack, said at the start</li>
 * <li>{@link ChildTypeHints}: for native images</li>
 * <li>{@link EarlyContext}: the context of a child for its constructor</li>
 * <li>{@link ChildEventListeners}, {@link ChildListenerMethod}, {@link ChildScheduling},
 * {@link ChildSchedule}: events and scheduled methods, which run through a
 * {@link ChildInbox}</li>
 * <li>{@link UnsafeAnnotations}: warnings about annotations that break isolation</li>
 * </ul>
 *
 * <p>
 * <b>Arguments and methods</b>
 * <ul>
 * <li>{@link ArgsJson}, {@link ArgsError}: arguments, and what is wrong with them</li>
 * <li>{@link ChildMethods}: what can be called</li>
 * <li>{@link ChildClient}, {@link ReactiveReturnAdapter}: a child as one of its
 * interfaces</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.type;

import org.jspecify.annotations.NullMarked;
