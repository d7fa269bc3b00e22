package io.processhub;

import java.time.Instant;

import org.jspecify.annotations.Nullable;

/**
 * A stored pause of some messages.
 *
 * @param messages the messages that do not start
 * @param by who has set the pause: an operator, the application, or a receiver that has
 * thrown a {@link MessagePostponedException}
 * @param since when the pause was set
 * @param until when it ends, or {@code null} if it lasts until it is resumed
 */
public record MessagePause(MessageSelector messages, String by, Instant since, @Nullable Instant until) {
}
