/**
 * Sends and delivers stored messages. Start with {@link MessageSender} and
 * {@link MessageDelivery}.
 * <p>
 * <b>Design decisions</b>
 * <ul>
 * <li>The receiver reads its own messages from the database. A sender only notifies it,
 * with an ordinary call. The child's single instance thus orders its messages, and a lost
 * or repeated notification is harmless.</li>
 * <li>Consuming a message and making it a dead letter both delete its row, so at most one
 * of a message and its compensation takes effect.</li>
 * </ul>
 */
@NullMarked
package io.processhub.internal.feature.message;

import org.jspecify.annotations.NullMarked;
