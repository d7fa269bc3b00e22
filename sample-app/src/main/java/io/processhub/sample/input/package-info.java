/**
 * <b>What callers send:</b> JSON or CSV becomes the children to start, or a list of all
 * that is wrong.
 *
 * <ul>
 * <li>{@link MonitorBatch}: the way in; checks the monitors of a call as a whole</li>
 * <li>{@link MonitorRequest}: one of them, as it came in</li>
 * <li>{@link MonitorJson}: reads JSON</li>
 * <li>{@link TextFile}, {@link Csv}: read a table, in the encoding that it says</li>
 * <li>{@link InvalidInputException}: says what is wrong</li>
 * </ul>
 */
@NullMarked
package io.processhub.sample.input;

import org.jspecify.annotations.NullMarked;
