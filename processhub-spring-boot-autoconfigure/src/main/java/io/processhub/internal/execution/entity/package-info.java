/**
 * Activates and passivates entities, and fires the alarms of all kinds of children. Start
 * with {@link Entities} and {@link ChildTimers}.
 */
@NullMarked
package io.processhub.internal.execution.entity;

import org.jspecify.annotations.NullMarked;
