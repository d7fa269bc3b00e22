package io.processhub.internal.autoconfigure.properties;

import io.processhub.internal.state.MessageSettings;

import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * Properties for stored messages.
 *
 * @param maxSize Maximum size of the arguments of a stored message.
 * @param maxBacklog Number of due messages for one receiver at which further sends to it
 * fail.
 * @param maxAttempts Number of failed attempts after which a message becomes a dead
 * letter.
 */
public record MessageProperties(@DefaultValue("64KB") DataSize maxSize, @DefaultValue("100000") int maxBacklog,
        @DefaultValue("20") int maxAttempts) {

    MessageSettings toSettings() {
        return new MessageSettings(this.maxSize.toBytes(), this.maxBacklog, this.maxAttempts);
    }

}
